// Divides all requests into classes that a configuration handles alike: docs/adr/0128-classes-of-requests.md.
export { partsOf } from "./backends.ts";
export { always, type Condition, holds, type Sample, testsIn } from "./condition.ts";
export type { Configuration } from "./configuration.ts";
export { deriveChanges, deriveServed, type RequestClass, type Undecided } from "./derive.ts";
export { describeRequests, hasOnlyOddPaths } from "./describe.ts";
export { whyRerouted } from "./doubts.ts";
export { chooseExample, formatExample } from "./example.ts";
export { describeFilter } from "./filters.ts";
export { changedInputs, reordered } from "./guard-inputs.ts";
export {
  type Access,
  accessOf,
  type Applied,
  type Aspect,
  aspects,
  describeEnds,
  guardsOf,
  type Handling,
  type Share,
} from "./handling.ts";
export { omit } from "./remainder.ts";
export { type Entrance, mapPair, type Pair, portsOf, type Site } from "./sites.ts";
