export { assumedModule } from "./assumed-module.ts";
export {
  createDatabaseStore,
  databaseKey,
  type DatabaseOffer,
  type WantedDatabase,
  type DatabaseSource,
  type DatabaseState,
  type DatabaseStore,
  maxDatabaseBytes,
  type RunningDatabaseStore,
} from "./databases/store.ts";
export { downloadToFile } from "./download.ts";
export { isSignatureReason, ModuleFault } from "./fault.ts";
export { hostArchitecture } from "./fetcher.ts";
export {
  createHttpClient,
  expectOk,
  type FixedUpstream,
  type HttpClient,
  type HttpResponse,
  readLimitedBody,
} from "./http/index.ts";
export { createModuleProbe, type ModuleProbe } from "./probe.ts";
export { signaturePolicyProblems } from "./signatures/policy-problems.ts";
export { failureReasons } from "./types.ts";
export { formatEnvoyVersion, parseEnvoyVersion } from "./version/index.ts";
export { createModuleStore, type ModuleStoreOptions, type RunningModuleStore } from "./create-store.ts";
export type {
  FetchPolicy,
  ModuleFailure,
  ModuleFailureReason,
  ModulePolicy,
  ModuleRequest,
  ModuleSource,
  ModuleState,
  ModuleStore,
  ProxyCompatibility,
  ReadyModule,
  WantedModule,
  RouteSettings,
  WithheldOverride,
} from "./types.ts";
export { userStoreOptions } from "./user-store.ts";
export { hideSkippedRequests } from "./wasm/hide-skipped-requests.ts";
export { restrictCalls } from "./wasm/restrict-calls.ts";
/** What only `gatewright module` needs. Other commands do not pay for loading it. */
export const loadAuthoring = () => import("./authoring/index.ts");
export const loadSigning = () => import("./authoring/signing.ts");
export type { ModuleValues } from "./types.ts";
export {
  effectiveSettings,
  filledSettings,
  hasAllValues,
  redactModuleFailure,
  toFilledFields,
  withEarlierValues,
} from "./values.ts";
