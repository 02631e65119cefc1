import type { CauseSubject, WarningRule } from "../core/ir/index.ts";
import { formatList } from "./messages.ts";

/** An error or warning for the user. Code may branch on any field except `message`, which is only for people. */
export type Problem = {
  /** The reason of the condition that reports it. */
  readonly reason: string;
  /** The path of the field, such as `spec.rules[0].filters[1]`. Undefined if the problem is about the whole object. */
  readonly field?: string;
  /** The other object that the problem is about, if the field refers to one. */
  readonly subject?: CauseSubject;
  readonly message: string;
  /** Set if the object still works. */
  readonly isWarning?: true;
  /** Set if the problem makes rules of other objects fail closed. */
  readonly closesRules?: true;
  /** The problems that this one summarizes, each with its own field. Empty if they are reported elsewhere. */
  readonly parts?: readonly Problem[];
  /** How to mend it. A status has it after the message, and `check` on a line of its own. */
  readonly hint?: string;
  /** The other objects that a warning rests on, each as `kind key`. `check` drops it if it has made up one of them. */
  readonly dependsOn?: readonly string[];
};

/** A message about a field. Whoever reports it adds the reason that makes it a `Problem`. */
export type FieldNote = { readonly field: string; readonly message: string };

/** A warning for the status of a route. Without a `rule`, `check` reports it as `no-effect`. */
export type RouteWarning = FieldNote & { readonly rule?: WarningRule };

/** A warning for a condition that is true. `check` reports it under the name `rule`. */
export const warningOf = (rule: WarningRule, message: string, field?: string): Problem => ({
  reason: rule,
  ...(field !== undefined && { field }),
  message,
  isWarning: true,
});

export type { CauseSubject };

/** A problem with its field path, in one sentence. */
export const describeProblem = ({ field, message, hint }: Pick<Problem, "field" | "message" | "hint">): string =>
  `${field === undefined ? "" : `${field}: `}${message}${hint === undefined ? "" : ` (${hint})`}`;

export const describeProblems = (problems: readonly Pick<Problem, "field" | "message">[]): string =>
  formatList([...new Set(problems.map(describeProblem))], "; ");

/** The path of a field below another. */
const joinFieldPaths = (base: string, field: string | undefined): string =>
  field === undefined || field === "" ? base : field.startsWith("[") ? `${base}${field}` : `${base}.${field}`;

/** Combines problems for a condition, which gets the reason of the first. Undefined if there are none. */
export function joinProblems(problems: readonly Problem[]): Problem | undefined {
  const [first, ...rest] = problems;
  if (first === undefined || rest.length === 0) return first;
  return { reason: first.reason, message: describeProblems(problems), parts: problems };
}

/** Flattens a combined problem. */
export const flattenProblem = (problem: Problem): readonly Problem[] =>
  problem.parts?.flatMap(flattenProblem) ?? [problem];

/** Prefixes the problem's field paths with `base`. */
export const prefixFields = (base: string, { parts, ...problem }: Problem): Problem => ({
  ...problem,
  ...(parts === undefined
    ? { field: joinFieldPaths(base, problem.field) }
    : { parts: parts.map((part) => prefixFields(base, part)) }),
});

/** What a problem says of an object that is referred to, but does not exist. */
export const missingObject = (
  kind: string,
  key: string,
): { readonly subject: CauseSubject; readonly message: string } => ({
  subject: { kind, key, trouble: "missing" },
  message: `${kind} ${key} does not exist`,
});

/** The problem of an object that depends on the HTTPFilter `key`, which cannot be used. */
export const unusableFilterProblem = (key: string, message: string): Problem => ({
  reason: "InvalidFilter",
  subject: { kind: "HTTPFilter", key, trouble: "invalid" },
  message,
});
