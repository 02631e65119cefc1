// Formats the result of `gatewright diff` as text or Markdown. A class is a set of requests that are routed alike.
import { counted } from "../../core/lib/index.ts";
import {
  formatLocation,
  formatOpen,
  formatRequests,
  gapLines,
  joinPrintableLines,
  markdownCode,
  markdownSection,
  textSection,
} from "./markup.ts";
import { type ChangeKind, changeKinds, type Diff, type DiffChange, type ReportedOutcome } from "./results.ts";
import { distinct, formatFirstFew } from "./reported-outcome.ts";

const changeKindTitles: Readonly<Record<ChangeKind, string>> = {
  "lost-guard": "lost guard",
  "other-namespace": "other namespace",
  "cannot-say": "cannot say",
  removed: "no longer served",
  status: "other status",
  backends: "other backends",
  guards: "other guards",
  rewrites: "other rewrites",
  timeouts: "other timeouts",
  filters: "other headers or filters",
  added: "newly served",
};

/** The kinds that the others do not imply. */
const mainKinds = ({ kinds }: DiffChange): readonly ChangeKind[] =>
  kinds.filter(
    (kind) =>
      !(kind === "status" && kinds.some((other) => ["added", "removed", "backends"].includes(other))) &&
      !(kind === "guards" && kinds.includes("lost-guard")),
  );

const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

function guardsText(outcome: ReportedOutcome): string {
  const { access, guards, otherGuards } = outcome;
  const others = otherGuards.length > 0 ? `, with ${otherGuards.join(", ")}` : "";
  if (guards.length > 0) return `guarded by ${guards.join(", ")}${others}`;
  return access === "no-backend" ? "" : `${access === "open" ? formatOpen(outcome) : "maybe open"}${others}`;
}

/** The lines that say what changes and why, each as a label and a text. */
function describeChange({
  before,
  after,
  differences,
  remarks,
  causes,
  kinds,
}: DiffChange): readonly (readonly [string, string])[] {
  const changesDestination =
    differences.length === 0 || differences.some(({ what }) => what === "status" || what === "backends");
  const isAboutGuards = changesDestination || differences.some(({ what }) => what === "guards");
  const describeSide = (
    own: ReportedOutcome | undefined,
    other: ReportedOutcome | undefined,
    name: "before" | "after",
  ) => {
    if (own === undefined || other === undefined) return [];
    const differenceText = (what: string) => differences.find((each) => each.what === what)?.[name];
    const onlyGuardSettingsDiffer =
      name === "after" && differenceText("guards") !== undefined && guardsText(own) === guardsText(other);
    const parts = [
      (changesDestination || kinds.includes("lost-guard")) &&
        (differenceText("backends") ?? differenceText("status") ?? own.answer),
      isAboutGuards &&
        (onlyGuardSettingsDiffer || own.access === "no-backend"
          ? withLabel("guards", differenceText("guards"))
          : guardsText(own)),
      ...["rewrites", "timeouts", "filters", "order", "remainder"].map((what) =>
        changesDestination && differenceText(what) === "none" ? undefined : withLabel(what, differenceText(what)),
      ),
      own.rule !== other.rule && own.rule && other.rule && `by ${own.rule}`,
    ];
    return [[name, parts.filter(Boolean).join("; ")] as const];
  };
  return [
    ...(kinds.includes("added") && !kinds.includes("lost-guard") ? [] : describeSide(before, after, "before")),
    ...describeSide(after, before, "after"),
    ...remarks.map((remark) => ["note", remark] as const),
    ...causes.map((cause) => ["cause", `${cause.isRemoved ? "removed: " : ""}${formatLocation(cause)}`] as const),
  ];
}

const withLabel = (what: string, text: string | undefined): string | undefined => text && `${what}: ${text}`;

type DiffEntry = {
  readonly title: string;
  readonly body: readonly (readonly [label: string, text: string])[];
  readonly classes: readonly { readonly requests: string; readonly curl: string | undefined }[];
};

