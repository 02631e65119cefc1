// `diff` and `exposure`: which requests a change affects, and what is open.
export { type AllowListEntry, parseAllowList } from "./allowed.ts";
export { diff, translateVersions } from "./diff.ts";
export {
  buildExposureTable,
  computeExposure,
  type ExposureEntry,
  listExposureEntries,
  translateVersion,
} from "./exposure.ts";
export { diffAsMarkdown, diffAsText } from "./format-diff.ts";
export { exposureAsMarkdown, exposureAsText } from "./format-exposure.ts";
export * from "./results.ts";
export { readSource, readSourcePair } from "./samples.ts";
export { adviceForGaps, unrenderedAmong } from "./unseen/index.ts";
export {
  applyFilesToCluster,
  type ClusterObjects,
  ReviewError,
  type ReviewOptions,
  type ReviewSource,
  type ReviewVersion,
  sourceFromCluster,
  sourceFromInputs,
} from "./versions.ts";
export { serverObjectsOf } from "./unseen/server-pods.ts";
export { placeholdersThatMayDecide } from "./unseen/placeholders.ts";
