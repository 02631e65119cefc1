// The parts that the reports of both commands share, as text and as Markdown.
import { printable } from "../../core/lib/index.ts";
import type { Gap, Place, Requests, Treatment } from "./results.ts";

/** A code span, in which Markdown, HTML and mentions have no effect. */
export function code(text: string): string {
  const safe = printable(text);
  const fence = "`".repeat(Math.max(0, ...(safe.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  return safe === "" ? "" : fence.length > 1 ? `${fence} ${safe} ${fence}` : `\`${safe}\``;
}

/** Like `code`, for the cell of a table, which a `|` ends even within a code span. */
export const cell = (text: string): string =>
  text.includes("|")
    ? `<code>${printable(text).replaceAll(/[^\p{L}\d /.,=-]/gu, (character) => `&#${character.codePointAt(0)};`)}</code>`
    : code(text);

const pathTypes = { PathPrefix: [], Exact: ["exact path"], RegularExpression: ["regular expression"] };

export function formatRequests({ url, pathType, when }: Requests): string {
  const remarks = [...pathTypes[pathType ?? "PathPrefix"], ...when];
  return remarks.length === 0 ? url : `${url} (${remarks.join(", ")})`;
}

/** The verdict `open` with its reasons. */
export const formatOpen = ({ reasons }: Treatment): string => (reasons ? `open (${reasons.join("; ")})` : "open");

export const formatPlace = ({ object, field, place }: Place): string =>
  [object, field, place && (object ? `(${place})` : place)].filter(Boolean).join(" ");

/** The most gaps that a report for people lists. */
const maxGaps = 20;

export function gapLines(gaps: readonly Gap[]): readonly string[] {
  const lines = gaps.slice(0, maxGaps).map((gap) => [formatPlace(gap), gap.text].filter(Boolean).join(": "));
  return gaps.length > maxGaps ? [...lines, `and ${gaps.length - maxGaps} more, which -o json lists`] : lines;
}

export const textOf = (lines: readonly string[]): string => lines.map((line) => `${printable(line)}\n`).join("");

/** A heading with its items. Nothing if there are none. */
export const textSection = (title: string, items: readonly string[]): readonly string[] =>
  items.length === 0 ? [] : [`${title}:`, ...items.map((item) => `  ${item}`), ""];

export const markdownSection = (title: string, items: readonly string[]): readonly string[] =>
  items.length === 0 ? [] : [`#### ${title}`, "", ...items.map((item) => `- ${code(item)}`), ""];
