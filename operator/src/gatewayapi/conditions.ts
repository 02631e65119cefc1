// Builds status conditions. Their `wording` keeps the parts of a message, so that warnings can be suppressed later.
import { cutMessage } from "./messages.ts";
import { describeProblem, describeProblems, flattenProblem, type Problem } from "./problem.ts";
import type { DesiredCondition, RulesView, Wording } from "./views.ts";

/** A condition that is true. Its `message` is a sentence, or warnings. */
export const trueCondition = (
  type: string,
  reason: string,
  message: string | readonly Problem[] = "",
): DesiredCondition => ({
  type,
  status: "True",
  reason,
  message: cutMessage(typeof message === "string" ? message : describeProblems(message)),
  ...(typeof message !== "string" && message.length > 0 && { warnings: message, wording: { parts: [message] } }),
});

export const falseCondition = (type: string, problem: Problem): DesiredCondition => ({
  type,
  status: "False",
  reason: problem.reason,
  message: cutMessage(describeProblem(problem)),
  problem,
});

/** The condition `type`, which is false if there is a problem. Otherwise its reason is its type, as with `Accepted`. */
export const conditionFor = (
  type: string,
  problem: Problem | undefined,
  message?: string | readonly Problem[],
): DesiredCondition => (problem === undefined ? trueCondition(type, type, message) : falseCondition(type, problem));

export function formatWording({ parts, signature }: Wording): string {
  const texts = parts.map((part) => (typeof part === "string" ? part : describeProblems(part)));
  const message = cutMessage(texts.filter((text) => text !== "").join("; "));
  return signature === undefined ? message : `${message || "accepted"} ${signature}`;
}

/** Adds a sentence or warnings to the message of a condition. */
export function withMessage<C extends Pick<DesiredCondition, "message" | "wording">>(
  condition: C,
  part: Wording["parts"][number],
): C {
  if (part.length === 0) return condition;
  const wording = { ...condition.wording, parts: [...(condition.wording?.parts ?? [condition.message]), part] };
  const hasWarnings = wording.parts.some((each) => typeof each !== "string");
  return { ...condition, message: formatWording(wording), ...(hasWarnings && { wording }) };
}

/** Ends the message of a condition with a signature, such as the controller's name, whatever else is added. */
export function withSignature(condition: DesiredCondition, signature: string): DesiredCondition {
  const wording = { parts: condition.wording?.parts ?? [condition.message], signature };
  return { ...condition, message: formatWording(wording), wording };
}

/** Adds warnings to a condition that is true. */
export function withWarnings(condition: DesiredCondition, warnings: readonly Problem[]): DesiredCondition {
  if (warnings.length === 0 || condition.status !== "True") return condition;
  return { ...withMessage(condition, warnings), warnings: [...(condition.warnings ?? []), ...warnings] };
}

/** A false condition that repeats what other conditions report, and so carries no `Problem` of its own. */
export const summaryCondition = (type: string, reason: string, message: string): DesiredCondition => ({
  type,
  status: "False",
  reason,
  message: cutMessage(message),
});

/** The distinct individual problems of these conditions. */
export const problemsOfConditions = (conditions: readonly DesiredCondition[]): readonly Problem[] =>
  conditions.flatMap(({ problem, warnings = [] }) => [
    ...(problem === undefined ? [] : flattenProblem(problem)),
    ...warnings.map((warning): Problem => ({ ...warning, isWarning: true })),
  ]);

/** Joins the messages of the false conditions. */
export const falseConditionMessages = (conditions: readonly DesiredCondition[]): string =>
  conditions
    .filter(({ status, message }) => status === "False" && message !== "")
    .map(({ message }) => message)
    .join("; ");

/** Converts conditions to their form in a status. `withAcknowledgements` later removes the field `wording`. */
export const withObservedGeneration = (
  generation: number,
  conditions: readonly DesiredCondition[],
): readonly DesiredCondition[] =>
  conditions.map(({ type, status, reason, message, wording }) => ({
    type,
    status,
    reason,
    message,
    observedGeneration: generation,
    ...(wording && { wording }),
  }));

/** Adds the unresolved reference that `find` returns to a route's rules. The first one gives the reason. */
export function withUnresolvedRef(
  rules: RulesView,
  find: () => Pick<Problem, "reason" | "message"> | undefined,
): RulesView {
  const [problem, earlier] = [find(), rules.resolvedRefs];
  if (problem === undefined) return rules;
  const { reason, message } =
    earlier.kind === "ok" ? problem : { ...earlier, message: `${earlier.message}; ${problem.message}` };
  return { ...rules, resolvedRefs: { kind: "problem", reason, message } };
}

/** The errors of a route's rules. A view without a list of them has them only in its outcomes. */
export const problemsOfRules = ({ problems, resolvedRefs, accepted }: RulesView): readonly Problem[] =>
  problems ?? [resolvedRefs, accepted].filter((outcome) => outcome.kind !== "ok");

/** Adds errors to the list of a route's rules. Call it before you change the outcomes. */
export const withRuleProblems = (rules: RulesView, problems: readonly Problem[]): RulesView => ({
  ...rules,
  problems: [...problems, ...problemsOfRules(rules)],
});
