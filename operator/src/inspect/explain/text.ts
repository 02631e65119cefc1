// Formats the result of `gatewright explain` for a terminal.
import { printable } from "../../core/lib/index.ts";
import type { Dependency, Explanation, ObjectExplanation, RequestExplanation } from "./explanation.ts";
import { routeLabel } from "./losing-routes.ts";

const width = 80;

/**
 * Prints `text` after the prefix `lead`, wrapped at 80 columns. `location`, a `file:line`, goes to the right margin.
 */
export function formatLine(lead: string, text: string, location?: string): string {
  const indent = " ".repeat(lead.length);
  const availableWidth = width - lead.length;
  const pieces = printable(text).match(
    new RegExp(String.raw`\S.{0,${availableWidth - 1}}(?= |$)|\S{1,${availableWidth}}`, "gu"),
  ) ?? [""];
  // Escape again: wrapping may have moved `::error` or the like to the start of a line, where CI interprets it.
  const lines = pieces.map((piece, index) => printable((index === 0 ? lead : indent) + piece.trimEnd()));
  if (location !== undefined) {
    const shown = printable(location);
    const start = (lines.at(-1) ?? "").length + shown.length + 2 <= width ? (lines.pop() ?? "") : "";
    lines.push(start + shown.padStart(width - start.length));
  }
  return `${lines.join("\n")}\n`;
}

const dependencyPhrases: Readonly<Record<Dependency, string>> = {
  share: "chance",
  server: "a server's answer",
  filter: "a filter's decision",
  program: "a program",
  header: "a value that is set at request time",
  client: "the client",
  gateway: "the Gateway that DNS points to",
  assumption: "the assumptions below",
};

export function formatExplanation(explanation: Explanation): string {
  const { summary, place: location, steps, on, notes } = explanation;
  return [
    formatLine("", summary, location),
    ...steps.map((step) => formatLine(`  ${step.label.slice(0, 30).padEnd(9)} `, step.text, step.place)),
    ...(explanation.kind === "request" ? losingRouteLines(explanation) : servedLines(explanation)),
    ...(on.length > 0
      ? [formatLine("", `The outcome depends on ${on.map((each) => dependencyPhrases[each]).join(" and ")}.`)]
      : []),
    ...notes.map((note) => formatLine("Note: ", note)),
  ].join("");
}

const losingRouteLines = ({ lost, moreLost }: RequestExplanation): readonly string[] => [
  ...(lost.length > 0 ? ["Not these:\n"] : []),
  ...lost.map(({ label, text, place: location }) => formatLine("  ", label, location) + formatLine("    ", text)),
  ...(moreLost > 0 ? [`  ${moreLost} more with --all\n`] : []),
];

function servedLines({ served }: ObjectExplanation): readonly string[] {
  const groups = Map.groupBy(
    served,
    ({ gateway, port, chain, host }) =>
      `${gateway ? `Gateway ${gateway}, port` : "Port"} ${port}${chain && `, chain ${chain}`}, host ${host}:`,
  );
  return [...groups].flatMap(([title, rows]) => [
    formatLine("", title),
    ...rows.map(
      ({ route, text, place: location }) => formatLine("  ", routeLabel(route), location) + formatLine("    ", text),
    ),
  ]);
}
