export { filterOfBuild } from "./build.ts";
export type { ModuleSupply } from "./envoy-modules.ts";
export { type EnvoyDatabases, mayHavePlaceholders } from "./geoip.ts";
export type { Assignment, AssignmentFailure } from "./assignment.ts";
export { ArchitectureProbe } from "./architecture-probe.ts";
export { openEnvoyRelay } from "./probing-relay.ts";
export {
  fetchingAssignmentOf,
  formatReference,
  mirrorCluster,
  mirrorOrigin,
  mirrorPrefix,
  parseReference,
} from "./reference.ts";
export { type ConversionCounters, createConversionCounters } from "./relay.ts";
export { type ModuleResolution, readyFile, resolveModule, resolveState, servingModuleOf } from "./resolution.ts";
export { typeUrls } from "./response.ts";
