// The most used exports. Everything else is in a subpath, such as `@gatewright/crd-types/gateway/v1`.
export {
  type AnyKind,
  type KindInfo,
  type KindMap,
  type KindName,
  type KindVersion,
  kinds,
} from "./generated/api/kinds.ts";
export type { Condition, LabelSelector, ObjectMeta, OwnerReference } from "./generated/api/meta/v1.ts";
export { findKind, findKindInGroup, groupOf, versionOf } from "./kinds.ts";
export { compareReleases, supportedReleases } from "./releases.ts";
