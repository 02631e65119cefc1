// Formats the result of `gatewright exposure`, which requests need authentication (a guard), as text or Markdown.
import { counted, printable } from "../../core/lib/index.ts";
import { formatAllowListEntry } from "./allowed.ts";
import {
  formatLocation,
  formatOpen,
  formatRequests,
  gapLines,
  joinPrintableLines,
  markdownCell,
  markdownCode,
  markdownSection,
  textSection,
} from "./markup.ts";
import type { AccessLevel, Exposure, ExposureLine } from "./results.ts";
import { distinct, formatFirstFew } from "./reported-outcome.ts";

const accessLabels: Readonly<Record<AccessLevel, string>> = {
  open: "open",
  guarded: "guarded",
  "cannot-say": "cannot say",
  "no-backend": "no backend",
};

const headings = ["Access", "Requests", "Backends", "Guards", "Rule"];

/** Leaves out the kinds that nearly all lines have. */
const shorten = (text: string): string => text.replaceAll(/\b(?:Service|HTTPFilter|HTTPRoute) (?=[\w-]+\/)/g, "");

const notesOn = (line: ExposureLine): readonly string[] =>
  [line.reasons ? formatOpen(line) : [], line.remark ?? []].flat();

const cellsOf = (line: ExposureLine): readonly string[] => [
  accessLabels[line.access],
  formatRequests(line),
  shorten([line.answer, ...(line.errorPages ?? []).map((server) => `error pages of ${server}`)].join(", ")),
  shorten([...line.guards, ...line.otherGuards, ...notesOn(line)].join(", ")),
  shorten(line.rule),
];

const tablesOf = ({ lines }: Exposure) => [
  ...Map.groupBy(
    lines,
    ({ gateway, listener }) => `Gateway ${gateway}${listener && listener !== "any" ? `, listener ${listener}` : ""}`,
  ),
];

/** Each of these texts once, with the URLs of its lines. */
function withUrls(lines: readonly ExposureLine[], member: "conditions" | "causes"): readonly string[] {
  const all = lines.flatMap(({ url, [member]: texts = [] }) => texts.map((text) => ({ url, text })));
  return [...Map.groupBy(all, ({ text }) => text)].map(
    ([text, own]) => `${text}: ${formatFirstFew(distinct(own.map(({ url }) => url)), 3)}`,
  );
}

function sectionsOf({ lines, partlyGuarded, sharedHosts, notAllowed = [], gaps }: Exposure) {
  return Object.entries({
    "Guarded only if": withUrls(lines, "conditions"),
    "Closed, because": withUrls(lines, "causes"),
    "Reached with and without a guard": partlyGuarded.map(
      ({ backend, guarded, unguarded }) =>
        `${backend}: without at ${formatFirstFew(unguarded, 3)}; with at ${formatFirstFew(guarded, 3)}`,
    ),
    "Hosts that namespaces share": sharedHosts.map(
      ({ host, namespaces, hasOwner }) =>
        `${host}: ${formatFirstFew(namespaces)}${hasOwner ? ", as hostOwners allows" : ""}`,
    ),
    "Cannot say": gapLines(gaps),
    "Not guarded, and not allowed to be open": notAllowed.map(
      (line) =>
        `${formatRequests(line)} at Gateway ${line.gateway}: ${[line.answer, formatLocation(line), ...notesOn(line)].filter(Boolean).join(", ")}`,
    ),
  });
}

const allowListHeading = "To allow them, add these entries to the list:";

const entriesToAllow = ({ notAllowed = [] }: Exposure): readonly string[] =>
  distinct(notAllowed.map(formatAllowListEntry));

function summaryOf({ lines, leftOut, notAllowed, gaps }: Exposure): string {
  const counts = Object.entries(accessLabels).flatMap(([access, word]) => {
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
        `Left out: ${counted(leftOut.count, "more class", "more classes")} of ${formatFirstFew(leftOut.hosts)}. --max-classes shows more.`,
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
  joinPrintableLines([
    ...tablesOf(exposure).flatMap(([title, lines]) =>
      textSection(title, align([headings.map((heading) => heading.toUpperCase()), ...lines.map(cellsOf)])),
    ),
    ...sectionsOf(exposure).flatMap(([title, items]) => textSection(title, items)),
    ...(exposure.notAllowed?.length ? [allowListHeading, ...entriesToAllow(exposure), ""] : []),
    ...exposure.notes.map((note) => `Note: ${note}`),
    ...omissionsOf(exposure),
    summaryOf(exposure),
  ]);

const row = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;

export function exposureAsMarkdown(exposure: Exposure): string {
  const { notAllowed } = exposure;
  const tables = tablesOf(exposure).flatMap(([title, lines]) => [
    `#### ${markdownCode(title)}`,
    "",
    row(headings),
    row(headings.map(() => "---")),
    ...lines.map((line) => row(cellsOf(line).map((text, column) => (column === 0 ? text : markdownCell(text))))),
    "",
  ]);
  return [
    `### ${summaryOf(exposure)}`,
    "",
    ...sectionsOf(exposure)
      .toReversed()
      .flatMap(([title, items]) => markdownSection(title, items)),
    ...(notAllowed?.length
      ? [allowListHeading, "", "```yaml", ...entriesToAllow(exposure).map(printable), "```", ""]
      : []),
    // With a list of what may be open, the findings matter, and the tables are for look-up.
    ...(notAllowed ? ["<details><summary>All requests</summary>", "", ...tables, "</details>", ""] : tables),
    ...markdownSection("Notes", [...omissionsOf(exposure), ...exposure.notes]),
  ].join("\n");
}
