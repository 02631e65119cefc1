import type { LeftOut } from "./cases.ts";
import type { Judgement } from "./judge.ts";

export type Outcome = {
  readonly name: string;
  readonly requests: readonly (Judgement & { readonly label: string })[];
  /** Why the import or standalone mode did not get as far as requests. */
  readonly failure?: string;
};

function counts(requests: readonly Judgement[]): string {
  const count = (kind: Judgement["kind"]) => requests.filter((one) => one.kind === kind).length;
  const moreOpen = requests.filter(({ isMoreOpen }) => isMoreOpen).length;
  return `${requests.length} requests: ${count("same")} same, ${count("default")} named for all Gateways, ${count("named")} named for an object, ${count("unnamed")} unnamed, ${moreOpen} more open`;
}

/** A line of counts, and each difference once, with the first request that shows it. */
export function formatCase({ name, requests, failure }: Outcome, withNamed: boolean): string {
  if (failure !== undefined) return `${name}: FAILED: ${failure}`;
  const lines = new Map<string, string>();
  for (const { label, differences, isMoreOpen } of requests)
    for (const { aspect, theirs = "(none)", ours = "(none)", note } of differences) {
      const verdict = `${isMoreOpen ? "MORE OPEN, " : ""}${note ? `named by ${note.object ?? "the default"} ${note.topic}` : "UNNAMED"}`;
      const text = `${aspect}: ${theirs} → ${ours} (${verdict})`;
      if (!lines.has(text) && (withNamed || isMoreOpen || !note)) lines.set(text, `  ${text}\n    ${label}`);
    }
  return [`${name}: ${counts(requests)}`, ...lines.values()].join("\n");
}

export function formatTotals(outcomes: readonly Outcome[], leftOut: readonly LeftOut[]): string {
  const failed = outcomes.filter(({ failure }) => failure !== undefined).length;
  return [
    `${outcomes.length + leftOut.length} manifests: ${outcomes.length - failed} compared, ${failed} failed, ${leftOut.length} left out`,
    ...[...Map.groupBy(leftOut, ({ reason }) => reason)].map(
      ([reason, cases]) => `  ${cases.length} since ${reason}: ${cases.map(({ name }) => name).join(", ")}`,
    ),
    counts(outcomes.flatMap(({ requests }) => requests)),
  ].join("\n");
}
