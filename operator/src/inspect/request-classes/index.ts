// Divides all requests into classes that a configuration handles alike.
//
// A missed request would read as "no change" or "guarded", so we search and never sample: one request for each rule
// would miss those that rules share. A class is a condition, and a search finds a request in it, proves it empty, or
// runs out of its budget and cannot say. Matches come from Envoy's resources, which have the routes that we add.
// Handling comes from the IR, because names and slots change without an effect. Addresses form no classes, since a
// reader wants to see "guarded".
//
// Unknown is the default: a new login cannot be judged until access/effects.ts knows it, nor a new member of the IR
// until outcomes.ts or remainder.ts does. test/review/differential.long.property.test.ts checks both directions on a real
// Envoy.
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
  accessOf,
  conditionsOf,
  isProgram,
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
