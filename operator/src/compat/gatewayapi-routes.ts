// Keeps the released import path `gatewayapi/routes` working for existing programs. The operator does not use it.
import type { BackendObjectReference, HTTPExternalAuthFilter } from "@gatewright/crd-types/gateway/v1";
import type { BackendTransport } from "../gatewayapi/backends/index.ts";
import * as routes from "../gatewayapi/routes/index.ts";

export {
  /** @deprecated */ backendKeysOf,
  /** @deprecated */ backendsCalledBy,
  /** @deprecated */ withBackendCredentials as carrying,
  /** @deprecated */ clusterNamesOf,
  /** @deprecated */ comparePrecedence,
  /** @deprecated */ createFailover,
  /** @deprecated */ createServedRouteTables as createLiveTables,
  /** @deprecated */ createRuleAffectingFilters as createRemarkableFilters,
  /** @deprecated */ createRouteClusters,
  /** @deprecated */ createRouteTables,
  /** @deprecated */ createTranslatedRules as createRules,
  /** @deprecated */ createVirtualHosts,
  /** @deprecated */ decidingCriterion,
  /** @deprecated */ disallowedFilterProblems as disallowancesOf,
  /** @deprecated */ type Failover,
  /** @deprecated */ type ResolvedFilterRef as FoundFilter,
  /** @deprecated */ indexFailoverBackends as indexStandbys,
  /** @deprecated */ unreachedPathsOf as lostPathsOf,
  /** @deprecated */ misdirectedRoute as misdirected,
  /** @deprecated */ buildInboundRule as receivedRule,
  /** @deprecated */ type ReceivedRule,
  /** @deprecated */ ruleAffectingFiltersOf as remarkableFiltersOf,
  /** @deprecated */ warningsAtParent as remarksAt,
  /** @deprecated */ type TranslatedRouteTables as RouteTables,
  /** @deprecated */ rulesForClass as rulesWhere,
  /** @deprecated */ clustersCalledBy as serversAskedBy,
  /** @deprecated */ type PrecedenceKey as Standing,
  /** @deprecated */ type UnresolvedBackendRef as Unresolved,
  /** @deprecated */ readerWithFailover as withForwarded,
} from "../gatewayapi/routes/index.ts";
export {
  /** @deprecated */ isMissingClaimsStub as lacksClaims,
  /** @deprecated */ providesClaimsFor as settlesClaims,
} from "../gatewayapi/order/index.ts";
export {
  /** @deprecated */ afterTheirLogin,
  /** @deprecated */ inUnwrittenOrder,
  /** @deprecated */ routeWhere,
} from "./filter-order.ts";
export {
  /** @deprecated */ createRouteSide,
  /** @deprecated */ type RouteSide,
  /** @deprecated */ type RouteSources,
} from "../gatewayapi/translate-routes.ts";
export {
  /** @deprecated */ type TableFeatures,
} from "./gatewayapi-gateway.ts";

/**
 * In this earlier form of `References`, a reference has no purpose: it is resolved for requests that pass the backend's guards.
 * @deprecated
 */
export type References = Omit<routes.References, "backend"> & {
  readonly backend: (
    ref: BackendObjectReference,
    transport?: BackendTransport,
  ) => ReturnType<routes.References["backend"]>;
};

/** @deprecated */
export function createReferences(...sources: Parameters<typeof routes.createReferences>): References {
  const references = routes.createReferences(...sources);
  return { ...references, backend: (ref, transport) => references.backend(ref, "requests", transport) };
}

/** @deprecated */
export const translateExternalAuth = (auth: HTTPExternalAuthFilter, references: References) =>
  routes.translateExternalAuth(
    auth,
    { ...references, backend: (ref, _, transport) => references.backend(ref, transport) },
    "ruleAuthorization",
  );
