// Creates the OCI registry client of CLI commands, with the user's Docker credentials.
import { createHttpClient } from "../http/index.ts";
import { findDockerLogin } from "./docker-config.ts";
import type { ImageReference } from "./reference.ts";
import type { RepositoryOptions } from "./registry.ts";
import { commandClock } from "../../core/lib/index.ts";

export type UserClientOptions = {
  /** Locates Docker's configuration and its credential helpers. */
  readonly env: NodeJS.ProcessEnv;
  /** CAs in PEM beside those of the system. */
  readonly authorities?: readonly string[];
  /** The registry may use any certificate, or plain HTTP. The command's option for this is `--insecure`. */
  readonly isInsecure?: boolean;
  /** Gets the reason if the credentials cannot be read. The client then has none, which is enough for a public image. */
  readonly onLoginFailure?: (error: unknown) => undefined;
};

export async function createUserClient(
  reference: ImageReference,
  { env, authorities = [], isInsecure, onLoginFailure }: UserClientOptions,
): Promise<RepositoryOptions> {
  const client = createHttpClient({
    addresses: { allowsLoopback: true },
    authorities,
    insecureHosts: isInsecure ? [reference.registry] : [],
    plainHttpAdvice: "add --insecure",
    // The timeout is long, because a registry hashes and moves a layer before it responds.
    stallMs: 300_000,
  });
  const credentials = await findDockerLogin(reference, env).catch(onLoginFailure);
  return { client, credentials, clock: commandClock, signal: new AbortController().signal };
}
