export { namespaceOf } from "../../core/lib/index.ts";
export { assumedDefaults, lacksClass, withDefaultClass } from "./default-class.ts";
export { createListenerLookup } from "./rows.ts";
export { createDanglingReferences, type DanglingReferences } from "./dangling-references.ts";
export { createFileLocator, invalidObjects, problemsOfFiles } from "./manifests.ts";
export { describePolicyLoss, labelSelectorOf, withOpenRoutes, withoutOverriddenTargets } from "./open-routes.ts";
export {
  allReferences,
  findReferences,
  getStoredObject,
  impliedReferences,
  type ObjectFieldRef,
  type ObjectReference,
  selectorReferences,
} from "./references.ts";
export {
  type DisplayedProblem,
  formatDisplayedProblem,
  type GatewayRow,
  type RouteRow,
  type Row,
  type RowContext,
  statusToRow,
} from "./rows.ts";
export { createValidObject, referenceGrantFor, standInFor } from "./stand-ins.ts";
