// Keeps the rows of the status table that `gatewright standalone` shows in the terminal, one for each object.
import { compareText, deepEqual } from "../core/lib/index.ts";
import type { DesiredStatus } from "../gatewayapi/index.ts";
import {
  type DisplayedProblem,
  type GatewayRow,
  type RouteRow,
  type Row,
  type RowContext,
  statusToRow,
} from "../inspect/overview/index.ts";

export type RowChange = { readonly before: Row | undefined; readonly after: Row | undefined };

/** An update computes only the rows of changed objects. */
export type StatusBoard = {
  /** Updates rows by changed statuses. Returns the rows that look different. */
  readonly update: (statuses: Iterable<readonly [string, DesiredStatus | undefined]>) => readonly RowChange[];
  /** Updates the rows of Gateways and ListenerSets, which also show the state of their Envoys. */
  readonly refreshGateways: () => readonly RowChange[];
  /** Sorted by name; each Gateway is followed by its ListenerSets. */
  readonly gateways: () => readonly GatewayRow[];
  /** Routes with problems first, then by name. */
  readonly routes: () => readonly RouteRow[];
  readonly problems: () => readonly DisplayedProblem[];
  /** Keys of statuses with problems. */
  readonly troubled: () => readonly string[];
};

export function createStatusBoard(context: RowContext): StatusBoard {
  const rows = new Map<string, Row>();
  const gatewayStatuses = new Map<string, DesiredStatus>();

  function updateRow(key: string, status: DesiredStatus | undefined): RowChange | undefined {
    const before = rows.get(key);
    const after = status === undefined ? undefined : statusToRow(status, context);
    if (after === undefined) rows.delete(key);
    else rows.set(key, after);
    return deepEqual(before, after) ? undefined : { before, after };
  }

  function update(statuses: Iterable<readonly [string, DesiredStatus | undefined]>): readonly RowChange[] {
    const changes: RowChange[] = [];
    for (const [key, status] of statuses) {
      if (status?.kind === "Gateway" || status?.kind === "ListenerSet") gatewayStatuses.set(key, status);
      else gatewayStatuses.delete(key);
      const change = updateRow(key, status);
      if (change !== undefined) changes.push(change);
    }
    return changes;
  }

  const rowsOfKind = <K extends Row["kind"]>(kind: K): Extract<Row, { kind: K }>[] =>
    [...rows.values()].filter((row): row is Extract<Row, { kind: K }> => row.kind === kind);

  return {
    update,
    refreshGateways: () => update([...gatewayStatuses]),
    gateways: () => rowsOfKind("gateway").toSorted(byGateway),
    routes: () =>
      rowsOfKind("route").toSorted(
        (left, right) => Number(isHealthy(left)) - Number(isHealthy(right)) || byName(left, right),
      ),
    problems: () => [...rows.values()].flatMap(({ problems }) => problems),
    troubled: () => [...rows].flatMap(([key, { problems }]) => (problems.length > 0 ? [key] : [])),
  };
}

const isHealthy = (route: RouteRow): boolean => route.isAttached && route.problems.length === 0;

function byGateway(left: GatewayRow, right: GatewayRow): number {
  if (left.gateway !== right.gateway) return compareText(left.gateway, right.gateway);
  const isListenerSet = ({ gateway, name }: GatewayRow) => Number(name !== gateway);
  return isListenerSet(left) - isListenerSet(right) || byName(left, right);
}

const byName = (left: { readonly name: string }, right: { readonly name: string }): number =>
  compareText(left.name, right.name);

type StatusBoardFeed = {
  /** Adds keys of statuses that may have changed. */
  readonly push: (keys: Iterable<string>) => void;
  /** Resolves when all added statuses are on the board. */
  readonly settled: () => Promise<void>;
};

type BoardFeedOptions = {
  readonly board: StatusBoard;
  readonly statusOf: (key: string) => DesiredStatus | undefined;
  /** Called once for all statuses that were added together. */
  readonly show: (changes: readonly RowChange[]) => void;
  /** How many rows are updated before the event loop runs other work. Default: 400, which takes a few milliseconds. */
  readonly sliceSize?: number;
};

/** Updates the board in slices: at the start there may be ten thousand statuses, and Envoys must not wait. */
export function createBoardFeed({ board, statusOf, show, sliceSize = 400 }: BoardFeedOptions): StatusBoardFeed {
  const pending = new Set<string>();
  let working = Promise.resolve();
  let isWorking = false;

  async function work(): Promise<void> {
    isWorking = true;
    const changes: RowChange[] = [];
    while (pending.size > 0) {
      const slice = pending.values().take(sliceSize).toArray();
      for (const key of slice) pending.delete(key);
      changes.push(...board.update(slice.map((key) => [key, statusOf(key)] as const)));
      if (pending.size > 0) await new Promise((resolve) => setImmediate(resolve));
    }
    isWorking = false;
    show(changes);
  }

  return {
    push: (keys) => {
      for (const key of keys) pending.add(key);
      if (!isWorking) working = work();
    },
    settled: () => working,
  };
}
