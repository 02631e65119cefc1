export {
  formatFindings,
  type FormatOptions,
  type OutputFormat,
  outputFormats,
  summarize,
} from "../inspect/check/formats/index.ts";
