import { nodeClusterOf } from "../cluster/identity/index.ts";
import { agentSocket, bootstrapRequirementsOf, containerMemory, proxyFolders } from "../cluster/infra/index.ts";
import type { Proxy } from "../core/ir/index.ts";
import { adsIdentityFiles, buildBootstrap, keyModuleFiles } from "../xds/index.ts";

/** The address at which proxies reach the operator. `name` is also the name in the operator's certificate. */
export type AdsLocation = {
  readonly name: string;
  /** What proxies look up in DNS. Default: `name`. */
  readonly host?: string;
  readonly port: number;
  /** Set if the pods' primary address, which the kubelet probes, is IPv6. */
  readonly prefersIPv6?: boolean;
};

/** The startup files of a Gateway's Envoys, by name. */
export function proxyFiles(
  proxy: Proxy,
  { name, host = name, port, prefersIPv6 = false }: AdsLocation,
  hasAgent = false,
): Readonly<Record<string, string>> {
  const { nodeCluster, admin, management, maxHeapBytes } = bootstrapRequirementsOf(proxy);
  const identity = { ...proxyFolders, serverName: name };
  const files = {
    "bootstrap.json": buildBootstrap({
      nodeCluster: nodeClusterOf(nodeCluster),
      ...(hasAgent ? { ads: { path: agentSocket } } : { ads: { address: host, port }, identity }),
      admin,
      probePort: management.port,
      ...(management.address !== undefined && { probeAddress: management.address }),
      prefersIPv6,
      dropsCrashDump: true,
      ...(management.drain && { drain: management.drain }),
      maxHeapBytes,
      containerMemory,
      watchesCgroup: proxy.watchesCgroup === true,
    }),
    ...(!hasAgent && adsIdentityFiles(identity)),
  };
  return Object.fromEntries(Object.entries(files).map(([file, content]) => [file, JSON.stringify(content)]));
}

/** The files of the module for split route tables, in base64. */
export const keyModuleData = (): Readonly<Record<string, string>> =>
  Object.fromEntries(
    keyModuleFiles()
      .entries()
      .map(([name, bytes]) => [name, bytes.toString("base64")]),
  );
