// Prepares the client certificate with which a mesh node's Envoy connects to the operator's xDS server.
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Logger } from "../../core/lib/index.ts";
import { keepNodeIdentity, type NodeIdentity } from "../node-identity/index.ts";
import { type AdsIdentity, adsIdentityFiles, type SocketLocation } from "../../xds/index.ts";

export type NodeCredentialOptions = {
  readonly ads: SocketLocation;
  /**
   * The certificate that all nodes share, the operator's name, and the pod's token, with which the node gets its own
   * certificate. Omitted if xDS comes from a Unix socket.
   */
  readonly identity?: Pick<AdsIdentity, "secretFolder" | "serverName"> & { readonly tokenFile: string };
  /** The folder for this process's files and Envoy's admin socket. Only this user can access it. */
  readonly folder: string;
  readonly logger: Logger;
};

/** Writes Envoy's files. The result's `own` renews the node's certificate until it is closed. */
export async function prepareIdentity({
  ads,
  identity: credentials,
  folder,
  logger,
}: NodeCredentialOptions): Promise<{ readonly identity?: AdsIdentity; readonly own?: NodeIdentity }> {
  if (credentials === undefined || !("address" in ads)) return {};
  const { secretFolder, serverName, tokenFile } = credentials;
  const operator = { host: ads.address, port: ads.port, serverName };
  const own = await keepNodeIdentity({ operator, secretFolder, tokenFile, folder, logger });
  const identity = { secretFolder, serverName, configFolder: folder, pairFile: own.pairFile };
  for (const [name, content] of Object.entries(adsIdentityFiles(identity)))
    await writeFile(join(folder, name), JSON.stringify(content), { mode: 0o600 });
  return { identity, own };
}
