export {
  authorityRefsIn,
  authorityRefsOf,
  type BackendTls,
  type BackendTlsView,
  createBackendTls,
  indexPolicyAuthorities,
  resolvedRefs,
  translateValidation,
} from "./backend-tls.ts";
export {
  type BackendTraffic,
  type BackendTrafficPolicies,
  type BackendTrafficView,
  createBackendTraffic,
} from "./backend-traffic.ts";
export { parseSession } from "./session.ts";
export { createServicePolicies, type ServicePolicies, type ServicePolicyView } from "./service-policy.ts";
export { clusterSettings } from "./traffic-policy.ts";
export type { BackendPolicyKind, PolicyTargets } from "./targets.ts";
export { callersOf, createMtlsPolicies, everybodyIn } from "./mtls.ts";
export { clusterIpOf } from "./cluster-ip.ts";
