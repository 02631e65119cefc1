// Resets the open connections on a mesh node that predate a change of their routes: those that bypass Envoy, and those
// in an outdated filter chain. A capture is a Service port that is redirected to Envoy.
import { networkInterfaces } from "node:os";
import { bypassTimeouts, namespaceOfConsumerChain } from "../../core/ir/index.ts";
import { deepEqual, type Logger, messageOf } from "../../core/lib/index.ts";
import type { Capture, CaptureChain } from "./captures.ts";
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
type ChainsByClient = ReadonlyMap<
  string,
  CaptureChain & {
    readonly isFiltered: boolean;
    /**
     * The pod's id. It makes the entries differ when a new pod gets the address, which starts a sweep: that pod may
     * have bypassed Envoy until it was reported.
     */
    readonly id: string;
  }
>;

const chainsByClient = (captures: readonly Capture[]): ChainsByClient =>
  new Map(
    captures.flatMap(({ address, port, others, pods = [], isFiltered }) =>
      [{ address: "", id: "", chain: others }, ...pods].flatMap(({ address: client, id, chain }) =>
        chain ? [[`${address} ${port} ${client}`, { ...chain, isFiltered, id }] as const] : [],
      ),
    ),
  );

const chainFor = (chains: ChainsByClient, { source, destination, port }: TrackedConnection) =>
  chains.get(`${destination} ${port} ${source}`) ?? chains.get(`${destination} ${port} `);

/**
 * The filter chain that `chains`, from the last sweep, give this connection. Undefined if the connection was opened
 * after that sweep: its conntrack mark says that it uses a consumer route, but `chains` give it none. This happens with
 * a new pod. The kernel drops the pod's SYNs until its namespace is known (hold-rules.ts), and a retry can succeed
 * before the next sweep.
 */
function earlierChainFor(chains: ChainsByClient, connection: TrackedConnection): CaptureChain | undefined {
  const path = chainFor(chains, connection);
  return (connection.mark & marks.consumer) !== 0 && namespaceOfConsumerChain(path?.name ?? "") === undefined
    ? undefined
    : path;
}

/**
 * Whether a connection must be reset because its filter chain (`taken`) is not the one that a new connection would get
 * (`due`). When a namespace's consumer routes are deleted, its HTTP connections switch to the Service's own routes
 * without a reset.
 */
const isChainOutdated = (taken: CaptureChain, due: CaptureChain): boolean =>
  taken.isHttp !== due.isHttp ||
  (due.identifiesPods === true && taken.identifiesPods !== true) ||
  (taken.name !== due.name && (!due.isHttp || namespaceOfConsumerChain(due.name) !== undefined));

type ObservedConnection = {
  /** The filter chain that the connection is in. Undefined if it bypasses Envoy. */
  readonly taken: CaptureChain | undefined;
  readonly staleSinceMs?: number;
};

const connectionKey = ({ source, sourcePort, destination, port, replyPort }: TrackedConnection): string =>
  `${source} ${sourcePort} ${destination} ${port} ${replyPort}`;

/** Clients may keep such connections for days. Each is reset when it is idle, so hardly any request is cut off. */
export function createStaleConnections(run: RunProgram, envoyPort: number, logger: Logger): StaleConnections {
  let currentChains: ChainsByClient = new Map();
  /** The chains as of the last sweep. Connections that the sweep has not seen were opened under these. */
  let sweptChains = currentChains;
  /** What the last sweep found out about each connection, by `connectionKey`. */
  let observed = new Map<string, ObservedConnection>();
  let work = Promise.resolve();
  let timer: NodeJS.Timeout | undefined;
  let isClosed = false;
  let isFailing = false;

  /**
   * Finds a connection's filter chain, and whether the connection is stale. Undefined if it does not concern the mesh.
   */
  function classifyConnection(connection: TrackedConnection, chains: ChainsByClient): ObservedConnection | undefined {
    const earlier = observed.get(connectionKey(connection));
    const due = chainFor(chains, connection);
    const taken =
      connection.replyPort === envoyPort
        ? (earlier?.taken ?? earlierChainFor(sweptChains, connection) ?? due)
        : undefined;
    if (due === undefined || (taken !== undefined && !isChainOutdated(taken, due))) return taken && { taken };
    return { taken, staleSinceMs: earlier?.staleSinceMs ?? performance.now() };
  }

  /**
   * Looks at all connections once, and resets the stale ones that are due. Resolves to whether stale connections
   * remain.
   */
  async function sweep(chains: ChainsByClient): Promise<boolean> {
    // Skip clients in the node's own network, because they are never captured.
    const local = new Set(Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address)));
    const connections = (await listConnections(run)).filter(({ source }) => !local.has(source));
    const remaining = new Map<string, ObservedConnection>();
    const due: TrackedConnection[] = [];
    for (const connection of connections) {
      const state = classifyConnection(connection, chains);
      if (state === undefined || isClosed) continue;
      if (chains === currentChains && isReadyForReset(connection, state, chains)) due.push(connection);
      else remaining.set(connectionKey(connection), state);
    }
    await resetConnections(run, due);
    for (const { source, destination, port } of due)
      logger.info({ source, destination, port }, "reset a connection that was opened before its routes changed");
    [observed, sweptChains, isFailing] = [remaining, chains, false];
    return remaining.values().some(({ staleSinceMs }) => staleSinceMs !== undefined);
  }

  function onFailure(error: unknown): true {
    if (!isFailing)
      logger.warn({ err: messageOf(error) }, "open connections cannot be reset, and bypass new routes; trying again");
    isFailing = true;
    return true;
  }

  async function sweepAndRepeat(chains: ChainsByClient): Promise<void> {
    clearTimeout(timer);
    if (!isClosed && (await sweep(chains).catch(onFailure))) timer = setTimeout(enqueue, sweepMs).unref();
  }

  function enqueue(): void {
    const chains = currentChains;
    work = work.then(() => sweepAndRepeat(chains));
  }

  return {
    update: (captures) => {
      const chains = chainsByClient(captures);
      if (deepEqual(chains, currentChains)) return;
      currentChains = chains;
      enqueue();
    },
    isSettled: () =>
      sweptChains === currentChains && observed.values().every(({ staleSinceMs }) => staleSinceMs === undefined),
    close: () => {
      isClosed = true;
      clearTimeout(timer);
    },
  };
}

function isReadyForReset(
  connection: TrackedConnection,
  { taken, staleSinceMs }: ObservedConnection,
  chains: ChainsByClient,
): boolean {
  if (staleSinceMs === undefined) return false;
  // A connection of a former TCPRoute is reset at once, because no rule of the kernel stops it from bypassing the
  // port's filters.
  if (taken?.isHttp === false && chainFor(chains, connection)?.isFiltered === true) return true;
  return (
    connection.idleSeconds * 1000 >= bypassTimeouts.idleMs ||
    performance.now() - staleSinceMs >= bypassTimeouts.patienceMs
  );
}
