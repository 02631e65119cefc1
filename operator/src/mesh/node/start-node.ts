// Starts a mesh node's Envoy, and keeps the captures (nftables redirects of Service ports to that Envoy) in step with
// its listeners.
import { join } from "node:path";
import { defaultHeapBytes, nodeClusterOf, type NodeReport, nodesConfiguration } from "../../core/ir/index.ts";
import { callAdmin, createWatchdog, startEnvoyProcess } from "../../serve/envoy/index.ts";
import { buildBootstrap } from "../../xds/index.ts";
import { type CaptureKeeper, type CaptureKeeperOptions, createCaptureKeeper } from "./capture-keeper.ts";
import type { Capture } from "./captures.ts";
import { drainConnections, stopAccepting } from "./drain-connections.ts";
import type { Enforcement } from "./enforcement.ts";
import { createEnforcer } from "./enforcer.ts";
import { createHandoverFlags } from "./handover-flags.ts";
import { type NodeCredentialOptions, prepareIdentity } from "./identity.ts";
import { createLapses } from "./lapses.ts";
import { watchListeners } from "./listener-watch.ts";
import { createPodProbes, podsOfCaptures } from "./pod-probes.ts";
import { createStaleConnections } from "./stale-connections.ts";

export type NodeOptions = CaptureKeeperOptions &
  NodeCredentialOptions & {
    /** The path of the Envoy binary. */
    readonly envoy: string;
    readonly nodeName: string;
    readonly concurrency: number;
  };

export type RunningNode = {
  /** Why the node cannot handle requests. Undefined if it can. */
  readonly problem: () => string | undefined;
  /** The statistics of this process, and those of Envoy while it runs, in Prometheus' text format. */
  readonly metrics: () => Promise<string>;
  readonly report: () => NodeReport;
  /** Starts to write the node's rules. Until then the old process does, and both Envoys share the connections. */
  readonly takeOver: () => void;
  /** Leaves the rules and new connections to another process, calls `onLeft`, and ends Envoy within `drainMs`. */
  readonly handOver: (drainMs: number, onLeft: () => Promise<unknown>) => Promise<void>;
  /** Stops capturing, lets running requests finish for up to `drainMs`, and ends Envoy. */
  readonly stop: (drainMs: number) => Promise<void>;
};

/**
 * How long a stopping node waits for TCP connections. A pooled one never ends by itself, and without a handover the
 * node's next process starts only after this one has ended.
 */
const maxTcpDrainMs = 5_000;

