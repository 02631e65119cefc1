// How cosign signs and verifies: docs/adr/0073.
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
