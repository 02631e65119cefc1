export type { Freshness, ViewFreshness } from "./freshness.ts";
export {
  createKubernetesSource,
  type KindState,
  type KubernetesSource,
} from "./kubernetes-source.ts";
export { readClusterObject } from "./read-object.ts";
export { withTypesOf } from "./unread-fields.ts";
