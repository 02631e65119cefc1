import { printableLines } from "../../../core/lib/index.ts";
import type { CheckResult } from "../check.ts";
import { type Finding, withHint } from "../finding.ts";
import { formatJunit } from "./junit.ts";
import { formatSarif } from "./sarif.ts";
import { formatText } from "./text.ts";

export { formatCheckSummary } from "./text.ts";

export const outputFormats = ["text", "json", "sarif", "junit"] as const;
export type OutputFormat = (typeof outputFormats)[number];

export type FormatOptions = {
  readonly isStrict: boolean;
  readonly isColoured: boolean;
  /** Gatewright's version. */
  readonly version: string;
};

/** Formats a result for output. */
export function formatFindings(format: OutputFormat, result: CheckResult, options: FormatOptions): string {
  switch (format) {
    case "text":
      return formatText(result.findings, options.isColoured);
    case "json":
      return printableLines(formatJsonLines(result.findings));
    case "sarif":
      return printableLines(formatSarif(result.findings, options.version));
    case "junit":
      return formatJunit(result, options.isStrict);
  }
}

/** Formats each finding as a JSON object on its own line. All objects have the same members. */
const formatJsonLines = (findings: readonly Finding[]): string =>
  findings
    .map((finding) => {
      const { severity, file, line, column, group, kind, namespace, name, field, rule } = finding;
      const message = withHint(finding);
      return `${JSON.stringify({ severity, file, line, column, group, kind, namespace, name, field, rule, message })}\n`;
    })
    .join("");
