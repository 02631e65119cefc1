export { namespaceOf } from "../../core/lib/index.ts";
export { assumedDefaults, lacksClass, withDefaultClass } from "./default-class.ts";
export { listenersOf } from "./listeners-of.ts";
export { createDanglingReferences, type DanglingReferences } from "./dangling-references.ts";
export { invalidObjects, placeIn, problemsOfFiles } from "./manifests.ts";
export { labelSelectorOf, lossOf, withoutLostTargets, withOpenRoutes } from "./open-routes.ts";
export {
  allReferences,
  impliedReferences,
  objectAt,
  type Ref,
  type Reference,
  referencesOf,
  selectedBy,
} from "./references.ts";
export {
  formatProblem,
  type GatewayRow,
  type Problem,
  type RouteRow,
  type Row,
  type RowContext,
  rowOf,
} from "./rows.ts";
export { changeOf, grantFor, standInFor } from "./stand-ins.ts";
