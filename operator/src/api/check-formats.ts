// The import path `@gatewright/operator/check/formats`: operator/README.md.
export { formatFindings, type FormatOptions, type OutputFormat } from "../inspect/check/formats/index.ts";
