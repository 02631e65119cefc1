import type { DisplayedProblem } from "../inspect/overview/index.ts";
import type { StatusBoard } from "./board.ts";
import type { Display } from "./display.ts";
import { renderTable } from "./table.ts";

/** The part of `process.stdout` that is needed. */
export type Terminal = {
  readonly columns: number;
  readonly rows: number;
  readonly write: (text: string) => unknown;
  readonly on: (event: "resize", listener: () => void) => unknown;
  readonly off: (event: "resize", listener: () => void) => unknown;
};

export type TerminalDisplay = Display & {
  /** Writes a line above the table. */
  readonly log: (line: string) => void;
};

export type TerminalDisplayOptions = {
  readonly terminal: Terminal;
  readonly board: () => StatusBoard;
  readonly title: () => string;
  readonly color: boolean;
  /** The minimum time between two redraws. */
  readonly intervalMs?: number;
};

const clearBelow = "\u001B[0J";
const cursorUp = (lines: number) => (lines > 0 ? `\u001B[${lines}A` : "");

/** Draws a table that is updated in place; log lines scroll above it. */
export function createTerminalDisplay({
  terminal,
  board,
  title,
  color,
  intervalMs = 100,
}: TerminalDisplayOptions): TerminalDisplay {
  let drawnLines = 0;
  let timer: NodeJS.Timeout | undefined;
  let fileProblems: readonly DisplayedProblem[] = [];

  function erase(): string {
    const text = `${cursorUp(drawnLines)}\r${clearBelow}`;
    drawnLines = 0;
    return text;
  }

  function table(): string {
    const lines = renderTable({
      title: title(),
      gateways: board().gateways(),
      routes: board().routes(),
      problems: [...fileProblems, ...board().problems()],
      size: { columns: terminal.columns, rows: terminal.rows },
      color,
    });
    drawnLines = lines.length + 1;
    return `\n${lines.join("\n")}\n`;
  }

  function draw(): void {
    clearTimeout(timer);
    timer = undefined;
    const before = erase();
    terminal.write(before + table());
  }

  const schedule = () => {
    timer ??= setTimeout(draw, intervalMs);
  };
  terminal.on("resize", schedule);

  return {
    show: (changes) => {
      if (changes.length > 0) schedule();
    },
    showFileProblems: (problems) => {
      fileProblems = problems;
      schedule();
    },
    log: (line) => {
      const hadTable = drawnLines > 0;
      const before = erase();
      terminal.write(before + line + (hadTable ? table() : ""));
    },
    close: () => {
      terminal.off("resize", schedule);
      if (timer !== undefined) draw();
      // Later output appears below the last table.
      drawnLines = 0;
    },
  };
}
