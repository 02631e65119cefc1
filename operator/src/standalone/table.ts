import { stripVTControlCharacters, styleText } from "node:util";
import { more, printable } from "../core/lib/index.ts";
import {
  type DisplayedProblem,
  formatDisplayedProblem,
  type GatewayRow,
  type RouteRow,
} from "../inspect/overview/index.ts";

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
  const paintState = (isGood: boolean, text: string) => paint(isGood ? "green" : "yellow", text);

  const hasFilters = gateways.some(({ listeners }) => listeners.some(({ filters }) => filters !== undefined));
  const filterColumn = (text: string) => (hasFilters ? [printable(text)] : []);
  const gatewayLines = gateways.flatMap(({ name, listeners, isServing, state: stateText }) =>
    listeners.length === 0
      ? [[printable(name), "", "", "", "", ...filterColumn(""), paintState(isServing, stateText)]]
      : listeners.map((listener, index) => [
          ...[index === 0 ? name : "", listener.name, listener.url ?? "-", listener.hostname].map(printable),
          String(listener.routes),
          ...filterColumn(listener.filters?.join(", ") ?? "-"),
          paintState(listener.isServing, listenerState(listener, stateText)),
        ]),
  );
  const routeLines = routes.map(({ name, gateways: parents, hostnames, isAttached, problems: routeProblems }) => [
    ...[name, parents.join(", "), hostnames.length === 0 ? "*" : hostnames.join(", ")].map(printable),
    !isAttached
      ? paintState(false, "not attached")
      : routeProblems.length > 0
        ? paintState(false, "in part")
        : paintState(true, "attached"),
  ]);
  const problemLines = problems.map(
    (problem) =>
      `${problem.isWarning ? paint("yellow", "!") : paint("red", "✗")} ${printable(formatDisplayedProblem(problem))}`,
  );

  // The lines that are left for rows, after the title and each part's heading and blank lines.
  const room = Math.max(6, size.rows - 9 - (problems.length > 0 ? 2 : 0));
  const problemRows = Math.min(problemLines.length, Math.max(2, Math.floor(room / 3)));
  const gatewayRows = Math.min(gatewayLines.length, Math.max(2, Math.floor((room - problemRows) / 2)));
  const routeRows = Math.max(1, room - problemRows - gatewayRows);

  const head = (names: readonly string[]) => names.map((name) => paint("dim", name));
  const lines = [
    paint("bold", title),
    "",
    ...(gatewayLines.length === 0
      ? [paint("dim", "no Gateways yet")]
      : [
          ...alignColumns([
            head(["GATEWAY", "LISTENER", "ADDRESS", "HOST", "ROUTES", ...filterColumn("FILTERS"), "STATE"]),
            ...gatewayLines.slice(0, gatewayRows),
          ]),
          ...overflowLine(gatewayLines.length - gatewayRows, "listener"),
        ]),
    "",
    ...(routeLines.length === 0
      ? [paint("dim", "no routes yet")]
      : [
          ...alignColumns([head(["ROUTE", "GATEWAY", "HOST NAMES", "STATE"]), ...routeLines.slice(0, routeRows)]),
          ...overflowLine(routeLines.length - routeRows, "route"),
        ]),
    ...(problemLines.length === 0
      ? []
      : [
          "",
          paint("dim", `PROBLEMS (${problems.length})`),
          ...problemLines.slice(0, problemRows),
          ...overflowLine(problemLines.length - problemRows, "problem", ": see `gatewright check`"),
        ]),
  ];
  return lines.map((line) => truncateLine(line, size.columns));

  function overflowLine(count: number, what: string, hint = ""): string[] {
    return count > 0 ? [paint("dim", `… and ${more(count, what)}${hint}`)] : [];
  }
}

function listenerState({ isServing, note, url }: GatewayRow["listeners"][number], gatewayState: string): string {
  const stateText = isServing
    ? "serving"
    : gatewayState === "serving" || url === undefined
      ? "not serving"
      : gatewayState;
  return note === undefined ? stateText : `${stateText}; ${note}`;
}

function alignColumns(rows: readonly (readonly string[])[]): string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => visibleWidth(row[column] ?? ""))));
  return rows.map((row) =>
    row
      .map((cell, column) =>
        column === row.length - 1 ? cell : cell + " ".repeat((widths[column] ?? 0) - visibleWidth(cell)),
      )
      .join("  ")
      .trimEnd(),
  );
}

const visibleWidth = (text: string): number => stripVTControlCharacters(text).length;

/** Truncates a line, because a wrapped line would break the redrawing. */
function truncateLine(line: string, columnCount: number): string {
  if (visibleWidth(line) <= columnCount) return line;
  return `${stripVTControlCharacters(line).slice(0, Math.max(1, columnCount - 1))}…`;
}
