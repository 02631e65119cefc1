// Sets of requests as conditions, and a search for a request that meets some of them and no others.
export * from "./condition.ts";
export { holdsFor } from "./coverage.ts";
export {
  conditionOfHeader,
  conditionOfMatch,
  conditionOfPath,
  conditionOfRule,
  conditionOfString,
  everyPath,
  pathPrefix,
  preflight,
} from "./matchers.ts";
export { accepts, holds, type Sample, testsIn } from "./sample.ts";
export { findRequest, plainSpace, type Space, tryFindRequest } from "./search.ts";
