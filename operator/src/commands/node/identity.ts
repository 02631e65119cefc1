// Prepares the client certificate with which a mesh node's Envoy connects to the operator's xDS server.
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Logger } from "../../core/lib/index.ts";
import { keepNodeIdentity, type NodeIdentity } from "../../mesh/node-identity/index.ts";
import { type AdsIdentity, adsIdentityFiles, type SocketLocation } from "../../xds/index.ts";

export type NodeCredentialOptions = {
  readonly ads: SocketLocation;
  /** The certificate that all nodes share, and the operator's name. Omitted if xDS comes from a Unix socket. */
  readonly identity?: Pick<AdsIdentity, "secretFolder" | "serverName">;
  /** The pod's token, with which the node gets its own certificate in place of the shared one. */
  readonly tokenFile?: string;
  /** The folder for this process's files and Envoy's admin socket. Only this user can access it. */
  readonly folder: string;
  readonly logger: Logger;
};

/** Writes Envoy's files. If the node gets its own certificate, the result's `own` renews it until it is closed. */
export async function prepareIdentity({
  ads,
  identity: sharedIdentity,
  tokenFile,
  folder,
  logger,
}: NodeCredentialOptions): Promise<{ readonly identity?: AdsIdentity; readonly own?: NodeIdentity }> {
  if (sharedIdentity === undefined) return {};
  const { secretFolder, serverName } = sharedIdentity;
  const own =
    tokenFile !== undefined && "address" in ads
      ? await keepNodeIdentity({
          operator: { host: ads.address, port: ads.port, serverName },
          secretFolder,
          tokenFile,
          folder,
          logger,
        })
      : undefined;
  const identity = { ...sharedIdentity, configFolder: folder, ...(own && { pairFile: own.pairFile }) };
  for (const [name, content] of Object.entries(adsIdentityFiles(identity)))
    await writeFile(join(folder, name), JSON.stringify(content), { mode: 0o600 });
  return { identity, ...(own && { own }) };
}
