// Keeps the released import path `gatewayapi/policies` working for existing programs. The operator does not use it.
import type { Graph } from "../core/lib/index.ts";
import type { Store } from "../core/store/index.ts";
import { policyTargetsIn } from "../gatewayapi/backends/index.ts";
import * as current from "../gatewayapi/policies/index.ts";
import type { Authorities } from "../gatewayapi/trust/index.ts";

export {
  /** @deprecated */ validationCaRefs as authorityRefsIn,
  /** @deprecated */ policyCaRefs as authorityRefsOf,
  /** @deprecated */ type BackendPolicyKind,
  /** @deprecated */ type BackendTls,
  /** @deprecated */ type BackendTlsView,
  /** @deprecated */ type BackendTraffic,
  /** @deprecated */ type BackendTrafficPolicies,
  /** @deprecated */ type BackendTrafficView,
  /** @deprecated */ allowedCallerMatches as callersOf,
  /** @deprecated */ clusterSettingsOfPolicy as clusterSettings,
  /** @deprecated */ createMtlsPolicies,
  /** @deprecated */ trustDomainMatch as everybodyIn,
  /** @deprecated */ indexPolicyAuthorities,
  /** @deprecated */ parseSession,
  /** @deprecated */ type PolicyTargets,
  /** @deprecated */ resolvedRefs,
  /** @deprecated */ type ServicePolicies,
  /** @deprecated */ type ServicePolicyView,
  /** @deprecated */ translateValidation,
} from "../gatewayapi/policies/index.ts";

// Keeps the released signatures, which lack the argument that tells policies about backends.

/** @deprecated */
export const createBackendTls = (
  graph: Graph,
  store: Store,
  authorities: Pick<Authorities, "resolve">,
): current.BackendTls => current.createBackendTls(graph, store, authorities, policyTargetsIn(store));

/** @deprecated */
export const createServicePolicies = (
  graph: Graph,
  store: Store,
  backendTls: current.BackendTls,
): current.ServicePolicies => current.createServicePolicies(graph, store, backendTls, policyTargetsIn(store));

/** @deprecated */
export const createBackendTraffic = (graph: Graph, store: Store): current.BackendTrafficPolicies =>
  current.createBackendTraffic(graph, store, policyTargetsIn(store));
