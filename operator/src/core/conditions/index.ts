// Sets of requests as conditions, and a search for a request that meets some of them and no others.
export * from "./condition.ts";
export { holdsForMatch } from "./coverage.ts";
export {
  anyPathTest,
  conditionOfHeader,
  conditionOfMatch,
  conditionOfPath,
  conditionOfRule,
  conditionOfString,
  corsPreflightCondition,
  pathPrefix,
} from "./matchers.ts";
export { acceptsValue, holdsForSample, type SampleRequest, testsIn } from "./sample.ts";
export { findRequest, hostRequestSpace, type RequestSpace, tryFindRequest } from "./search.ts";
