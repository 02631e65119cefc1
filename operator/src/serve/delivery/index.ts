export {
  type AgentAssignments,
  agentFeature,
  assignmentsMethod,
  encodeAgentReport,
  parseAssignmentFailure,
  parseAssignments,
} from "./agent-protocol.ts";
export { createLocalDatabases, type LocalDatabases } from "./databases/local-databases.ts";
export { createMirrorDatabaseSupply } from "./databases/mirror.ts";
export { createDelivery, type Delivery, type DeliveryOptions } from "./delivery.ts";
export { moduleMetrics } from "./metrics.ts";
export { mirrorCachePath, trialConfigurationKey, trialDownloadPath } from "./mirror.ts";
export { getFromMirror, type OperatorAccess } from "./mirror-client.ts";
export type { ModuleRecord } from "./builds.ts";
export { readTrialRecord, readWithdrawal, type TrialRecord } from "./trial-record.ts";
export type { TrialCandidate, TryModule } from "./candidate.ts";
export type { EnvoyPod, ResponseCounts } from "./canaries.ts";
export type { Crash, EnvoyRuntime } from "./crash-attribution.ts";
export { envoyVersionOf, type EnvoyReport, readArchitecture } from "./envoy-reports.ts";
