// Formats the result of `gatewright exposure`, which requests need authentication, as text or Markdown.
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
const stripCommonKinds = (text: string): string =>
  text.replaceAll(/\b(?:Service|HTTPFilter|HTTPRoute) (?=[\w-]+\/)/g, "");

const lineRemarks = (line: ExposureLine): readonly string[] =>
  [line.reasons ? formatOpen(line) : [], line.remark ?? []].flat();

const cellsOf = (line: ExposureLine): readonly string[] => [
  accessLabels[line.access],
  formatRequests(line),
  stripCommonKinds([line.answer, ...(line.errorPages ?? []).map((server) => `error pages of ${server}`)].join(", ")),
  stripCommonKinds([...line.guards, ...line.otherGuards, ...lineRemarks(line)].join(", ")),
  stripCommonKinds(line.rule),
];

const groupLinesByGateway = ({ lines }: Exposure) => [
  ...Map.groupBy(
    lines,
    ({ gateway, listener }) => `Gateway ${gateway}${listener && listener !== "any" ? `, listener ${listener}` : ""}`,
  ),
];

/** Each of these texts once, with the URLs of its lines. */
function listTextsWithUrls(lines: readonly ExposureLine[], member: "conditions" | "causes"): readonly string[] {
  const all = lines.flatMap(({ url, [member]: texts = [] }) => texts.map((text) => ({ url, text })));
  return [...Map.groupBy(all, ({ text }) => text)].map(
    ([text, own]) => `${text}: ${formatFirstFew(distinct(own.map(({ url }) => url)), 3)}`,
  );
}

function findingSections({ lines, partlyGuarded, sharedHosts, notAllowed = [], gaps }: Exposure) {
  return Object.entries({
    "Guarded only if": listTextsWithUrls(lines, "conditions"),
    "Closed, because": listTextsWithUrls(lines, "causes"),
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
        `${formatRequests(line)} at Gateway ${line.gateway}: ${[line.answer, formatLocation(line), ...lineRemarks(line)].filter(Boolean).join(", ")}`,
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

const omissionNotes = ({ leftOut }: Exposure): readonly string[] =>
  leftOut
    ? [
        `Left out: ${counted(leftOut.count, "more class", "more classes")} of ${formatFirstFew(leftOut.hosts)}. --max-classes shows more.`,
      ]
    : [];

/** A longer cell does not widen its column. */
const maxWidth = 56;

function alignColumns(rows: readonly (readonly string[])[]): readonly string[] {
  const texts = rows.map((markdownRow) => markdownRow.map((text) => printable(text) || "-"));
  const widths = headings.map((_, column) =>
    texts.reduce(
      (widest, { [column]: text = "" }) => (text.length > maxWidth ? widest : Math.max(widest, text.length)),
      0,
    ),
  );
  return texts.map((markdownRow) =>
    markdownRow
      .map((text, column) => text.padEnd(widths[column] ?? 0))
      .join("  ")
      .trimEnd(),
  );
}

export const exposureAsText = (exposure: Exposure): string =>
  joinPrintableLines([
    ...groupLinesByGateway(exposure).flatMap(([title, lines]) =>
      textSection(title, alignColumns([headings.map((heading) => heading.toUpperCase()), ...lines.map(cellsOf)])),
    ),
    ...findingSections(exposure).flatMap(([title, items]) => textSection(title, items)),
    ...(exposure.notAllowed?.length ? [allowListHeading, ...entriesToAllow(exposure), ""] : []),
    ...exposure.notes.map((note) => `Note: ${note}`),
    ...omissionNotes(exposure),
    summaryOf(exposure),
  ]);

const markdownRow = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;

export function exposureAsMarkdown(exposure: Exposure): string {
  const { notAllowed } = exposure;
  const tables = groupLinesByGateway(exposure).flatMap(([title, lines]) => [
    `#### ${markdownCode(title)}`,
    "",
    markdownRow(headings),
    markdownRow(headings.map(() => "---")),
    ...lines.map((line) =>
      markdownRow(cellsOf(line).map((text, column) => (column === 0 ? text : markdownCell(text)))),
    ),
    "",
  ]);
  return [
    `### ${summaryOf(exposure)}`,
    "",
    ...findingSections(exposure)
      .toReversed()
      .flatMap(([title, items]) => markdownSection(title, items)),
    ...(notAllowed?.length
      ? [allowListHeading, "", "```yaml", ...entriesToAllow(exposure).map(printable), "```", ""]
      : []),
    // With a list of what may be open, the findings matter, and the tables are for look-up.
    ...(notAllowed ? ["<details><summary>All requests</summary>", "", ...tables, "</details>", ""] : tables),
    ...markdownSection("Notes", [...omissionNotes(exposure), ...exposure.notes]),
  ].join("\n");
}
