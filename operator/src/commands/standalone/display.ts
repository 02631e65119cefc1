import { type Logger, more } from "../../core/lib/index.ts";
import { formatProblem, type GatewayRow, type Problem, type RouteRow, type Row } from "../../inspect/overview/index.ts";
import type { RowChange } from "./board.ts";

/** Shows the current state: as a table that is redrawn, or as log lines for changes. */
export type Display = {
  readonly show: (changes: readonly RowChange[]) => void;
  /** Replaces the list of problems that were found in reading the files. */
  readonly showFileProblems: (problems: readonly Problem[]) => void;
  readonly close: () => void;
};

/** At most this many lines of one type are logged at once; the rest is counted. */
const maxLines = 20;

/** The hint that says where to find the problems that are only counted. */
const tellsAll = ": see `gatewright check`";

/** Logs changes, for output that is not a terminal. */
export function createLogDisplay(logger: Logger): Display {
  let fileProblems: Problems = new Map();

  function showProblems(before: Problems, after: Problems): void {
    const added = onlyIn(after, before);
    const reworded = new Set(added.map(topicOf));
    const solved = onlyIn(before, after).filter((problem) => !reworded.has(topicOf(problem)));
    limited(added.map(formatProblem), "problem", (line) => logger.warn({}, line), tellsAll);
    limited(solved.map(formatProblem), "solved problem", (line) => logger.info({}, `solved: ${line}`));
  }

  function limited(lines: readonly string[], what: string, say: (line: string) => void, hint = ""): void {
    for (const line of lines.slice(0, maxLines)) say(line);
    if (lines.length > maxLines) say(`… and ${more(lines.length - maxLines, what)}${hint}`);
  }

  return {
    show: (changes) => {
      // Scripts wait for the line with a Gateway's address, so it is never left out.
      for (const line of linesOf(changes.filter(isOfGateway))) logger.info({}, line);
      limited(linesOf(changes.filter((change) => !isOfGateway(change))), "change", (line) => logger.info({}, line));
      showProblems(problemsIn(changes, "before"), problemsIn(changes, "after"));
    },
    showFileProblems: (problems) => {
      const now = byIdentity(problems);
      showProblems(fileProblems, now);
      fileProblems = now;
    },
    close: () => undefined,
  };
}

/**
 * Problems by an identity that leaves out the line number, so that a problem which has only moved counts as neither new
 * nor solved.
 */
type Problems = ReadonlyMap<string, Problem>;

function identityOf(problem: Problem): string {
  const file = problem.place?.replace(/(?::\d+)+$/, "");
  return formatProblem({ ...problem, ...(file === undefined ? {} : { place: file }) });
}

/**
 * Identifies a problem apart from its message. A problem does not count as solved if another one with the same topic
 * replaces it.
 */
const topicOf = (problem: Problem): string => identityOf({ ...problem, message: problem.isWarning ? "warning" : "" });

const byIdentity = (problems: readonly Problem[]): Problems =>
  new Map(problems.map((problem) => [identityOf(problem), problem]));

const problemsIn = (changes: readonly RowChange[], side: "before" | "after"): Problems =>
  byIdentity(changes.flatMap((change) => change[side]?.problems ?? []));

const onlyIn = (problems: Problems, others: Problems): readonly Problem[] =>
  [...problems].flatMap(([identity, problem]) => (others.has(identity) ? [] : [problem]));

const isGateway = (row: Row | undefined): boolean => row?.kind === "gateway" && row.name === row.gateway;

const isOfGateway = ({ before, after }: RowChange): boolean => isGateway(after ?? before);

const linesOf = (changes: readonly RowChange[]): readonly string[] =>
  changes.flatMap((change) => describeChange(change) ?? []);

function describeChange({ before, after }: RowChange): string | undefined {
  if (after === undefined)
    return before === undefined || before.kind === "other" ? undefined : `${nameOf(before)} was deleted`;
  const now = describe(after);
  return before !== undefined && now === describe(before) ? undefined : now;
}

const nameOf = (row: Row): string => (isGateway(row) ? `Gateway ${row.name}` : row.name);

function describe(row: Row): string | undefined {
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
  return `${nameOf(row)} serves ${parts.join(", ")}`;
}

function describeRoute({ name, gateways, hostnames, isAttached }: RouteRow): string {
  const hosts = hostnames.length === 0 ? "" : ` for ${hostnames.join(", ")}`;
  return isAttached ? `${name} is attached to ${gateways.join(", ")}${hosts}` : `${name} is not attached`;
}
