// The import path `@gatewright/operator/check`: operator/README.md.
export {
  check,
  type CheckOptions,
  type CheckResult,
  collectInputs,
  type Finding,
  type Input,
} from "../inspect/check/index.ts";
