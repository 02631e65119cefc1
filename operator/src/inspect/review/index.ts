// `diff` and `exposure`: which requests a change affects, and what is open.
export { type Allowed, readAllowed } from "./allowed.ts";
export { diff, translateVersions } from "./diff.ts";
export { exposure, listServed, type Served, tabulate, translateVersion } from "./exposure.ts";
export { diffAsMarkdown, diffAsText } from "./format-diff.ts";
export { exposureAsMarkdown, exposureAsText } from "./format-exposure.ts";
export * from "./results.ts";
export { readSide, readSides } from "./samples.ts";
export { adviceOn, unrenderedAmong } from "./unseen/index.ts";
export {
  applyTo,
  type Cluster,
  fromCluster,
  fromInputs,
  ReviewError,
  type ReviewOptions,
  type Source,
  type Version,
} from "./versions.ts";
