import { stripVTControlCharacters, styleText } from "node:util";
import { more, printable } from "../../core/lib/index.ts";
import {
  type DisplayedProblem,
  formatDisplayedProblem,
  type GatewayRow,
  type RouteRow,
} from "../../inspect/overview/index.ts";

export type TableInput = {
  /** The line above the table. */
  readonly title: string;
  readonly gateways: readonly GatewayRow[];
  readonly routes: readonly RouteRow[];
  /** All problems, including those of the rows. */
  readonly problems: readonly DisplayedProblem[];
  readonly size: { readonly columns: number; readonly rows: number };
  readonly color: boolean;
};

type Style = Parameters<typeof styleText>[0];

/** Renders the table for the size of the terminal. Rows that do not fit are summed up as "… and 3 more routes". */
export function renderTable({ title, gateways, routes, problems, size, color }: TableInput): readonly string[] {
  const paint = (style: Style, text: string) =>
    color ? styleText(style, printable(text), { validateStream: false }) : printable(text);
  const state = (isGood: boolean, text: string) => paint(isGood ? "green" : "yellow", text);

  const hasFilters = gateways.some(({ listeners }) => listeners.some(({ filters }) => filters !== undefined));
  const filterColumn = (text: string) => (hasFilters ? [printable(text)] : []);
  const gatewayLines = gateways.flatMap(({ name, listeners, isServing, state: words }) =>
    listeners.length === 0
      ? [[printable(name), "", "", "", "", ...filterColumn(""), state(isServing, words)]]
      : listeners.map((listener, index) => [
          ...[index === 0 ? name : "", listener.name, listener.url ?? "-", listener.hostname].map(printable),
          String(listener.routes),
          ...filterColumn(listener.filters?.join(", ") ?? "-"),
          state(listener.isServing, listenerState(listener, words)),
        ]),
  );
  const routeLines = routes.map(({ name, gateways: parents, hostnames, isAttached, problems: own }) => [
    ...[name, parents.join(", "), hostnames.length === 0 ? "*" : hostnames.join(", ")].map(printable),
    !isAttached ? state(false, "not attached") : own.length > 0 ? state(false, "in part") : state(true, "attached"),
  ]);
  const problemLines = problems.map(
    (problem) =>
      `${problem.isWarning ? paint("yellow", "!") : paint("red", "✗")} ${printable(formatDisplayedProblem(problem))}`,
  );

  // The lines that are left for rows, after the title and each part's heading and blank lines.
  const room = Math.max(6, size.rows - 9 - (problems.length > 0 ? 2 : 0));
  const forProblems = Math.min(problemLines.length, Math.max(2, Math.floor(room / 3)));
  const forGateways = Math.min(gatewayLines.length, Math.max(2, Math.floor((room - forProblems) / 2)));
  const forRoutes = Math.max(1, room - forProblems - forGateways);

  const head = (names: readonly string[]) => names.map((name) => paint("dim", name));
  const lines = [
    paint("bold", title),
    "",
    ...(gatewayLines.length === 0
      ? [paint("dim", "no Gateways yet")]
      : [
          ...columns([
            head(["GATEWAY", "LISTENER", "ADDRESS", "HOST", "ROUTES", ...filterColumn("FILTERS"), "STATE"]),
            ...gatewayLines.slice(0, forGateways),
          ]),
          ...hidden(gatewayLines.length - forGateways, "listener"),
        ]),
    "",
    ...(routeLines.length === 0
      ? [paint("dim", "no routes yet")]
      : [
          ...columns([head(["ROUTE", "GATEWAY", "HOST NAMES", "STATE"]), ...routeLines.slice(0, forRoutes)]),
          ...hidden(routeLines.length - forRoutes, "route"),
        ]),
    ...(problemLines.length === 0
      ? []
      : [
          "",
          paint("dim", `PROBLEMS (${problems.length})`),
          ...problemLines.slice(0, forProblems),
          ...hidden(problemLines.length - forProblems, "problem", ": see `gatewright check`"),
        ]),
  ];
  return lines.map((line) => cut(line, size.columns));

  function hidden(count: number, what: string, hint = ""): string[] {
    return count > 0 ? [paint("dim", `… and ${more(count, what)}${hint}`)] : [];
  }
}

function listenerState({ isServing, note, url }: GatewayRow["listeners"][number], gatewayState: string): string {
  const words = isServing ? "serving" : gatewayState === "serving" || url === undefined ? "not serving" : gatewayState;
  return note === undefined ? words : `${words}; ${note}`;
}

function columns(rows: readonly (readonly string[])[]): string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => width(row[column] ?? ""))));
  return rows.map((row) =>
    row
      .map((cell, column) =>
        column === row.length - 1 ? cell : cell + " ".repeat((widths[column] ?? 0) - width(cell)),
      )
      .join("  ")
      .trimEnd(),
  );
}

const width = (text: string): number => stripVTControlCharacters(text).length;

/** Truncates a line, because a wrapped line would break the redrawing. */
function cut(line: string, columnCount: number): string {
  if (width(line) <= columnCount) return line;
  return `${stripVTControlCharacters(line).slice(0, Math.max(1, columnCount - 1))}…`;
}
