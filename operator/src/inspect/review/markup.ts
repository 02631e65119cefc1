// The text and Markdown helpers that the reports of `diff` and `exposure` share.
import { printable } from "../../core/lib/index.ts";
import type { ObjectLocation, ReportedOutcome, ReportedRequests, ReviewGap } from "./results.ts";

/** A code span, in which Markdown, HTML and mentions have no effect. */
export function markdownCode(text: string): string {
  const safe = printable(text);
  const fence = "`".repeat(Math.max(0, ...(safe.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  return safe === "" ? "" : fence.length > 1 ? `${fence} ${safe} ${fence}` : `\`${safe}\``;
}

/** Like `markdownCode`, for the cell of a table, which a `|` ends even within a code span. */
export const markdownCell = (text: string): string =>
  text.includes("|")
    ? `<code>${printable(text).replaceAll(/[^\p{L}\d /.,=-]/gu, (character) => `&#${character.codePointAt(0)};`)}</code>`
    : markdownCode(text);

const pathTypes = { PathPrefix: [], Exact: ["exact path"], RegularExpression: ["regular expression"] };

export function formatRequests({ url, pathType, when }: ReportedRequests): string {
  const qualifiers = [...pathTypes[pathType ?? "PathPrefix"], ...when];
  return qualifiers.length === 0 ? url : `${url} (${qualifiers.join(", ")})`;
}

/** The verdict `open` with its reasons. */
export const formatOpen = ({ reasons }: ReportedOutcome): string => (reasons ? `open (${reasons.join("; ")})` : "open");

export const formatLocation = ({ object, field, place }: ObjectLocation): string =>
  [object, field, place && (object ? `(${place})` : place)].filter(Boolean).join(" ");

/** The most gaps that a report for people lists. */
const maxGaps = 20;

export function gapLines(gaps: readonly ReviewGap[]): readonly string[] {
  const lines = gaps.slice(0, maxGaps).map((gap) => [formatLocation(gap), gap.text].filter(Boolean).join(": "));
  return gaps.length > maxGaps ? [...lines, `and ${gaps.length - maxGaps} more, which -o json lists`] : lines;
}

export const joinPrintableLines = (lines: readonly string[]): string =>
  lines.map((line) => `${printable(line)}\n`).join("");

/** A heading with its items. Nothing if there are none. */
export const textSection = (title: string, items: readonly string[]): readonly string[] =>
  items.length === 0 ? [] : [`${title}:`, ...items.map((item) => `  ${item}`), ""];

export const markdownSection = (title: string, items: readonly string[]): readonly string[] =>
  items.length === 0 ? [] : [`#### ${title}`, "", ...items.map((item) => `- ${markdownCode(item)}`), ""];
