import { describeProblems } from "../../problem.ts";
import type { RulesOutcome, RulesView } from "../../views.ts";
import type { TranslatedRule } from "./rule.ts";

/** Derives a route's Accepted, PartiallyInvalid and ResolvedRefs outcomes from the problems of its rules. */
export function conditionsOfRules(
  rules: readonly TranslatedRule[],
): Pick<RulesView, "resolvedRefs" | "accepted" | "problems" | "remarks"> {
  const problems = rules.flatMap(({ invalid, unresolved }) => [...invalid, ...unresolved]);
  const remarks = rules.flatMap((rule) => rule.remarks);
  return {
    resolvedRefs: resolvedRefsOutcome(rules),
    accepted: acceptedOutcome(rules),
    ...(problems.length > 0 && { problems }),
    ...(remarks.length > 0 && { remarks }),
  };
}

function resolvedRefsOutcome(rules: readonly TranslatedRule[]): RulesOutcome {
  const problems = rules.flatMap(({ unresolved }) => unresolved);
  const [first] = problems;
  return first === undefined
    ? { kind: "ok" }
    : { kind: "problem", reason: first.reason, message: describeProblems(problems) };
}

function acceptedOutcome(rules: readonly TranslatedRule[]): RulesView["accepted"] {
  const dropped = [...rules.entries()].filter(([, { invalid }]) => invalid.length > 0);
  const problems = dropped.flatMap(([, { invalid }]) => invalid);
  const [first] = problems;
  if (first === undefined) return { kind: "ok" };
  const { reason } = first;
  const notes = dropped.flatMap(([index, { hasWiderMatch }]) =>
    hasWiderMatch
      ? `rule ${index} has a guard, so it refuses all requests that its invalid match might have been meant for`
      : [],
  );
  const message = [describeProblems(problems), ...notes].join("; ");
  if (dropped.length === rules.length) return { kind: "problem", reason, message };
  // The API requires a PartiallyInvalid message to start with these words.
  const droppedPrefix = `Dropped Rule${dropped.length > 1 ? "s" : ""} ${dropped.map(([index]) => index).join(", ")}`;
  const fallbackText = describeFallback(dropped.map(([, rule]) => rule));
  return { kind: "partial", reason, message: `${droppedPrefix}, ${fallbackText}: ${message}` };
}

/**
 * Says what becomes of the requests of dropped rules. An invalid match of a rule without guards matches nothing, so its
 * requests fall through to the remaining rules.
 */
function describeFallback(dropped: readonly TranslatedRule[]): string {
  const [firstAction] = dropped.flatMap(({ routes }) => routes.map(({ route }) => route.action));
  if (firstAction?.kind !== "respond") return "so its requests go to other rules, unless they need a guard";
  const responding = `answering ${firstAction.status} instead`;
  return dropped.some(({ hasLostMatch }) => hasLostMatch) ? `${responding} where a match is valid` : responding;
}
