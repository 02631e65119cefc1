export { buildOf, filterOf } from "./build.ts";
export type { ModuleSupply } from "./envoy-modules.ts";
export { type EnvoyDatabases, mayHavePlaceholders } from "./geoip.ts";
export type { Assignment, AssignmentFailure } from "./assignment.ts";
export { Probes } from "./probes.ts";
export { ProcessorQuestion } from "./processor.ts";
export { openEnvoyRelay, withProbes } from "./probing-relay.ts";
export {
  formatReference,
  mirrorCluster,
  mirrorOrigin,
  mirrorPrefix,
  type ModuleReference,
  ownerOf,
  parseReference,
} from "./reference.ts";
export { type ConversionCounters, createConversionCounters, createModuleRelay } from "./relay.ts";
export { readyFile, type Resolution, resolveModule, resolveState, usableOf } from "./resolution.ts";
export { typeUrls } from "./response.ts";
export type { Resolve } from "./rewrite.ts";
