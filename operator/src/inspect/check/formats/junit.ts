import { compareText, printable, sumOf } from "../../../core/lib/index.ts";
import type { CheckResult } from "../check.ts";
import { type Finding, formatIdentity, withHint } from "../finding.ts";

type JunitCase = { readonly name: string; readonly className: string; readonly findings: Finding[] };

/**
 * Formats a result as JUnit XML: a suite for each file, a case for each object. Warnings fail a case only if
 * `isStrict`.
 */
export function formatJunit({ findings, objects }: CheckResult, isStrict: boolean): string {
  const files = new Map<string, Map<string, JunitCase>>();
  const caseOf = (file: string, name: string, className: string): JunitCase => {
    const cases = files.getOrInsertComputed(file, () => new Map<string, JunitCase>());
    const known = cases.get(name) ?? { name, className, findings: [] };
    cases.set(name, known);
    return known;
  };
  for (const object of objects) caseOf(object.document.file, formatIdentity(object), object.kind);
  for (const finding of findings)
    caseOf(finding.file, formatIdentity(finding) || "file", finding.kind || "file").findings.push(finding);
  const fails = ({ severity }: Finding) => severity === "error" || isStrict;
  const suites = [...files]
    .toSorted(([left], [right]) => compareText(left, right))
    .map(([file, cases]) => {
      const all = [...cases.values()];
      const failed = all.filter((one) => one.findings.some(fails)).length;
      const name = escapeXml(file === "" ? "gatewright" : file);
      const body = all.map((one) => formatCase(one, fails)).join("");
      return {
        all,
        failed,
        text: `  <testsuite name="${name}" tests="${all.length}" failures="${failed}" errors="0">\n${body}  </testsuite>\n`,
      };
    });
  const total = sumOf(suites, ({ all }) => all.length);
  const failures = sumOf(suites, ({ failed }) => failed);
  const text = suites.map((suite) => suite.text).join("");
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="gatewright check" tests="${total}" failures="${failures}" errors="0">\n${text}</testsuites>\n`;
}

function formatCase({ name, className, findings }: JunitCase, fails: (finding: Finding) => boolean): string {
  const head = `    <testcase classname="${escapeXml(className)}" name="${escapeXml(name)}"`;
  if (findings.length === 0) return `${head}/>\n`;
  const failed = findings.filter(fails);
  const others = findings.filter((finding) => !fails(finding));
  const lines = (some: readonly Finding[]) => some.map((finding) => escapeXml(formatFindingLine(finding))).join("\n");
  const failure =
    failed.length === 0
      ? ""
      : `      <failure type="${escapeXml(failed[0]?.rule ?? "")}" message="${escapeXml(failed[0]?.message ?? "")}">${lines(failed)}</failure>\n`;
  const output = others.length === 0 ? "" : `      <system-out>${lines(others)}</system-out>\n`;
  return `${head}>\n${failure}${output}    </testcase>\n`;
}

const formatFindingLine = (finding: Finding): string => {
  const { file, line, column, severity, field, rule } = finding;
  return `${file}:${line}:${column}: ${severity}: ${field === "" ? "" : `${field}: `}${withHint(finding)} [${rule}]`;
};

const entities: Readonly<Record<string, string>> = {
  "<": "&lt;",
  ">": "&gt;",
  "&": "&amp;",
  '"': "&quot;",
  "'": "&apos;",
};

/** Escapes text for XML, which cannot represent most control characters, lone surrogates, U+FFFE and U+FFFF. */
const escapeXml = (text: string): string =>
  printable(text)
    .replaceAll(/[\uFFFE\uFFFF]/g, "\uFFFD")
    .replaceAll(/[<>&"']/g, (char) => entities[char] ?? char);
