import { networkInterfaces } from "node:os";
import { bypassing, consumerOf } from "../../core/ir/index.ts";
import { deepEqual, type Logger, messageOf } from "../../core/lib/index.ts";
import type { Capture, Chain } from "./captures.ts";
import { listConnections, type TrackedConnection } from "./conntrack.ts";
import { resetConnections } from "./reset-connections.ts";
import { marks } from "./ruleset.ts";
import type { RunProgram } from "./run-program.ts";

export type StaleConnections = {
  /** Takes the captures that the kernel has now. */
  readonly update: (captures: readonly Capture[]) => void;
  /** Whether all connections that are older than the current captures have been ended. */
  readonly isSettled: () => boolean;
  readonly close: () => void;
};

const sweepMs = 1_000;

/**
 * The filter chain that a new connection would take, by `address port client`. `client` is the address of a pod with
 * consumer routes, or empty in the entry for all other pods.
 */
type Paths = ReadonlyMap<
  string,
  Chain & {
    readonly isFiltered: boolean;
    /**
     * The pod's id. It makes the paths differ when a new pod gets the address, which starts a sweep: that pod may have
     * bypassed Envoy until it was reported.
     */
    readonly id: string;
  }
>;

const pathsOf = (captures: readonly Capture[]): Paths =>
  new Map(
    captures.flatMap(({ address, port, others, pods = [], isFiltered }) =>
      [{ address: "", id: "", chain: others }, ...pods].flatMap(({ address: client, id, chain }) =>
        chain ? [[`${address} ${port} ${client}`, { ...chain, isFiltered, id }] as const] : [],
      ),
    ),
  );

const pathOf = (paths: Paths, { source, destination, port }: TrackedConnection) =>
  paths.get(`${destination} ${port} ${source}`) ?? paths.get(`${destination} ${port} `);

/**
 * The filter chain that `paths`, from the last sweep, give this connection. Undefined if the connection was opened
 * after that sweep: its conntrack mark says that it uses a consumer route, but `paths` give it none. This happens with
 * a new pod. The kernel drops the pod's SYNs until its namespace is known (hold-rules.ts), and a retry can succeed
 * before the next sweep.
 */
function earlierPathOf(paths: Paths, connection: TrackedConnection): Chain | undefined {
  const path = pathOf(paths, connection);
  return (connection.mark & marks.consumer) !== 0 && consumerOf(path?.name ?? "") === undefined ? undefined : path;
}

/**
 * Whether a connection must be reset because its filter chain (`taken`) is not the one that a new connection would get
 * (`due`). When a namespace's consumer routes are deleted, its HTTP connections switch to the Service's own routes
 * without a reset.
 */
const isOutdated = (taken: Chain, due: Chain): boolean =>
  taken.isHttp !== due.isHttp ||
  (due.identifiesPods === true && taken.identifiesPods !== true) ||
  (taken.name !== due.name && (!due.isHttp || consumerOf(due.name) !== undefined));

type Observed = {
  /** The filter chain that the connection is in. Undefined if it bypasses Envoy. */
  readonly taken: Chain | undefined;
  readonly staleSinceMs?: number;
};

const connectionKey = ({ source, sourcePort, destination, port, replyPort }: TrackedConnection): string =>
  `${source} ${sourcePort} ${destination} ${port} ${replyPort}`;

/**
 * Resets connections that were opened before their routes changed, since clients may keep them for days: those that
 * bypass Envoy, and those in a filter chain that is no longer theirs. It waits for a connection to be idle, so that
 * hardly any request is cut off.
 */
export function createStaleConnections(run: RunProgram, envoyPort: number, logger: Logger): StaleConnections {
  let current: Paths = new Map();
  /** The paths as of the last sweep. Connections that the sweep has not seen were opened under these paths. */
  let swept = current;
  /** What the last sweep found out about each connection, by `connectionKey`. */
  let observed = new Map<string, Observed>();
  let work = Promise.resolve();
  let timer: NodeJS.Timeout | undefined;
  let isClosed = false;
  let isFailing = false;

  /**
   * Finds a connection's filter chain, and whether the connection is stale. Undefined if it does not concern the mesh.
   */
  function observe(connection: TrackedConnection, paths: Paths): Observed | undefined {
    const earlier = observed.get(connectionKey(connection));
    const due = pathOf(paths, connection);
    const taken =
      connection.replyPort === envoyPort ? (earlier?.taken ?? earlierPathOf(swept, connection) ?? due) : undefined;
    if (due === undefined || (taken !== undefined && !isOutdated(taken, due))) return taken && { taken };
    return { taken, staleSinceMs: earlier?.staleSinceMs ?? performance.now() };
  }

  /**
   * Looks at all connections once, and resets the stale ones that are due. Resolves to whether stale connections
   * remain.
   */
  async function sweep(paths: Paths): Promise<boolean> {
    // Skip clients in the node's own network, because they are never captured.
    const local = new Set(Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address)));
    const connections = (await listConnections(run)).filter(({ source }) => !local.has(source));
    const remaining = new Map<string, Observed>();
    const due: TrackedConnection[] = [];
    for (const connection of connections) {
      const state = observe(connection, paths);
      if (state === undefined || isClosed) continue;
      if (paths === current && isDue(connection, state, paths)) due.push(connection);
      else remaining.set(connectionKey(connection), state);
    }
    await resetConnections(run, due);
    for (const { source, destination, port } of due)
      logger.info({ source, destination, port }, "reset a connection that was opened before its routes changed");
    [observed, swept, isFailing] = [remaining, paths, false];
    return remaining.values().some(({ staleSinceMs }) => staleSinceMs !== undefined);
  }

  function onFailure(error: unknown): true {
    if (!isFailing)
      logger.warn({ err: messageOf(error) }, "open connections cannot be reset, and bypass new routes; trying again");
    isFailing = true;
    return true;
  }

  async function sweepAndRepeat(paths: Paths): Promise<void> {
    clearTimeout(timer);
    if (!isClosed && (await sweep(paths).catch(onFailure))) timer = setTimeout(enqueue, sweepMs).unref();
  }

  function enqueue(): void {
    const paths = current;
    work = work.then(() => sweepAndRepeat(paths));
  }

  return {
    update: (captures) => {
      const paths = pathsOf(captures);
      if (deepEqual(paths, current)) return;
      current = paths;
      enqueue();
    },
    isSettled: () => swept === current && observed.values().every(({ staleSinceMs }) => staleSinceMs === undefined),
    close: () => {
      isClosed = true;
      clearTimeout(timer);
    },
  };
}

function isDue(connection: TrackedConnection, { taken, staleSinceMs }: Observed, paths: Paths): boolean {
  if (staleSinceMs === undefined) return false;
  // A connection of a former TCPRoute is reset at once, because no rule of the kernel stops it from bypassing the
  // port's filters.
  if (taken?.isHttp === false && pathOf(paths, connection)?.isFiltered === true) return true;
  return connection.idleSeconds * 1000 >= bypassing.idleMs || performance.now() - staleSinceMs >= bypassing.patienceMs;
}
