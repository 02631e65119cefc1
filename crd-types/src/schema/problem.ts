// Collects the violations of a CRD's schema, worded exactly as the API server words them.
import { formatValue, quote } from "./go-text.ts";

export type Path = readonly (string | number)[];

/** A schema violation, with the API server's message. */
export type SchemaProblem = {
  readonly kind: SchemaProblemKind;
  /** The path of the field, even if it is missing or unknown. */
  readonly path: Path;
  /** The whole sentence, path included: `spec.hostnames[0]: Invalid value: "a_b": … should match '…'`. */
  readonly message: string;
};

export type SchemaProblemKind =
  "required" | "type" | "unsupported" | "invalid" | "tooLong" | "tooMany" | "duplicate" | "unknownField";

/** Formats a path as the API server does: `spec.rules[0].matches[1]`. */
export function formatPath(path: Path): string {
  let text = "";
  for (const segment of path) {
    if (typeof segment === "number") text += `[${segment}]`;
    else text += text === "" ? segment : `.${segment}`;
  }
  return text;
}

/** The state of one validation: the problems so far and the current path. */
export type Findings = {
  readonly path: (string | number)[];
  readonly problems: SchemaProblem[];
  /**
   * How many values have passed. If all alternatives of an `anyOf` or `oneOf` fail, the one with the highest count is
   * probably the intended one.
   */
  matches: number;
};

/** Checks one value and adds its problems to `findings`. */
export type Validator = (value: unknown, findings: Findings) => void;

export const newFindings = (path: Path = []): Findings => ({ path: [...path], problems: [], matches: 0 });

const maxProblems = 100;

export const isFull = (findings: Findings): boolean => findings.problems.length >= maxProblems;

function report(findings: Findings, kind: SchemaProblemKind, body: string, path = [...findings.path]): void {
  if (!isFull(findings)) findings.problems.push({ kind, path, message: `${formatPath(path)}: ${body}` });
}

/** In the message, the path and ` in body` precede `detail`, as kube-openapi writes it. */
export function reportInvalid(findings: Findings, value: unknown, detail: string): void {
  const place = formatPath(findings.path);
  report(findings, "invalid", `Invalid value: ${formatValue(value)}: ${place} in body ${detail}`);
}

/** Reports an invalid value with a message in which the API server does not repeat the path. */
export function reportInvalidBare(findings: Findings, value: unknown, detail: string): void {
  report(findings, "invalid", `Invalid value: ${formatValue(value)}: ${detail}`);
}

/** Reports a wrong type or format. Like the API server, it prints `found` where other messages have the value. */
export function reportType(findings: Findings, expected: string, found: string): void {
  const place = formatPath(findings.path);
  report(
    findings,
    "type",
    `Invalid value: ${quote(found)}: ${place} in body must be of type ${expected}: ${quote(found)}`,
  );
}

export function reportRequired(findings: Findings, name: string): void {
  report(findings, "required", "Required value", [...findings.path, name]);
}

export function reportUnsupported(findings: Findings, value: unknown, supported: readonly unknown[]): void {
  const names = supported.map((one) => quote(typeof one === "string" ? one : formatValue(one)));
  report(findings, "unsupported", `Unsupported value: ${formatValue(value)}: supported values: ${names.join(", ")}`);
}

export function reportTooLong(findings: Findings, max: number): void {
  report(findings, "tooLong", `Too long: may not be more than ${max} ${max === 1 ? "byte" : "bytes"}`);
}

export function reportTooMany(findings: Findings, actual: number, max: number): void {
  report(findings, "tooMany", `Too many: ${actual}: must have at most ${max} ${max === 1 ? "item" : "items"}`);
}

export function reportDuplicate(findings: Findings, value: unknown): void {
  report(findings, "duplicate", `Duplicate value: ${formatValue(value)}`);
}

export function reportUnknown(findings: Findings, name: string): void {
  const path = [...findings.path, name];
  if (isFull(findings)) return;
  findings.problems.push({ kind: "unknownField", path, message: `unknown field "${formatPath(path)}"` });
}
