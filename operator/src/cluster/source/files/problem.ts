import type { ForeignPolicy } from "./foreign-policy.ts";

/** An error or warning about a manifest file. */
export type SourceProblem = {
  readonly severity: "error" | "warning";
  /** The path as given or found. */
  readonly file: string;
  /** Counted from 1. */
  readonly line?: number;
  readonly column?: number;
  /** In the form `HTTPRoute team-a/x`. */
  readonly object?: string;
  /** `spec.rules[0].matches`. */
  readonly field?: string;
  readonly message: string;
  /** Set if it looks like a security filter with unreadable targets, which we therefore cannot make fail closed. */
  readonly hidesGuard?: true;
  /** Set if the object is a policy of another implementation. */
  readonly policy?: ForeignPolicy;
};
