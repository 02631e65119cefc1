// Reduces Envoy clusters to backends with fingerprints, so that `diff` can compare two configurations. A backend's
// `standbys` are its failover backends.
import { type Cluster, failoverMemberClusters } from "../../core/ir/index.ts";
import { isBackendKind, podLabelsOf } from "../../core/store/index.ts";
import { backendOfCluster, isSameDestination } from "../../gatewayapi/index.ts";
import { clusterTitle, originToRef, routeKeyOf } from "../explain/index.ts";
import { namespaceOf, type ObjectFieldRef } from "../overview/index.ts";
import type { Configuration } from "./configuration.ts";
import { fingerprint } from "./fingerprint.ts";

export type ComparedBackend = {
  /** In the form `Service demo/app:80`. */
  readonly name: string;
  readonly ref: ObjectFieldRef;
  /** Equal for backends that select the same pods and are connected to in the same way. */
  readonly id: string;
  /** Equal for Services that select the same port of the same pods. */
  readonly pods?: string | undefined;
  readonly standbys: readonly ComparedBackend[];
};

const backendCache = new WeakMap<Cluster, ComparedBackend>();

/** Undefined if the cluster does not exist. */
export function toComparedBackend(configuration: Configuration, name: string): ComparedBackend | undefined {
  const cluster = configuration.ir.clusters.get(name);
  if (cluster === undefined) return undefined;
  const backend = backendCache.get(cluster) ?? fingerprintCluster(configuration, cluster);
  backendCache.set(cluster, backend);
  return backend;
}

function fingerprintCluster(configuration: Configuration, cluster: Cluster): ComparedBackend {
  const { name, origin, ruleRetries: _, resetsCalls: __, credentials, ...settings } = cluster;
  const members = failoverMemberClusters(cluster).flatMap((member) => toComparedBackend(configuration, member) ?? []);
  const title = clusterTitle(configuration, name);
  const ref = { ...originToRef(origin), field: undefined };
  const selection = endpointSelection(configuration, name, ref);
  const selector =
    ref.kind === "Service" ? configuration.store.objects.Service.get(ref.key)?.spec?.selector : undefined;
  const selectsPods = Object.keys(selector ?? {}).length > 0 && !configuration.isAssumed?.(ref);
  const pods = selectsPods ? fingerprint([namespaceOf(ref.key), selection]) : undefined;
  const id = fingerprint([
    title,
    { ...settings, endpoints: withoutExceptions(settings.endpoints) },
    credentials?.map(({ config }) => config),
    upstreamCertificateOf(configuration, cluster),
    members.map((member) => member.id),
    selection,
  ]);
  return { name: title, ref, id, pods, standbys: members.slice(1) };
}

/** The certificate that Envoy shows to the backend. The cluster has only its name. */
export const upstreamCertificateOf = ({ ir }: Configuration, { tls }: Cluster): string | undefined =>
  ir.secrets.get(tls?.clientCertificate ?? "")?.certificateChain;

/** Drops the exceptions of credentials: the backend is the same with or without them. */
const withoutExceptions = (endpoints: Cluster["endpoints"]): unknown =>
  endpoints.kind === "failover"
    ? endpoints.members.map(({ credentials, ...member }) => [
        member,
        credentials?.map((each) => ({ ...each, except: undefined })),
      ])
    : endpoints;

/** What decides a backend's endpoints. The endpoints themselves count only if they are written by hand. */
export function endpointSelection({ store, ir }: Configuration, name: string, { kind, key }: ObjectFieldRef): unknown {
  const object = isBackendKind(kind) ? store.objects[kind].get(key) : undefined;
  if (podLabelsOf(object) !== undefined) return object?.spec;
  const spec = kind === "Service" ? store.objects.Service.get(key)?.spec : undefined;
  if (spec === undefined) return undefined;
  if (Object.keys(spec.selector ?? {}).length === 0) return ir.endpoints.get(name)?.addresses;
  const port = backendOfCluster(name)?.port;
  return [spec.selector, spec.ports?.find((each) => each.port === port)?.targetPort || port];
}

export type WeightedPart = { readonly backend: ComparedBackend | undefined; readonly weight: number };

/** Divides a cluster's weight among its backends. A rule with sessions, or of a UDPRoute, has one cluster for all. */
export function splitClusterWeight(
  configuration: Configuration,
  name: string,
  weight: number,
): readonly WeightedPart[] {
  const origin = configuration.ir.clusters.get(name)?.origin;
  const mergedCluster = configuration.rules
    .get(origin ? routeKeyOf(originToRef(origin)) : "")
    ?.weighted?.find(({ cluster }) => isSameDestination(cluster.name, name));
  if (mergedCluster === undefined) return [{ backend: toComparedBackend(configuration, name), weight }];
  const total = mergedCluster.shares.reduce((sum, share) => sum + share.weight, mergedCluster.failingWeight);
  const { name: _, origin: __, ruleRetries: ___, ...settings } = mergedCluster.cluster;
  const parts = mergedCluster.shares.map((share): WeightedPart => {
    const { kind = "", key = "", port } = backendOfCluster(share.cluster) ?? {};
    const title = `${kind} ${key}:${port}`;
    const id = fingerprint([title, settings, endpointSelection(configuration, share.cluster, { kind, key })]);
    const backend = { name: title, ref: { kind, key }, id, standbys: [] };
    return { backend, weight: (weight * share.weight) / (total || 1) };
  });
  const failing = { backend: undefined, weight: (weight * mergedCluster.failingWeight) / total };
  return mergedCluster.failingWeight > 0 ? [...parts, failing] : parts;
}
