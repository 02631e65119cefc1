// Describes a rule's rewrites, header edits, CORS and timeouts for `diff`: a text to show, and an id to compare.
import type {
  CorsPolicy,
  ForwardAction,
  HeaderChange,
  PathChange,
  PathMatch,
  RedirectAction,
} from "../../core/ir/index.ts";
import { mayCreateDotSegment } from "../../filters/index.ts";
import { fingerprint } from "./fingerprint.ts";
import { comparedSetting, type ComparedSetting } from "./outcome.ts";

const segmentsOf = (path: string): string[] => path.split("/").filter(Boolean);

/**
 * Describes a change of the path. Replacing `/a/b` by `/x/b` does the same as replacing `/a` by `/x`, so both have one
 * id. That does not hold for paths with parameters, for which `isLiteral` keeps the ids apart.
 */
export function pathSettings(
  match: PathMatch,
  change: PathChange | undefined,
  isLiteral: boolean,
): readonly ComparedSetting[] {
  if (change === undefined) return [];
  if (change.kind === "regex") return [comparedSetting(`path ${change.pattern} becomes ${change.substitution}`)];
  if (change.kind === "fullPath" || match.kind !== "prefix")
    return !isLiteral && match.kind === "exact" && match.value === change.value
      ? []
      : [comparedSetting(`path becomes ${change.value}`)];
  const text = `prefix ${match.value} becomes ${change.value}`;
  if (isLiteral || change.value.includes("//")) return [comparedSetting(text)];
  const [from, to] = [segmentsOf(match.value), segmentsOf(change.value)];
  while (from.length > 0 && from.at(-1) === to.at(-1)) for (const each of [from, to]) each.pop();
  return from.length + to.length === 0 ? [] : [comparedSetting(text, `${from.join("/")} ${to.join("/")}`)];
}

export const rewriteCheckSettings = ({ rewrite: { path } = {} }: ForwardAction): readonly ComparedSetting[] =>
  path?.kind === "regex" && mayCreateDotSegment(path.pattern, path.substitution)
    ? [comparedSetting("400 if the new path has a dot segment")]
    : [];

export const locationSettings = ({ scheme, host, port }: RedirectAction): readonly ComparedSetting[] =>
  Object.entries({ scheme, host, port }).flatMap(([part, value]) =>
    value === undefined ? [] : comparedSetting(`${part} becomes ${value}`),
  );

/** Header names whose values may be credentials. Reports have more readers than the manifests. */
const credentialHeaderPattern = /auth|cookie|credential|key|passw|secret|token/i;

/** `isSecret` leaves all values out of the text. */
export function headerSettings(
  what: string,
  change: HeaderChange | undefined,
  isSecret = false,
): readonly ComparedSetting[] {
  if (change === undefined) return [];
  const describeWrites = (verb: string, headers: HeaderChange["set"]) =>
    headers.map(({ name, value }) => {
      const text = `${verb} ${what} header ${name}`;
      return comparedSetting(
        isSecret || credentialHeaderPattern.test(name) ? text : `${text}: ${value}`,
        `${text}: ${value}`,
      );
    });
  return [
    ...describeWrites("sets", change.set),
    ...describeWrites("adds", change.add),
    ...change.remove.map((name) => comparedSetting(`removes ${what} header ${name}`)),
  ];
}

export function corsSettings(cors: CorsPolicy | undefined): readonly ComparedSetting[] {
  if (cors === undefined) return [];
  const text = `CORS for ${cors.allowOrigins.join(" ") || "no origin"}${cors.allowCredentials ? " with credentials" : ""}`;
  return [comparedSetting(text, fingerprint({ ...cors, allowOrigins: cors.allowOrigins.toSorted() }))];
}

export function timeoutSettings(action: ForwardAction): readonly ComparedSetting[] {
  const { requestTimeoutMs: request, backendTimeoutMs: attempt, idleTimeoutMs: idle, retry } = action;
  const limits = Object.entries({ request, "each try": attempt || undefined, idle }).flatMap(([what, ms]) =>
    ms === undefined
      ? []
      : comparedSetting(`${what} ${ms === 0 ? "unlimited" : ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`}`),
  );
  if (retry === undefined) return limits;
  const codes = retry.statusCodes.toSorted((left, right) => left - right).join(" ");
  const backoff = retry.backoffMs === undefined ? "" : ` after ${retry.backoffMs}ms`;
  return [...limits, comparedSetting(`${retry.attempts} retries${codes && ` on ${codes}`}${backoff}`)];
}
