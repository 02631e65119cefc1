import { printableLines } from "../../../core/lib/index.ts";
import type { Verdict } from "../check.ts";
import { formatJson } from "./json.ts";
import { formatJunit } from "./junit.ts";
import { formatSarif } from "./sarif.ts";
import { formatText } from "./text.ts";

export { summarize } from "./text.ts";

export const outputFormats = ["text", "json", "sarif", "junit"] as const;
export type OutputFormat = (typeof outputFormats)[number];

export type FormatOptions = {
  readonly isStrict: boolean;
  readonly isColoured: boolean;
  /** Gatewright's version. */
  readonly version: string;
};

/** Formats a verdict for output. */
export function formatFindings(format: OutputFormat, verdict: Verdict, options: FormatOptions): string {
  switch (format) {
    case "text":
      return formatText(verdict.findings, options.isColoured);
    case "json":
      return printableLines(formatJson(verdict.findings));
    case "sarif":
      return printableLines(formatSarif(verdict.findings, options.version));
    case "junit":
      return formatJunit(verdict, options.isStrict);
  }
}
