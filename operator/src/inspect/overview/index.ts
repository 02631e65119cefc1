export { namespaceOf } from "../../core/kubernetes-facts/index.ts";
export { withDefaultClass } from "./default-class.ts";
export {
  createListenerLookup,
  type DisplayedProblem,
  formatDisplayedProblem,
  type GatewayRow,
  type RouteRow,
  type Row,
  type RowContext,
  statusToRow,
} from "./rows.ts";
export { createDanglingReferences } from "./dangling-references.ts";
export { createFileLocator, invalidObjects, problemsOfFiles } from "./manifests.ts";
export {
  appendUnprotectedRoutes,
  describePolicyLoss,
  labelSelectorOf,
  withoutOverriddenTargets,
} from "./open-routes.ts";
export {
  allReferences,
  findReferences,
  getStoredObject,
  impliedReferences,
  type ObjectFieldRef,
  type ObjectReference,
  selectorReferences,
} from "./references.ts";
export { createStubFor, createValidObject, referenceGrantFor } from "./stand-ins.ts";
