// Keeps the released import path `check` working for existing programs. The operator does not use it.
export {
  sortAndDeduplicate as arrange,
  type Channel,
  channels,
  check,
  type CheckOptions,
  type CheckResult,
  checkRunning,
  checkWithEnvoy,
  collectInputs,
  compareWithCluster,
  createDocument,
  type Finding,
  formatFindings,
  type Input,
  kubernetesMinors,
  objectsInDocument as objectsIn,
  type OutputFormat,
  outputFormats,
  type ServedFiles,
  formatCheckSummary as summarize,
} from "../inspect/check/index.ts";
export {
  /** @deprecated Use `CheckResult`. */
  type CheckResult as Verdict,
} from "../inspect/check/index.ts";
