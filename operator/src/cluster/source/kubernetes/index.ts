export type { Freshness, ViewFreshness } from "./freshness.ts";
export {
  createKubernetesSource,
  type KindState,
  type KubernetesSource,
  type KubernetesSourceOptions,
} from "./kubernetes-source.ts";
export { type ClusterReadResult, readClusterObject } from "./read-object.ts";
export { withTypesOf } from "./unread-fields.ts";
