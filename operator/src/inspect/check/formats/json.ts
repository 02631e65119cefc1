import { type Finding, withHint } from "../finding.ts";

/** Formats each finding as a JSON object on its own line. All objects have the same members. */
export const formatJson = (findings: readonly Finding[]): string =>
  findings
    .map((finding) => {
      const { severity, file, line, column, group, kind, namespace, name, field, rule } = finding;
      const message = withHint(finding);
      return `${JSON.stringify({ severity, file, line, column, group, kind, namespace, name, field, rule, message })}\n`;
    })
    .join("");