export async function startNode(options: NodeOptions): Promise<RunningNode> {
  const { point, folder, logger, run } = options;
  const { identity, own: nodeIdentity } = await prepareIdentity(options);
  const staleConnections = createStaleConnections(run, point.port, logger);
  const probes = { ofConsumers: createPodProbes(), ofMtls: createPodProbes() };
  const enforcer = createEnforcer(point, run, logger, probes.ofMtls.update);
  const lapses = createLapses(logger);
  const watchdog = createWatchdog(join(folder, "envoy"));
  let keeper: CaptureKeeper | undefined;
  /** The captures that Envoy's listeners ask for. Undefined while Envoy does not respond. */
  let listenerCaptures: readonly Capture[] | undefined;
  let problem: string | undefined = "Envoy is starting";
  let stopWatching = () => {};
  let isStopping = false;

  function applyCaptures(captures: readonly Capture[] | undefined, enforcement?: Enforcement): void {
    if (enforcement !== undefined) enforcer.set(enforcement);
    problem = captures === undefined ? "Envoy does not respond" : undefined;
    listenerCaptures = captures;
    void (captures === undefined ? reportLapseAndRelease() : keeper?.set(captures));
  }

  function reportLapseAndRelease(): Promise<void> {
    lapses.onRelease(problem ?? "", keeper?.wanted() ?? []);
    return releaseFailOpenCaptures();
  }

  /** Removes the captures that fail open. The others stay, and refuse connections while Envoy is down. */
  async function releaseFailOpenCaptures(): Promise<void> {
    const failClosedCaptures = keeper?.wanted()?.filter(({ isClosed }) => isClosed);
    if (failClosedCaptures !== undefined) await keeper?.set(failClosedCaptures);
  }

  const envoy = startEnvoyProcess({
    binary: options.envoy,
    folder: join(folder, "envoy"),
    bootstrap: (adminSocket) =>
      JSON.stringify(
        buildBootstrap({
          nodeId: options.nodeName,
          nodeCluster: identity ? nodeClusterOf(nodesConfiguration) : nodesConfiguration,
          ads: options.ads,
          ...(identity && { identity }),
          admin: { path: adminSocket },
          capture: point,
          maxHeapBytes: envoyHeapBytes(process.constrainedMemory()),
        }),
      ),
    concurrency: options.concurrency,
    verbose: false,
    logger,
    guard: watchdog,
    stdout: process.stdout.fd,
    onState: (state) => {
      if (isStopping) return;
      problem = state.kind === "ready" ? "reading Envoy's listeners" : state.message;
      listenerCaptures = undefined;
      stopWatching();
      if (state.kind === "ready") stopWatching = watchListeners(envoy.admin, applyCaptures);
      else void reportLapseAndRelease();
    },
  });

  function stopWatchers(): void {
    isStopping = true;
    stopWatching();
    nodeIdentity?.close();
    staleConnections.close();
    for (const each of Object.values(probes)) each.close();
  }

  return {
    problem: () => nodeIdentity?.problem() ?? problem ?? keeper?.problem() ?? lapses.problem(),
    metrics: async () =>
      lapses.metrics() + ((await callAdmin(envoy.admin, "GET", "/stats/prometheus?usedonly", 10_000))?.body ?? ""),
    report: () => {
      const trouble = nodeIdentity?.problem() ?? problem ?? keeper?.problem();
      return {
        ...enforcer.report(),
        isSettled: staleConnections.isSettled(),
        ...(trouble !== undefined && { problem: trouble }),
      };
    },
    takeOver: () => {
      keeper = createCaptureKeeper(
        options,
        lapses,
        (captures) => {
          logger.info({ captures: captures.length }, "capturing connections to Services");
          staleConnections.update(captures);
          probes.ofConsumers.update(podsOfCaptures(captures));
        },
        enforcer,
      );
      if (listenerCaptures !== undefined) void keeper.set(listenerCaptures);
    },
    handOver: async (drainMs, onLeft) => {
      stopWatchers();
      if (listenerCaptures !== undefined) await stopAccepting(envoy.admin, createHandoverFlags(point.port, run));
      await keeper?.leave();
      await onLeft();
      // Wait for idle HTTP connections too, instead of closing them: a client may be sending its next request at that
      // moment.
      await drainConnections(envoy.admin, "all", drainMs);
      await envoy.stop(0);
      watchdog.close();
    },
    stop: async (drainMs) => {
      stopWatchers();
      keeper?.pause();
      await releaseFailOpenCaptures();
      const startedMs = performance.now();
      await drainConnections(envoy.admin, "tcp", Math.min(drainMs, maxTcpDrainMs));
      await envoy.stop(drainMs - (performance.now() - startedMs));
      await keeper?.close();
      watchdog.close();
    },
  };
}

/**
 * The part of the container's memory that is kept for this Node.js process, and for Envoy's memory outside its heap.
 */
const reservedBytes = 160 * 2 ** 20;

/**
 * The heap size at which Envoy sheds load, so that the kernel does not kill the container. A `limitBytes` of 0 means
 * that the container has no limit.
 */
export const envoyHeapBytes = (limitBytes: number): number =>
  limitBytes === 0
    ? defaultHeapBytes
    : Math.floor(Math.min(defaultHeapBytes, Math.max(limitBytes - reservedBytes, limitBytes / 4)));
