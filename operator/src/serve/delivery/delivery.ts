// Wires up the delivery of Wasm and dynamic modules to Envoys: their download, trials (test loads in a separate Envoy),
// assignments (which Envoys get which file), and relays (which rewrite xDS responses for one Envoy).
import type { AdsServerOptions, Relay, RelayClient } from "../ads/index.ts";
import { configurationTraits } from "../../core/ir/index.ts";
import { deepEqual, fieldsOf, systemClock, textOf } from "../../core/lib/index.ts";
import {
  createModuleStore,
  type DatabaseStore,
  type ModuleState,
  type ModuleStore,
  type ModuleStoreOptions,
  type RunningModuleStore,
} from "../../modules/index.ts";
import type { MetricDefinition } from "../../core/telemetry/index.ts";
import { createConversionCounters, type EnvoyDatabases } from "../relay/index.ts";
import { assignmentsMethod } from "./agent-protocol.ts";
import { type DeliveryParts, serveAgentStream } from "./agent-service.ts";
import { withDatabaseDelivery } from "./databases/serving.ts";
import { lifecycleMetrics, moduleMetrics } from "./metrics.ts";
import { findMirroredFile } from "./mirror.ts";
import { createModuleOrderPolicy } from "./module-order.ts";
import { Assignments } from "./assignments.ts";
import { type EnvoyReport, EnvoyReports } from "./envoy-reports.ts";
import { openModuleRelay } from "./envoy-service.ts";
import type { TrialsOptions } from "./trials-options.ts";
import { Trials } from "./trials.ts";

export type DeliveryOptions = ModuleStoreOptions &
  TrialsOptions & {
    /** Decides whose modules a client may get. It must be the same function as the xDS server's. */
    readonly authorize?: DeliveryParts["authorize"];
    /** Whether a client may copy the whole cache. Default: none may. */
    readonly isReplica?: DeliveryParts["isReplica"];
    /**
     * Set if Envoys can read this process's cache, so that they load modules straight from there. That is safer than a
     * download, which would crash an Envoy whose `TMPDIR` was deleted.
     */
    readonly sharesDisk?: boolean;
  };

export type Delivery = ModuleStore & {
  /** Options for the xDS server. */
  readonly serving: Required<Pick<AdsServerOptions, "findFile" | "methods" | "openRelay" | "openPolicy">>;
  readonly metrics: readonly MetricDefinition[];
  readonly databases?: DatabaseStore;
  /** Resolves when every module is verified or has failed. A download that takes over ten seconds counts as failed. */
  readonly fetched: () => Promise<void>;
  /** Like `fetched`, but also waits for trials. */
  readonly settled: () => Promise<void>;
  readonly trials: Pick<Trials, "crashed" | "records" | "restore" | "withdrawals" | "adopt" | "heldBack">;
  /** The Envoys with modules that are connected to this replica. */
  readonly reports: () => readonly EnvoyReport[];
  /** Calls `listener` when `reports`, `records` or `trials` may have changed. */
  readonly onReports: (listener: () => void) => void;
  readonly adopt: EnvoyReports["adopt"];
  readonly records: Assignments["records"];
  readonly restore: Assignments["restore"];
};

export const createDelivery = (options: DeliveryOptions): Delivery =>
  withDatabaseDelivery(
    (databasesOf) => createDeliveryForStore(createModuleStore(options), options, databasesOf),
    options,
  );

export function createDeliveryForStore(
  store: RunningModuleStore,
  options: DeliveryOptions,
  databasesOf?: (proxy: string) => EnvoyDatabases,
): Delivery {
  const { clock = systemClock, authorize = ({ nodeCluster }) => ({ kind: "proxy", key: nodeCluster }) } = options;
  const { isReplica = () => false } = options;
  const envoyReports = new EnvoyReports(clock, (proxies) => {
    if (proxies.some((proxy) => assignments.proxies.has(proxy))) update();
  });
  const assignments: Assignments = new Assignments(store, envoyReports, (delayMs, action) =>
    clock.after(delayMs, () => {
      action();
      update();
    }),
  );
  const trials = new Trials(options, assignments, store.fileOf, update);
  const watchers = new Set<() => void>();
  const parts: DeliveryParts = { store, assignments, envoys: envoyReports, authorize, watchers, isReplica };
  const conversions = createConversionCounters();
  const listeners = new Set<(keys: readonly string[]) => void>();
  let lastNotifiedStates: ReadonlyMap<string, ModuleState | undefined> = new Map();
  let hasEverHadModules = false;
  let isClosed = false;

  function update(): void {
    if (isClosed) return;
    assignments.sync();
    trials.sync();
    // Listeners may publish or end streams, which must not happen while a stream or a round is working.
    queueMicrotask(notifyListeners);
  }

  function notifyListeners(): void {
    const before = lastNotifiedStates;
    lastNotifiedStates = new Map(trials.keys().map((key) => [key, trials.state(key)]));
    const changed = trials.keys().filter((key) => !deepEqual(before.get(key), lastNotifiedStates.get(key)));
    if (changed.length > 0) for (const listener of listeners) listener(changed);
    for (const watcher of watchers) watcher();
  }

  function openRelay(client: RelayClient): Relay {
    const { proxy, node } = client;
    // If our process that runs this Envoy has restarted it after a crash, `lastCrash` in the metadata says so. We
    // ignore that from a Gateway's pod, whose owner could forge it.
    const { atMs, message, mayBeHang } = fieldsOf(node.metadata?.["lastCrash"]);
    if (atMs !== undefined && (options.cluster === undefined || configurationTraits(proxy).isInstalled))
      trials.crashed({
        proxy,
        atMs: Number(atMs),
        message: textOf(message).slice(0, 512),
        mayBeHang: mayBeHang === true,
      });
    return openModuleRelay(client, parts, {
      clock,
      conversions,
      databases: databasesOf?.(proxy),
      downloadFolder: options.sharesDisk ? undefined : textOf(node.metadata?.["TMPDIR"]) || "/tmp",
      isUsed: () => hasEverHadModules,
      onClose: trials.attribution.connected(proxy, node.id),
    });
  }

  function waitUntilFetched(isWaiting = () => false): Promise<void> {
    return new Promise((resolve) => {
      const check = (): void => {
        if (isWaiting() || assignments.keys().some((key) => assignments.state(key)?.kind === "pending")) return;
        watchers.delete(check);
        resolve();
      };
      watchers.add(check);
      check();
    });
  }

  store.onChange(update);
  return {
    want: (modules) => {
      hasEverHadModules ||= modules.size > 0;
      trials.want(modules);
    },
    state: (key) => trials.state(key),
    onChange: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    close: () => {
      isClosed = true;
      trials.close();
      return store.close();
    },
    serving: {
      openRelay,
      openPolicy: createModuleOrderPolicy,
      findFile: (path, peer) => findMirroredFile(path, peer, parts),
      methods: { [assignmentsMethod]: (call) => serveAgentStream(call, parts) },
    },
    metrics: [...moduleMetrics(store, conversions), ...lifecycleMetrics(() => trials.lives())],
    fetched: waitUntilFetched,
    settled: () => waitUntilFetched(() => trials.isTrying),
    trials,
    records: () => assignments.records(),
    restore: (records) => {
      assignments.restore(records);
      update();
    },
    reports: () => [...assignments.proxies.keys()].flatMap((proxy) => envoyReports.own(proxy)),
    onReports: (listener) => void watchers.add(listener),
    adopt: (replica, reports) => envoyReports.adopt(replica, reports),
  };
}
