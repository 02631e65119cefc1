// How cosign signs and verifies.
//
// The steps of a release are npm scripts and not GitHub's actions, so that the gate can run them, with a key and a
// registry on loopback. The workflow signs with its own identity, so there is no key to protect. It builds once, tries
// that folder, and publishes it in a job that builds nothing and runs no install scripts. npm comes last, because a
// version can never be published there again. The workflow writes its own provenance, so a release reaches at most SLSA
// level 2. kind, keyless signing and npm's trusted publishing first run in a real release.
import { ReleaseError } from "./run.ts";

/**
 * Options for cosign's commands that sign. With a key, nothing goes to Sigstore's public services; without one, the
 * GitHub workflow signs through them with its identity.
 */
export function signingOptions(key: string | undefined, env: NodeJS.ProcessEnv): readonly string[] {
  if (key !== undefined) return ["--yes", `--key=${key}`, "--use-signing-config=false", "--tlog-upload=false"];
  if (env["ACTIONS_ID_TOKEN_REQUEST_URL"] === undefined)
    throw new ReleaseError("give --key: without one, only a workflow with the permission id-token can sign");
  return ["--yes"];
}

/** Options for cosign's commands that verify. */
export function verifyingOptions(key: string | undefined, identity: string | undefined): readonly string[] {
  if (key !== undefined) return [`--key=${key}`, "--insecure-ignore-tlog"];
  if (identity === undefined) throw new ReleaseError("give --key or --identity: the signer that you expect");
  return [
    `--certificate-identity=${identity}`,
    "--certificate-oidc-issuer=https://token.actions.githubusercontent.com",
  ];
}
