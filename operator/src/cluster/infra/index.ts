export { withSafeHttp3 } from "./http3-ports.ts";
export { agentSocket } from "./agent.ts";
export { isAsDeployed } from "./as-deployed.ts";
export {
  type BootstrapNeeds,
  bootstrapNeeds,
  containerMemory,
  managementPort,
  proxyFolders,
  reservedPorts,
} from "./bootstrap-needs.ts";
export type { DesiredObject } from "../../core/lib/index.ts";
export type { InfraSettings } from "./infra-settings.ts";
export { keepInternal } from "./keep-internal.ts";
export { infraKinds } from "./kinds.ts";
export { infraName, toLabelValue } from "./names.ts";
export { applyProxyPatches, withoutPatchedEnv } from "./patches.ts";
export { defaultImage } from "./pod.ts";
export { imageUser } from "./security.ts";
export { addressServices, type ServiceContext } from "./service.ts";
export { trialFiles, type TrialPod, trialPodSpec } from "./trial-pod.ts";

/**
 * Imports `desiredInfra` on demand, because it loads cdk8s. Only the leader needs that, and not before it serves
 * Envoys.
 */
export const loadDesiredInfra = () => import("./desired-infra.ts");
