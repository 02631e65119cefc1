import { counted, printable } from "../../core/lib/index.ts";
import { cell, code, formatPlace, formatRequests, gapLines, markdownSection, textOf, textSection } from "./markup.ts";
import type { Access, Exposure, Line } from "./results.ts";
import { distinct, listSome } from "./treatment.ts";

const words: Readonly<Record<Access, string>> = {
  open: "open",
  guarded: "guarded",
  "cannot-say": "cannot say",
  "no-backend": "no backend",
};

const headings = ["Access", "Requests", "Backends", "Guards", "Rule"];

/** Leaves out the kinds that nearly all lines have. */
const shorten = (text: string): string => text.replaceAll(/\b(?:Service|HTTPFilter|HTTPRoute) (?=[\w-]+\/)/g, "");

const cellsOf = (line: Line): readonly string[] => [
  words[line.access],
  formatRequests(line),
  shorten([line.answer, ...(line.errorPages ?? []).map((server) => `error pages of ${server}`)].join(", ")),
  shorten([...line.guards, ...line.otherGuards, ...(line.remark ? [line.remark] : [])].join(", ")),
  shorten(line.rule),
];

const tablesOf = ({ lines }: Exposure) => [
  ...Map.groupBy(
    lines,
    ({ gateway, listener }) => `Gateway ${gateway}${listener && listener !== "any" ? `, listener ${listener}` : ""}`,
  ),
];

function conditionsOf(lines: readonly Line[]): readonly string[] {
  const all = lines.flatMap(({ url, conditions = [] }) => conditions.map((text) => ({ url, text })));
  return [...Map.groupBy(all, ({ text }) => text)].map(
    ([text, own]) => `${text}: ${listSome(distinct(own.map(({ url }) => url)), 3)}`,
  );
}

function sectionsOf({ lines, partlyGuarded, sharedHosts, notAllowed = [], gaps }: Exposure) {
  return Object.entries({
    "Guarded only if": conditionsOf(lines),
    "Reached with and without a guard": partlyGuarded.map(
      ({ backend, guarded, unguarded }) =>
        `${backend}: without at ${listSome(unguarded, 3)}; with at ${listSome(guarded, 3)}`,
    ),
    "Hosts that namespaces share": sharedHosts.map(({ host, namespaces }) => `${host}: ${listSome(namespaces)}`),
    "Cannot say": gapLines(gaps),
    "Not guarded, and not allowed to be open": notAllowed.map(
      (line) => `${formatRequests(line)}: ${[line.answer, formatPlace(line), line.remark].filter(Boolean).join(", ")}`,
    ),
  });
}

function summaryOf({ lines, leftOut, notAllowed, gaps }: Exposure): string {
  const counts = Object.entries(words).flatMap(([access, word]) => {
    const { length } = lines.filter((line) => line.access === access);
    return length > 0 ? `${word}: ${length}` : [];
  });
  const refused = notAllowed?.length ? ` Not allowed: ${notAllowed.length}.` : "";
  const shown = `${counted(lines.length, "class", "classes")} of requests${leftOut ? " shown" : ""}`;
  return `${shown}${counts.length > 0 ? ` (${counts.join(", ")})` : ""}.${refused}${gaps.length > 0 ? " Cannot say whether more is open." : ""}`;
}

const omissionsOf = ({ leftOut }: Exposure): readonly string[] =>
  leftOut
    ? [
        `Left out: ${counted(leftOut.count, "more class", "more classes")} of ${listSome(leftOut.hosts)}. --max-classes shows more.`,
      ]
    : [];

/** A longer cell does not widen its column. */
const maxWidth = 56;

function align(rows: readonly (readonly string[])[]): readonly string[] {
  const texts = rows.map((row) => row.map((text) => printable(text) || "-"));
  const widths = headings.map((_, column) =>
    texts.reduce(
      (widest, { [column]: text = "" }) => (text.length > maxWidth ? widest : Math.max(widest, text.length)),
      0,
    ),
  );
  return texts.map((row) =>
    row
      .map((text, column) => text.padEnd(widths[column] ?? 0))
      .join("  ")
      .trimEnd(),
  );
}

export const exposureAsText = (exposure: Exposure): string =>
  textOf([
    ...tablesOf(exposure).flatMap(([title, lines]) =>
      textSection(title, align([headings.map((heading) => heading.toUpperCase()), ...lines.map(cellsOf)])),
    ),
    ...sectionsOf(exposure).flatMap(([title, items]) => textSection(title, items)),
    ...exposure.notes.map((note) => `Note: ${note}`),
    ...omissionsOf(exposure),
    summaryOf(exposure),
  ]);

const row = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;

export const exposureAsMarkdown = (exposure: Exposure): string =>
  [
    `### ${summaryOf(exposure)}`,
    "",
    ...sectionsOf(exposure)
      .toReversed()
      .flatMap(([title, items]) => markdownSection(title, items)),
    ...tablesOf(exposure).flatMap(([title, lines]) => [
      `#### ${code(title)}`,
      "",
      row(headings),
      row(headings.map(() => "---")),
      ...lines.map((line) => row(cellsOf(line).map((text, column) => (column === 0 ? text : cell(text))))),
      "",
    ]),
    ...markdownSection("Notes", [...omissionsOf(exposure), ...exposure.notes]),
  ].join("\n");
