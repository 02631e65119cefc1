export type { Freshness, View } from "./freshness.ts";
export {
  createKubernetesSource,
  type KindState,
  type KubernetesSource,
  type KubernetesSourceOptions,
} from "./kubernetes-source.ts";
export { type ClusterReading, readClusterObject } from "./read-object.ts";
export { withTypesOf } from "./unread-fields.ts";
