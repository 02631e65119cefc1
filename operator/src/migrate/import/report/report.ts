// Builds the report of `gatewright import` from its notes: whether each host is ready, undecided or blocked.
import { compareText } from "../../../core/lib/index.ts";
import { dig, type FileLocation, namespacedName, stringMapOf, type UnreadableDocument } from "../input/objects.ts";
import type { Proof } from "../prove/proof.ts";
import { type Note, verdictsByUrgency } from "./notes.ts";

export type HostState = "ready" | "decide" | "blocked";
/**
 * `differs` is set if no question is open, but a field behaves differently or an answer has left something out. The
 * report does not count such an object as ready.
 */
type ObjectState = { readonly object: string; readonly state: HostState; readonly differs?: true };

export type ReportEntry = Omit<Note, "source" | "hosts" | "path"> &
  Partial<FileLocation> & { readonly object?: string; readonly hosts: readonly string[] };

/** `outdated`: the file is not as an import would leave it. */
export type FileChange = { readonly file: string; readonly change: "written" | "removed" | "edited" | "outdated" };

export type ImportReport = {
  readonly hosts: readonly { readonly host: string; readonly state: HostState }[];
  /** An import from Envoy Gateway has these in place of hosts. */
  readonly objects?: readonly ObjectState[];
  readonly notes: readonly ReportEntry[];
  readonly unreadable: readonly UnreadableDocument[];
  readonly files: readonly FileChange[];
  readonly proof?: Proof;
  readonly nextSteps: readonly string[];
};

export function toReportEntries(notes: readonly Note[]): readonly ReportEntry[] {
  // The notes are grouped by object, because finding a line in another object parses its document again.
  return [...Map.groupBy(notes, ({ source }) => source).values()]
    .flat()
    .map((note): ReportEntry => {
      const { source, hosts = [], path: _, ...rest } = note;
      return {
        ...rest,
        hosts: hosts.toSorted(compareText),
        ...(source && { object: `${source.kind} ${namespacedName(source)}` }),
        ...locateNote(note),
      };
    })
    .toSorted(
      (left, right) =>
        verdictsByUrgency.indexOf(left.verdict) - verdictsByUrgency.indexOf(right.verdict) ||
        compareText(left.object ?? "", right.object ?? "") ||
        compareText(left.topic, right.topic),
    );
}

function locateNote({ source, topic, path }: Note): FileLocation | undefined {
  if (path !== undefined) return source?.locate?.(path);
  if (source?.kind === "ConfigMap") return source.locate?.(["data", topic]);
  const annotation = stringMapOf(dig(source?.value, "metadata", "annotations"))
    .keys()
    .find((name) => name === topic || name.endsWith(`/${topic}`));
  return source?.locate?.(annotation === undefined ? ["spec", topic] : ["metadata", "annotations", annotation]);
}

/**
 * The state of each host for the report. `broken` are the hosts that refuse all requests, or whose proof has failed.
 */
export function hostStates(
  hosts: readonly string[],
  notes: readonly ReportEntry[],
  broken: readonly string[],
): ImportReport["hosts"] {
  const hostsWithVerdict = (state: HostState) => notes.flatMap((note) => (note.verdict === state ? note.hosts : []));
  const blocked = new Set([...hostsWithVerdict("blocked"), ...broken]);
  const undecided = new Set(hostsWithVerdict("decide"));
  return [...new Set([...hosts, ...blocked, ...undecided])]
    .toSorted(compareText)
    .map((host) => ({ host, state: blocked.has(host) ? "blocked" : undecided.has(host) ? "decide" : "ready" }));
}

/** The answers that preserve an object's behaviour in Envoy Gateway. Any other answer changes it. */
const behaviourKeepingAnswers = new Set(["except", "grant", "older", "apply"]);

const differs = ({ verdict, answer }: ReportEntry): boolean =>
  verdict === "differs" || (answer !== undefined && !behaviourKeepingAnswers.has(answer));

/** The state of each object with notes. One that fails closed or behaves differently is never ready. */
export function objectStates(notes: readonly ReportEntry[]): NonNullable<ImportReport["objects"]> {
  const asHosts = notes.map((note) => ({ ...note, hosts: note.object === undefined ? [] : [note.object] }));
  const objects = asHosts.flatMap(({ hosts, verdict }) => (verdict === "not served" ? [] : hosts));
  const closed = asHosts.flatMap(({ hosts, answer }) => (answer === "deny" ? hosts : []));
  const differing = new Set(asHosts.filter(differs).flatMap(({ hosts }) => hosts));
  return hostStates(objects, asHosts, closed).map(({ host, state }) => ({
    object: host,
    state,
    ...(state === "ready" && differing.has(host) && { differs: true }),
  }));
}

export const needsAttention = ({ notes, unreadable, files, proof }: ImportReport): boolean =>
  notes.some(({ verdict }) => verdict === "blocked" || verdict === "decide") ||
  files.some(({ change }) => change === "outdated") ||
  unreadable.length > 0 ||
  (proof !== undefined && proof.mismatches.length + proof.problems.length > 0);
