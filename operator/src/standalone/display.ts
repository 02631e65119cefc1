import { type Logger, more } from "../core/lib/index.ts";
import {
  type DisplayedProblem,
  formatDisplayedProblem,
  type GatewayRow,
  type RouteRow,
  type Row,
} from "../inspect/overview/index.ts";
import type { RowChange } from "./board.ts";

/** Shows the current state: as a table that is redrawn, or as log lines for changes. */
export type Display = {
  readonly show: (changes: readonly RowChange[]) => void;
  /** Replaces the list of problems that were found in reading the files. */
  readonly showFileProblems: (problems: readonly DisplayedProblem[]) => void;
  readonly close: () => void;
};

/** At most this many lines of one type are logged at once; the rest is counted. */
const maxLines = 20;

/** The hint that says where to find the problems that are only counted. */
const seeCheckHint = ": see `gatewright check`";

/** Logs changes, for output that is not a terminal. */
export function createLogDisplay(logger: Logger): Display {
  let fileProblems: ProblemsByKey = new Map();

  function showProblems(before: ProblemsByKey, after: ProblemsByKey): void {
    const added = subtractProblems(after, before);
    const reworded = new Set(added.map(topicOf));
    const solved = subtractProblems(before, after).filter((problem) => !reworded.has(topicOf(problem)));
    logUpToLimit(added.map(formatDisplayedProblem), "problem", (line) => logger.warn({}, line), seeCheckHint);
    logUpToLimit(solved.map(formatDisplayedProblem), "solved problem", (line) => logger.info({}, `solved: ${line}`));
  }

  function logUpToLimit(lines: readonly string[], what: string, log: (line: string) => void, hint = ""): void {
    for (const line of lines.slice(0, maxLines)) log(line);
    if (lines.length > maxLines) log(`… and ${more(lines.length - maxLines, what)}${hint}`);
  }

  return {
    show: (changes) => {
      // Scripts wait for the line with a Gateway's address, so it is never left out.
      for (const line of linesOf(changes.filter(isOfGateway))) logger.info({}, line);
      logUpToLimit(linesOf(changes.filter((change) => !isOfGateway(change))), "change", (line) =>
        logger.info({}, line),
      );
      showProblems(problemsIn(changes, "before"), problemsIn(changes, "after"));
    },
    showFileProblems: (problems) => {
      const now = byProblemKey(problems);
      showProblems(fileProblems, now);
      fileProblems = now;
    },
    close: () => undefined,
  };
}

/**
 * Problems by a key that leaves out the line number, so that a problem which has only moved counts as neither new nor
 * solved.
 */
type ProblemsByKey = ReadonlyMap<string, DisplayedProblem>;

function problemKey(problem: DisplayedProblem): string {
  const file = problem.place?.replace(/(?::\d+)+$/, "");
  return formatDisplayedProblem({ ...problem, ...(file === undefined ? {} : { place: file }) });
}

/**
 * Identifies a problem apart from its message. A problem does not count as solved if another one with the same topic
 * replaces it.
 */
const topicOf = (problem: DisplayedProblem): string =>
  problemKey({ ...problem, message: problem.isWarning ? "warning" : "" });

const byProblemKey = (problems: readonly DisplayedProblem[]): ProblemsByKey =>
  new Map(problems.map((problem) => [problemKey(problem), problem]));

const problemsIn = (changes: readonly RowChange[], side: "before" | "after"): ProblemsByKey =>
  byProblemKey(changes.flatMap((change) => change[side]?.problems ?? []));

const subtractProblems = (problems: ProblemsByKey, others: ProblemsByKey): readonly DisplayedProblem[] =>
  [...problems].flatMap(([identity, problem]) => (others.has(identity) ? [] : [problem]));

const isGateway = (row: Row | undefined): boolean => row?.kind === "gateway" && row.name === row.gateway;

const isOfGateway = ({ before, after }: RowChange): boolean => isGateway(after ?? before);

const linesOf = (changes: readonly RowChange[]): readonly string[] =>
  changes.flatMap((change) => describeChange(change) ?? []);

function describeChange({ before, after }: RowChange): string | undefined {
  if (after === undefined)
    return before === undefined || before.kind === "other" ? undefined : `${rowTitle(before)} was deleted`;
  const now = describeRow(after);
  return before !== undefined && now === describeRow(before) ? undefined : now;
}

const rowTitle = (row: Row): string => (isGateway(row) ? `Gateway ${row.name}` : row.name);

function describeRow(row: Row): string | undefined {
  switch (row.kind) {
    case "gateway":
      return describeGateway(row);
    case "route":
      return describeRoute(row);
    default:
      return undefined;
  }
}

/**
 * Describes a Gateway or ListenerSet for the log. Returns undefined if it does not serve, since its problems are logged
 * instead.
 */
function describeGateway(row: GatewayRow): string | undefined {
  const { isServing, listeners } = row;
  if (!isServing) return undefined;
  const serving = listeners.filter((listener) => listener.isServing);
  const parts = serving.map(({ name: listener, url, hostname, note, filters }) => {
    const host = hostname === "*" ? "" : ` for ${hostname}`;
    const behind = filters === undefined ? "" : ` behind ${filters.join(" and ")}`;
    return `${listener} at ${url}${host}${note === undefined ? "" : ` (${note})`}${behind}`;
  });
  return `${rowTitle(row)} serves ${parts.join(", ")}`;
}

function describeRoute({ name, gateways, hostnames, isAttached }: RouteRow): string {
  const hosts = hostnames.length === 0 ? "" : ` for ${hostnames.join(", ")}`;
  return isAttached ? `${name} is attached to ${gateways.join(", ")}${hosts}` : `${name} is not attached`;
}
