// Prints the report of `gatewright import` as text, JSON or Markdown.
import { printable } from "../../../core/lib/index.ts";
import type { Proof } from "../prove/proof.ts";
import type { HostState, ImportReport, ReportEntry } from "./report.ts";

export type ReportFormat = "text" | "json" | "markdown";

/** A section of the report: a table if it has `columns`, and otherwise a list. */
type ReportSection = {
  readonly title: string;
  readonly columns?: readonly string[];
  readonly rows: readonly (readonly string[])[];
};

type HostRow = { readonly host: string; readonly state: HostState | "differs" };

export function formatImportReport(report: ImportReport, format: ReportFormat, isVerbose: boolean): string {
  if (format === "json") return `${JSON.stringify(report, undefined, 2)}\n`;
  const notes = report.notes.filter(({ difference }) => isVerbose || difference !== "large-headers");
  const { objects } = report;
  const states =
    objects?.map(({ object, state, differs }): HostRow => ({ host: object, state: differs ? "differs" : state })) ??
    report.hosts;
  const unit = objects ? "object" : "host";
  const known = new Set(states.map(({ host }) => host));
  const unitsOf = ({ object = "", hosts }: ReportEntry) => (objects ? [object] : hosts);
  const rest = notes.filter((note) => !unitsOf(note).some((each) => known.has(each)));
  // An object has a note for each field, and its row already has its name.
  const rowNotes: readonly ReportEntry[] = objects
    ? notes.flatMap(({ object = "", ...note }) =>
        isVerbose || note.verdict !== "same" || note.isWaiver ? { ...note, hosts: [object] } : [],
      )
    : notes;
  const shared = [
    ...Map.groupBy(rowNotes, ({ topic, verdict, message }) => `${topic} ${verdict} ${message}`).values(),
  ].filter((same) => new Set(same.flatMap(({ hosts }) => hosts.filter((host) => known.has(host)))).size >= minSharing);
  const numbers = new Map(shared.flatMap((same, index) => same.map((note) => [note, index + 1])));
  const sections: readonly ReportSection[] = [
    ...[
      stateSection(unit, states, rowNotes, numbers),
      listSection(`Notes of several ${unit}s`, shared.map(describeShared)),
      listSection(
        "Not read",
        report.unreadable.map(({ file, line, message }) => `${file}:${line}: ${message}`),
      ),
      listSection("Not imported", rest.filter(({ verdict }) => verdict === "not served").map(describeEntry)),
      listSection(
        objects ? "All Gateways" : "All hosts",
        rest.filter(({ verdict }) => verdict !== "not served").map(describeEntry),
      ),
      listSection("Open decisions", [...new Set(notes.flatMap(openQuestion))]),
      fileSection(report),
    ].filter(({ rows }) => rows.length > 0),
    ...(report.proof ? proofSections(report.proof) : []),
    ...(report.nextSteps.length > 0 ? [listSection("Next steps", report.nextSteps)] : []),
  ];
  return sections.map(format === "text" ? asText : asMarkdown).join("\n");
}

const listSection = (title: string, items: readonly string[]): ReportSection => ({
  title,
  rows: items.map((item) => [item]),
});

const locationOf = ({ object, file, line }: ReportEntry): string =>
  [object, file && `${file}:${line}`].filter(Boolean).join(", ");

const describe = ({ topic, verdict, message }: ReportEntry, location: string): string =>
  `${topic}: ${verdict === "decide" ? "to decide" : verdict}, ${message}${location && ` (${location})`}`;

const describeEntry = (entry: ReportEntry): string => describe(entry, locationOf(entry));

/** A note that this many rows have stands once, below the table. */
const minSharing = 3;

function describeShared(same: readonly ReportEntry[], index: number): string {
  const locations = [...new Set(same.map(locationOf))].filter(Boolean).join("; ");
  return same[0] ? `[${index + 1}] ${describe(same[0], locations)}` : "";
}

const openQuestion = ({ verdict, question }: ReportEntry): readonly string[] =>
  question === undefined || verdict === "decided"
    ? []
    : [`${question.id}: ${Object.keys(question.choices).join(" | ")}`];

