// Keeps the released import path `check/formats` working for existing programs. The operator does not use it.
export {
  formatFindings,
  type FormatOptions,
  type OutputFormat,
  outputFormats,
  formatCheckSummary as summarize,
} from "../inspect/check/formats/index.ts";
