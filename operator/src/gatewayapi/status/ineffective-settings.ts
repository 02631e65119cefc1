// Warns of ServicePolicy and client settings that have no effect, such as HTTP/2 pings to an HTTP/1.1 backend.
import type { ServicePolicySpec } from "@gatewright/crd-types/config/v1";
import { type Cluster, keyOfOrigin, maySpeakHttp2, negotiatesHttp2, type Proxy } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { describeBackend, parseBackendName } from "../backend-objects.ts";
import { type Problem, warningOf } from "../problem.ts";

/** A setting of a ServicePolicy that only some connections can use. */
type PolicySetting = {
  readonly field: string;
  readonly isStated: (spec: ServicePolicySpec) => boolean;
  /** Undefined if the cluster lacks the setting. */
  readonly worksIn: (cluster: Cluster) => boolean | undefined;
  readonly needs: string;
};

const protocolBoundSettings: readonly PolicySetting[] = [
  {
    field: "spec.http2.pingInterval",
    isStated: ({ http2 }) => http2?.pingInterval !== undefined,
    worksIn: (cluster) => cluster.traffic?.buffers?.pings && maySpeakHttp2(cluster),
    needs: "HTTP/2; set protocol: HTTP2 if the backend speaks it",
  },
  {
    field: "spec.maxConnectionAge",
    isStated: ({ maxConnectionAge }) => maxConnectionAge !== undefined,
    worksIn: ({ traffic, protocol }) => (traffic?.maxAgeMs === undefined ? undefined : protocol !== "tcp"),
    needs: "HTTP; for TCP, set clients.tcpMaxConnectionAge in the MeshConfig",
  },
  {
    field: "spec.tcpWriteTimeout",
    isStated: ({ tcpWriteTimeout }) => tcpWriteTimeout !== undefined,
    worksIn: ({ traffic, protocol }) => (traffic?.writeTimeoutMs === undefined ? undefined : protocol === "tcp"),
    needs: "a TCPRoute or TLSRoute; for HTTP, set timeouts in the route",
  },
  {
    field: "spec.protocol",
    isStated: ({ protocol }) => protocol === "Auto",
    worksIn: (cluster) => (cluster.traffic?.offersHttp2 ? negotiatesHttp2(cluster) : undefined),
    needs: "an HTTPRoute, and TLS by a BackendTLSPolicy or unverifiedTLS without mtls",
  },
  {
    field: "spec.loadBalancing.algorithm",
    isStated: ({ loadBalancing }) => ["Maglev", "BackendUtilization"].includes(loadBalancing?.algorithm ?? ""),
    worksIn: ({ traffic, protocol }) => traffic?.algorithm && protocol !== "tcp",
    needs: "HTTP; TCPRoutes and TLSRoutes use RoundRobin",
  },
];

export function createIneffectiveSettings(graph: Graph, clusters: Table<Cluster>) {
  const withPolicy = graph.index("clustersWithPolicy", clusters, ({ traffic, origin }) =>
    traffic ? [`${origin.kind} ${keyOfOrigin(origin)}`] : [],
  );
  function isIneffective({ worksIn }: PolicySetting, backend: string): boolean {
    const { kind, key } = parseBackendName(backend);
    const results = [...(withPolicy.get(`${kind} ${key}`) ?? [])]
      .flatMap((name) => clusters.get(name) ?? [])
      .map(worksIn);
    return results.includes(false) && !results.includes(true);
  }
  return (spec: ServicePolicySpec, backends: readonly string[]): readonly Problem[] =>
    protocolBoundSettings.flatMap((setting) =>
      backends
        .filter((backend) => setting.isStated(spec) && isIneffective(setting, backend))
        .map((backend) =>
          warningOf(
            "futile-setting",
            `has no effect on ${describeBackend(backend)}: it needs ${setting.needs}`,
            setting.field,
          ),
        ),
    );
}

/** Warns if no connection to a Gateway can have one of its `httpsPorts`. A PROXY header can name any port. */
export function ineffectiveHttpsPorts({
  clients: { httpsPorts, proxyProtocol } = {},
  ports,
}: Proxy): readonly Problem[] {
  if (!httpsPorts || proxyProtocol || ports.some(({ port }) => httpsPorts.includes(port))) return [];
  const message = `clients.httpsPorts of its MeshConfig has no effect: no listener has port ${httpsPorts.join(" or ")}, and proxyProtocol is off`;
  return [warningOf("futile-setting", message, "spec.listeners")];
}