function stateSection(
  unit: string,
  hosts: readonly HostRow[],
  notes: readonly ReportEntry[],
  numbers: ReadonlyMap<ReportEntry, number>,
): ReportSection {
  const count = (wanted: HostRow["state"]) => hosts.filter(({ state }) => state === wanted).length;
  const [ready, differing, open, blocked] = [count("ready"), count("differs"), count("decide"), count("blocked")];
  const byHost = Map.groupBy(
    notes.flatMap((note) => note.hosts.map((host) => ({ host, note }))),
    ({ host }) => host,
  );
  // The topics that concern only one path or one name of an Ingress.
  const partialTopics = ["rules", "server-alias", "from-to-www-redirect"];
  const unimportedCount = new Set(
    notes.flatMap(({ verdict, topic, object }) =>
      unit === "host" && verdict === "not served" && !partialTopics.includes(topic) ? [object] : [],
    ),
  ).size;
  const rest =
    unimportedCount === 0
      ? ""
      : `; ${unimportedCount} ${unimportedCount === 1 ? "Ingress is" : "Ingresses are"} not imported`;
  return {
    title:
      [
        `${ready} of ${hosts.length} ${unit}${hosts.length === 1 ? " is" : "s are"} ready`,
        ...(differing > 0 ? [`${differing} ${differing === 1 ? "differs" : "differ"}`] : []),
        ...(open > 0 ? [`${open} ${open === 1 ? "needs" : "need"} a decision`] : []),
        ...(blocked > 0 ? [`${blocked} ${blocked === 1 ? "is" : "are"} blocked`] : []),
      ].join(", ") + rest,
    columns: [unit, "state", "notes"],
    rows: hosts.flatMap(({ host, state }) => {
      const all = byHost.get(host)?.map(({ note }) => note) ?? [];
      const seen = [...new Set(all.flatMap((note) => numbers.get(note) ?? []))].toSorted((a, b) => a - b);
      const [first = "", ...others] = [
        ...all.filter((note) => !numbers.has(note)).map(describeEntry),
        ...(seen.length > 0 ? [`see ${seen.map((number) => `[${number}]`).join(" ")}`] : []),
      ];
      return [[host, state, first], ...others.map((text) => ["", "", text])];
    }),
  };
}

function fileSection({ files }: ImportReport): ReportSection {
  const words = {
    edited: "kept, because it was edited; delete it to import it again",
    outdated: "out of date",
    removed: "removed; delete its objects from the cluster too",
  };
  const written = files.filter(({ change }) => change === "written").length;
  return listSection("Files", [
    ...(written > 0 ? [`${written} written`] : []),
    ...files.flatMap(({ file, change }) => (change === "written" ? [] : `${file}: ${words[change]}`)),
  ]);
}

const maxExamples = 3;

function proofSections({
  requests,
  same,
  named,
  mismatches,
  problems,
  skippedLines,
  sideBySide,
}: Proof): readonly ReportSection[] {
  const failures = [...Map.groupBy(mismatches, ({ rule }) => rule)].map(([rule, all]) =>
    listSection(
      `${rule}: ${all.length} ${all.length === 1 ? "mismatch" : "mismatches"}`,
      all
        .slice(0, maxExamples)
        .flatMap(({ request, expected, got }) => [request, `  expected ${expected}`, `  got      ${got}`]),
    ),
  );
  return [
    listSection(
      `Proof: ${requests} requests, ${same} the same, ${requests - same - mismatches.length} with a reported difference, ${mismatches.length} wrong`,
      [
        ...problems.map((problem) => `error: ${problem}`),
        ...named.map(
          ({ difference, count, example }) =>
            `${difference} (${count}): ${example.request}: nginx ${example.expected}; here ${example.got}`,
        ),
        ...Object.entries(skippedLines).map(([why, count]) => `log lines skipped, ${why}: ${count}`),
      ],
    ),
    ...failures,
    ...(sideBySide.length > 0
      ? [
          {
            title: "Old and new",
            columns: ["old", "new", "request"],
            rows: sideBySide.map((row) => [row.old, row.new, row.request]),
          },
        ]
      : []),
  ];
}

function asText({ title, columns, rows }: ReportSection): string {
  const widths = (columns ?? [])
    .slice(0, -1)
    .map((_, at) => rows.reduce((most, row) => Math.max(most, row[at]?.length ?? 0), 0));
  const lines = rows.map(
    (row) => (columns ? "" : "  ") + row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join("  "),
  );
  return [title, ...lines].map((line) => `${printable(line).trimEnd()}\n`).join("");
}

const escapeMarkdown = (text: string): string => printable(text).replaceAll(/[\\`*_[\]<>|$&~]/g, "\\$&");

function asMarkdown({ title, columns, rows }: ReportSection): string {
  const lines = columns
    ? [columns, columns.map(() => "---"), ...rows].map((row) => `| ${row.map(escapeMarkdown).join(" | ")} |`)
    : rows.map(([item = ""]) => escapeMarkdown(item).replace(/^ */, "$&- "));
  return `## ${escapeMarkdown(title)}\n\n${lines.join("\n")}\n`;
}
