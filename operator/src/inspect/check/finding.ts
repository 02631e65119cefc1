import { acknowledgedBy } from "@gatewright/crd-types/internal";
import { compareText } from "../../core/lib/index.ts";
import type { RuleId } from "../../core/ir/index.ts";

/** The object of a finding. All fields are empty if there is none; `group` is empty for the core group. */
export type ObjectIdentity = {
  readonly group: string;
  readonly kind: string;
  /** Empty for kinds without namespaces. */
  readonly namespace: string;
  readonly name: string;
};

export const noObject: ObjectIdentity = { group: "", kind: "", namespace: "", name: "" };

/** An error or warning about the files. */
export type Finding = ObjectIdentity & {
  readonly severity: "error" | "warning";
  /** The path as it was given, or found in a folder. */
  readonly file: string;
  /** One-based. The position of the field, or of its nearest existing parent. */
  readonly line: number;
  readonly column: number;
  /** `spec.rules[0].matches`; empty where it is about no single field. */
  readonly field: string;
  readonly rule: RuleId;
  readonly message: string;
  /** How to fix it. */
  readonly hint?: string;
};

/** Sorted by position, then by all other members, so that the order is always the same. */
const compareFindings = (left: Finding, right: Finding): number =>
  compareText(left.file, right.file) ||
  left.line - right.line ||
  left.column - right.column ||
  compareText(left.severity, right.severity) ||
  compareText(findingText(left), findingText(right));

const findingText = ({ group, kind, namespace, name, field, rule, message }: Finding): string =>
  [group, kind, namespace, name, field, rule, message].join("\n");

/** Sorts findings and removes duplicates. */
export function sortAndDeduplicate(findings: readonly Finding[]): readonly Finding[] {
  const byText = new Map(
    findings.map((finding) => [[finding.file, finding.line, finding.column, findingText(finding)].join("\n"), finding]),
  );
  return [...byText.values()].toSorted(compareFindings);
}

/** Whether a finding is an error, or a warning that its object does not acknowledge. */
export const isUnacknowledged = ({ severity, rule }: Finding, object: unknown): boolean =>
  severity === "error" || !acknowledgedBy(object).includes(rule);

/** Names an object for messages, such as `HTTPRoute team-a/x`. */
export const formatIdentity = ({ kind, namespace, name }: ObjectIdentity): string =>
  [kind, [namespace, name].filter((part) => part !== "").join("/")].filter((part) => part !== "").join(" ");

/** The message with its hint, for formats without a field for hints. */
export const withHint = ({ message, hint }: Finding): string => (hint === undefined ? message : `${message} (${hint})`);
