export { ImportError } from "./import-error.ts";
export { readEnvoyGatewayObjects, readIngressNginxObjects } from "./input/cluster.ts";
export { type ImportInput, parseInputs } from "./input/objects.ts";
export { formatImportReport, type ReportFormat } from "./report/format.ts";
export { type ImportReport, needsAttention } from "./report/report.ts";
export { hasIngress, type ImportRunOptions, replaySavedProbes, runImport } from "./run.ts";
export { unfilledPlaceholders } from "./input/placeholders.ts";
