import { type BackendPolicy, ExternalNamePolicyDeny } from "@gatewright/crd-types/config/v1";
import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import { type Cluster, formatOrigin, type GatewayKey, gatewayOf, parseResourceUseKey } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { type BackendView, isUnverifiedCluster } from "../backends/index.ts";
import type { Problem } from "../problem.ts";
import { describeClass } from "../messages.ts";
import type { ClassView, RulesView } from "../views.ts";

// A GatewayClass may forbid backends with external names or unverified TLS. Rules are translated without regard to a
// class, so the limits are applied for each Gateway: its Envoys do not get a forbidden cluster, whoever refers to it.

export type BackendLimits = {
  readonly className: string;
  readonly deniesNames: boolean;
  readonly deniesUnverified: boolean;
};

export const backendLimitsOf = (
  className: string,
  { externalNames, unverifiedTLS }: BackendPolicy = {},
): BackendLimits => ({
  className,
  deniesNames: externalNames === ExternalNamePolicyDeny,
  deniesUnverified: unverifiedTLS !== "Allow",
});

export const createBackendLimits = (
  graph: Graph,
  ownGateways: Table<Gateway>,
  classes: Table<ClassView>,
): Table<BackendLimits, GatewayKey> =>
  graph.map("backendLimits", {
    from: ownGateways,
    compute: (gateway): BackendLimits => {
      const className = gateway.spec.gatewayClassName;
      return backendLimitsOf(className, classes.get(className)?.mesh?.spec?.backends);
    },
  });

function clusterDenialOf(
  { className, deniesNames, deniesUnverified }: BackendLimits,
  { name, origin, endpoints }: Cluster,
) {
  const denied = (what: string) => ({
    reason: "RefNotPermitted" as const,
    message: `${describeClass(className)} does not allow ${what}, such as ${formatOrigin(origin)}`,
  });
  if (deniesNames && endpoints.kind === "dns") return denied("external names as backends");
  return deniesUnverified && isUnverifiedCluster(name) ? denied("backends with unverifiedTLS") : undefined;
}

/** Why a Gateway with these limits may not connect to external names; undefined if it may. */
export const externalNameDenialReason = (limits: BackendLimits | undefined): string | undefined =>
  limits?.deniesNames ? `${describeClass(limits.className)} does not allow external names as backends` : undefined;

/** `isByDefault` is set if the class forbids the backend by default, and needs a setting to allow it. */
export type BackendDenial = Problem & { readonly isByDefault: boolean };

/** Why a Gateway with these limits may not connect to some backends of a route. */
export const backendDenialsOf = (
  { clusters }: RulesView,
  limits: BackendLimits | undefined,
): readonly BackendDenial[] =>
  clusters.flatMap((cluster) => {
    const problem = limits && clusterDenialOf(limits, cluster);
    return problem ? { ...problem, isByDefault: !limits.deniesNames || cluster.endpoints.kind !== "dns" } : [];
  });

/** The backends that listeners may use under these limits. */
export const restrictBackends = (
  backends: Pick<Table<BackendView>, "get">,
  limits: BackendLimits | undefined,
): Pick<Table<BackendView>, "get"> => ({
  get: (key) => {
    const backend = backends.get(key);
    const problem = limits && backend?.kind === "service" ? clusterDenialOf(limits, backend.cluster) : undefined;
    return problem === undefined ? backend : { kind: "invalid", ...problem };
  },
});

/** Whether a Gateway's class forbids a cluster, by `resourceUseKey`. */
export function isDeniedCluster(
  key: string,
  limits: Table<BackendLimits, GatewayKey>,
  clusters: Table<Cluster>,
): boolean {
  const { proxy, name } = parseResourceUseKey(key);
  const { deniesNames = false, deniesUnverified = true } = limits.get(gatewayOf(proxy)) ?? {};
  return (
    (deniesUnverified && isUnverifiedCluster(name)) || (deniesNames && clusters.get(name)?.endpoints.kind === "dns")
  );
}
