export { objectKey } from "../kubernetes-facts/index.ts";
export {
  activePortsAnnotations,
  type BackendKind,
  backendKinds,
  selectableKinds,
  isBackend,
  isBackendKind,
  isStoredKind,
  needsPods,
  podLabelsOf,
  type StoredKind,
  type StoredKinds,
  storedKindOf,
  storedKinds,
} from "./kinds.ts";
export { type OptionalField, type OptionalFieldPath, optionalFields } from "./optional-fields.ts";
export { countContainerRestarts } from "./pod-restarts.ts";
export { type Change, changeOf, createStore, type Store, storeKeyOf, watchChanges } from "./store.ts";
export { type MaybeUnread, type UnreadField, unreadFieldsOf } from "./unread.ts";
export { findPrunedFields, type KeptCause, kindsWithGuardFields, prunedFieldsOf, retentionCauseOf } from "./kept.ts";
