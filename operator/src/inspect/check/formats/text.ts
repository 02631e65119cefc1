import { counted, printable } from "../../../core/lib/index.ts";
import type { CheckResult } from "../check.ts";
import { type Finding, formatIdentity } from "../finding.ts";

const ansiCodes = { bold: 1, dim: 2, red: 31, yellow: 33 } as const;

/** Formats each finding as a `file:line:column:` line, which editors can jump to. A hint follows on the next line. */
export function formatText(findings: readonly Finding[], isColoured: boolean): string {
  const paint = (colour: keyof typeof ansiCodes, text: string) =>
    isColoured ? `\u001B[${ansiCodes[colour]}m${text}\u001B[0m` : text;
  return findings
    .map((finding) => {
      const { severity, file, line, column, field, rule, message, hint } = finding;
      const location = paint("bold", `${printable(file)}:${line}:${column}:`);
      const level = paint(severity === "error" ? "red" : "yellow", `${severity}:`);
      const subject = [formatIdentity(finding), field].filter((part) => part !== "").join(" ");
      const first = `${location} ${level} ${subject === "" ? "" : `${printable(subject)}: `}${printable(message)} ${paint("dim", `[${rule}]`)}\n`;
      return hint === undefined
        ? first
        : `${first}  ${paint("dim", `hint: ${hint.split("\n").map(printable).join("\n    ")}`)}\n`;
    })
    .join("");
}

/** The summary line. */
export function formatCheckSummary({ findings, objects, files, passedOver, skipped = 0 }: CheckResult): string {
  const errors = findings.filter(({ severity }) => severity === "error").length;
  const warnings = findings.length - errors;
  const parts = [
    ...(errors > 0 ? [counted(errors, "error")] : []),
    ...(warnings > 0 ? [counted(warnings, "warning")] : []),
  ];
  const found = parts.length === 0 ? "no problems" : parts.join(" and ");
  const rest = passedOver === 0 ? "" : `; ${counted(passedOver, "object")} of other kinds not checked`;
  const others = skipped === 0 ? "" : `; ${counted(skipped, "other file")} skipped`;
  const hint = objects.some(({ kind }) => kind === "Ingress") ? "; gatewright import converts Ingresses" : "";
  return `${found} in ${counted(objects.length, "object")} of ${counted(files, "file")}${rest}${others}${hint}`;
}