/** Classes that change in the same way and for the same cause share an entry. */
function groupChanges(changes: readonly DiffChange[]): readonly DiffEntry[] {
  const described = changes.map((change) => ({
    change,
    title: capitalize(
      mainKinds(change)
        .map((kind) => changeKindTitles[kind])
        .join(", "),
    ),
    body: describeChange(change),
  }));
  return [...Map.groupBy(described, ({ title, body }) => JSON.stringify([title, body])).values()].map((group) => {
    const alike = Map.groupBy(
      group.map(({ change }) => change),
      (change) => JSON.stringify([formatRequestClass(change), change.gateway]),
    );
    const classes = [...alike.values()].flatMap(([first, ...others]) => {
      if (first === undefined) return [];
      const listeners = distinct([first, ...others].flatMap(({ listener }) => listener ?? []));
      const at = listeners.length === 0 || listeners.includes("any") ? "" : `, listener ${listeners.join(" and ")}`;
      const requests = formatRequestClass(first, first.gateway && ` at Gateway ${first.gateway}${at}`);
      return { requests, curl: first.curl && `${first.curl}${first.from ? ` # from ${first.from}` : ""}` };
    });
    return { title: group[0]?.title ?? "", body: group[0]?.body ?? [], classes };
  });
}

const formatRequestClass = (change: DiffChange, where = ""): string =>
  formatRequests(change) + where + (change.except.length > 0 ? `, except ${change.except.join("; ")}` : "");

function summaryOf({ changes, counts, gaps, leftOut }: Diff): string {
  const total = changes.filter(({ isMinor }) => !isMinor).length + (leftOut?.count ?? 0);
  if (total === 0) return gaps.length > 0 ? "Cannot say whether requests change." : "No request changes.";
  const alarming = changeKinds
    .slice(0, 3)
    .flatMap((kind) => (counts[kind] ? `${changeKindTitles[kind]}: ${counts[kind]}` : []));
  const classes = counted(total, "class of requests changes", "classes of requests change");
  return `${classes}${alarming.length > 0 ? ` (${alarming.join(", ")})` : ""}.`;
}

function omissionNotes({ changes, leftOut }: Diff, showsAll: boolean): readonly string[] {
  const minor = (showsAll ? 0 : changes.filter(({ isMinor }) => isMinor).length) + (leftOut?.minor ?? 0);
  return [
    ...(leftOut?.count
      ? [
          `Left out: ${counted(leftOut.count, "more class", "more classes")} of ${formatFirstFew(leftOut.hosts)}. --max-classes shows more.`,
        ]
      : []),
    ...(minor > 0
      ? [
          `Left out: ${counted(minor, "minor class", "minor classes")}, such as paths with ";". ${showsAll ? "--max-classes shows more" : "--all shows them"}.`,
        ]
      : []),
  ];
}

const maxDetailedEntries = 5;

/** Further entries with the same title share one entry, in which each has a line with its first cause. */
function visibleEntries({ changes }: Diff, showsAll: boolean): readonly DiffEntry[] {
  const entries = groupChanges(changes.filter(({ isMinor }) => showsAll || !isMinor));
  if (showsAll) return entries;
  const toBriefLine = ({ classes, body }: DiffEntry) => {
    const requests = classes.map((each) => each.requests).join(" and ");
    const cause = body.find(([label]) => label === "cause")?.[1];
    return { requests: cause === undefined ? requests : `${requests}; cause: ${cause}`, curl: undefined };
  };
  return [...Map.groupBy(entries, ({ title }) => title)].flatMap(([title, own]) => {
    const rest = own.slice(maxDetailedEntries);
    if (rest.length < 2) return own;
    const folded = { title: `${title}, in brief (--all shows the details)`, body: [], classes: rest.map(toBriefLine) };
    return [...own.slice(0, maxDetailedEntries), folded];
  });
}

/** `showsAll` includes the minor classes, and the details of all classes. */
export function diffAsText(diff: Diff, showsAll = false): string {
  return joinPrintableLines([
    ...visibleEntries(diff, showsAll).flatMap(({ title, body, classes }) => [
      `${title}:`,
      ...classes.flatMap(({ requests, curl }) => [`  ${requests}`, ...(curl ? [`    ${curl}`] : [])]),
      ...body.map(([label, text]) => `  ${label.padEnd(6)}  ${text}`),
      "",
    ]),
    ...textSection("Cannot say", gapLines(diff.gaps)),
    ...diff.notes.map((note) => `Note: ${note}`),
    ...omissionNotes(diff, showsAll),
    summaryOf(diff),
  ]);
}

export function diffAsMarkdown(diff: Diff, showsAll = false): string {
  const lines = [
    `### ${summaryOf(diff)}`,
    "",
    ...visibleEntries(diff, showsAll).flatMap(({ title, body, classes }) => [
      `#### ${title}`,
      "",
      ...classes.flatMap(({ requests, curl }) => [
        `- ${markdownCode(requests)}`,
        ...(curl ? [`  - ${markdownCode(curl)}`] : []),
      ]),
      ...body.map(([label, text]) => `- **${capitalize(label)}:** ${markdownCode(text)}`),
      "",
    ]),
    ...markdownSection("Cannot say", gapLines(diff.gaps)),
    ...markdownSection("Notes", [...omissionNotes(diff, showsAll), ...diff.notes]),
  ];
  return lines.join("\n");
}
