import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Logger } from "../../core/lib/index.ts";
import { keepNodeIdentity, type NodeIdentity } from "../../mesh/node-identity/index.ts";
import { type AdsIdentity, adsIdentityFiles, type SocketLocation } from "../../xds/index.ts";

export type NodeCredentialOptions = {
  readonly ads: SocketLocation;
  /** The certificate that all nodes share, and the operator's name. Omitted if xDS comes from a Unix socket. */
  readonly identity?: Pick<AdsIdentity, "secretFolder" | "serverName">;
  /**
   * The pod's token, with which the node gets its own certificate. Without it, Envoy has only the certificate that all
   * nodes share.
   */
  readonly tokenFile?: string;
  /** The folder for this process's files and Envoy's admin socket. Only this user can access it. */
  readonly folder: string;
  readonly logger: Logger;
};

/**
 * Writes the files with which Envoy proves to the operator who it is. If the node gets a certificate of its own, the
 * result's `own` keeps renewing it until it is closed.
 */
export async function prepareIdentity({
  ads,
  identity: shared,
  tokenFile,
  folder,
  logger,
}: NodeCredentialOptions): Promise<{ readonly identity?: AdsIdentity; readonly own?: NodeIdentity }> {
  if (shared === undefined) return {};
  const { secretFolder, serverName } = shared;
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
  const identity = { ...shared, configFolder: folder, ...(own && { pairFile: own.pairFile }) };
  for (const [name, content] of Object.entries(adsIdentityFiles(identity)))
    await writeFile(join(folder, name), JSON.stringify(content), { mode: 0o600 });
  return { identity, ...(own && { own }) };
}
