export {
  arrange,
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
  objectsIn,
  type OutputFormat,
  outputFormats,
  type ServedFiles,
  summarize,
} from "../inspect/check/index.ts";
export {
  /** @deprecated Use `CheckResult`. */
  type CheckResult as Verdict,
} from "../inspect/check/index.ts";
