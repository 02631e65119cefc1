export { withServableHttp3Ports } from "./http3-ports.ts";
export { agentSocket } from "./agent.ts";
export { matchesDeployedPodSpec } from "./as-deployed.ts";
export {
  bootstrapRequirementsOf,
  containerMemory,
  managementPort,
  proxyFolders,
  reservedPorts,
} from "./bootstrap-needs.ts";
export type { DesiredObject } from "../../core/kubernetes-facts/index.ts";
export { preserveInternalAddresses } from "./keep-internal.ts";
export { infraKinds } from "./kinds.ts";
export { infraName, toLabelValue } from "./names.ts";
export { applyProxyPatches, withoutPatchedEnv } from "./patches.ts";
export { defaultImage } from "./pod.ts";
export { imageUser } from "./security.ts";
export { addressRequestsByService, type ServiceContext } from "./service.ts";
export { moduleTestFiles, type ModuleTestPodOptions, moduleTestPodSpec } from "./trial-pod.ts";

/**
 * Imports `desiredInfra` on demand, because it loads cdk8s. Only the leader needs that, and not before it serves
 * Envoys.
 */
export const loadDesiredInfra = () => import("./desired-infra.ts");
