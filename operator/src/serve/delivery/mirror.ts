// The mirror serves the operator's cached Wasm and dynamic modules over HTTP. This file authorizes its requests.
import type { GrpcPeer } from "../ads/index.ts";
import { mirrorOrigin, parseReference, servingModuleOf } from "../relay/index.ts";
import type { DeliveryParts } from "./agent-service.ts";
import { type EnvoyPlatform, requiredPlatformOf } from "./builds.ts";

export const mirrorCachePath = (key: string, part: "record" | "file"): string => `/cache/${key}/${part}`;

/** The configuration key in the certificate of a pod that test-loads modules. A Gateway's key has a slash. */
export const trialConfigurationKey = "trial";
export const trialDownloadPath = (sha256: string): string => `/trial/${sha256}`;

/**
 * Finds the file for a GET request. A proxy may get the modules of its own configuration, a trial's pod any module by
 * its hash, and a replica the whole cache.
 */
export async function findMirroredFile(
  path: string,
  peer: GrpcPeer,
  { store, assignments, envoys, authorize, isReplica }: DeliveryParts,
): Promise<string | undefined> {
  const isAuthorizedFor = (nodeCluster: string) => authorize({ nodeId: "", nodeCluster, peer }).kind === "proxy";
  const [, key, part] = /^\/cache\/([a-f0-9]{64})\/(record|file)$/.exec(path) ?? [];
  if (key !== undefined && isReplica(peer.certificate?.subjectaltname)) {
    const module = await store.cache.find(key);
    return module && (part === "file" ? module.path : store.cache.recordPath(key));
  }
  const [, trialSha256] = /^\/trial\/([a-f0-9]{64})$/.exec(path) ?? [];
  if (trialSha256 !== undefined) return isAuthorizedFor(trialConfigurationKey) ? store.fileOf(trialSha256) : undefined;
  const reference = parseReference(mirrorOrigin + path);
  if (reference === undefined) return undefined;
  const { order: id, sha256 } = reference;
  const hasRequestedFile = (platform: EnvoyPlatform) =>
    servingModuleOf(assignments.builds.state(id, platform))?.sha256 === sha256;
  const isAllowed = assignments.byProxy.entries().some(([proxy, proxyAssignments]) => {
    const { wanted } = proxyAssignments.get(id) ?? {};
    return (
      wanted &&
      isAuthorizedFor(proxy) &&
      envoys.kinds(proxy).some((kind) => hasRequestedFile(requiredPlatformOf(wanted, kind)))
    );
  });
  return isAllowed ? store.fileOf(sha256) : undefined;
}
