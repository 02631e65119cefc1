export { ImportError } from "./import-error.ts";
export { readCluster, readGateways } from "./input/cluster.ts";
export { parseInputs, type Sources } from "./input/objects.ts";
export { formatReport, type ReportFormat } from "./report/format.ts";
export { needsAttention, type Report } from "./report/report.ts";
export { hasIngress, runImport, runKeptProbes, type RunOptions } from "./run.ts";
