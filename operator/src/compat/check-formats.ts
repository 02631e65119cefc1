export {
  formatFindings,
  type FormatOptions,
  type OutputFormat,
  outputFormats,
  formatCheckSummary as summarize,
} from "../inspect/check/formats/index.ts";
