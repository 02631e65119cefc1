// Runs one test case of `explain`: checks a request's outcome against expectations, or an earlier configuration.
import type { ExplainCase } from "./cases.ts";
import type { RequestExplanation } from "./explanation.ts";
import { isSameOutcome, meetsExpectation } from "./outcome.ts";
import type { RequestQuestion } from "./question.ts";
import { formatExplanation, formatLine } from "./text.ts";

export type CaseResult = {
  readonly place?: string;
  readonly result: "ok" | "unexpected" | "changed" | "unknown";
  /** The expectations that do not hold. */
  readonly unmet: readonly string[];
  readonly explanation: RequestExplanation;
  /** Set if the earlier configuration gives another outcome. */
  readonly before?: RequestExplanation;
};

export type ExplainRequest = (question: RequestQuestion, maxLost: number) => Promise<RequestExplanation>;

export async function runCase(
  { place, questions, expect, loggedRoute }: ExplainCase,
  explainNow: ExplainRequest,
  explainBefore: ExplainRequest | undefined,
): Promise<CaseResult> {
  const outcomes = await Promise.all(
    questions.map(async (question) => ({
      question,
      now: await explainNow(question, 0),
      before: await explainBefore?.(question, 0),
    })),
  );
  const matchingLoggedRoute = outcomes.filter(
    ({ now, before = now }) => before.chain !== undefined && (before.route ?? "") === loggedRoute,
  );
  const candidates = matchingLoggedRoute.length > 0 ? matchingLoggedRoute : outcomes;
  const changed = candidates.find(({ now, before = now }) => !isSameOutcome(before, now));
  const chosen = changed ?? candidates[0];
  if (chosen === undefined) throw new Error("a case has no request");
  const common = {
    ...(place !== undefined && { place }),
    unmet: [],
    explanation: chosen.now,
    ...(changed?.before && { before: changed.before }),
  };
  if (chosen.now.certainty === "unknown" || chosen.before?.certainty === "unknown")
    return { ...common, result: "unknown" };
  const unmet = expect.filter((expected) => !meetsExpectation(chosen.now, expected));
  if (unmet.length === 0) return { ...common, result: changed ? "changed" : "ok" };
  // Of all routes that do not get the request, the expected one matters most to the reader.
  const full = await explainNow(chosen.question, Infinity);
  const lost = full.lost.filter(({ route }) =>
    unmet.some((expected) => `${route}/`.startsWith(`${expected}/`) || expected.startsWith(`${route}/`)),
  );
  return { ...common, result: "unexpected", unmet, explanation: { ...full, lost, moreLost: 0 } };
}

const linesOf = ({ summary, steps }: RequestExplanation): readonly string[] => [
  summary,
  ...steps.map(({ label, text }) => `${label}: ${text}`),
];

export function formatCaseResult({ place, result, unmet, explanation, before }: CaseResult): string {
  const resultLabel = { ok: "ok      ", unexpected: "FAILED  ", changed: "CHANGED ", unknown: "UNKNOWN " }[result];
  const head = formatLine(resultLabel, explanation.request, place);
  if (result === "unexpected")
    return `${head}${formatLine("", `Expected ${unmet.join(" and ")}, but got:`)}${formatExplanation(explanation)}\n`;
  if (before === undefined) return head + formatLine(" ".repeat(resultLabel.length), explanation.summary);
  const linesOnlyIn = (label: string, shownExplanation: RequestExplanation, other: RequestExplanation) =>
    linesOf(shownExplanation)
      .filter((line, index) => index === 0 || !linesOf(other).includes(line))
      .map((line, index) =>
        index === 0 ? formatLine(label.padEnd(10), line, shownExplanation.place) : formatLine(" ".repeat(10), line),
      );
  return [head, ...linesOnlyIn("  before", before, explanation), ...linesOnlyIn("  now", explanation, before)].join("");
}
