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
import {
  createConversionCounters,
  type EnvoyDatabases,
  mayHavePlaceholders,
  type ModuleSupply,
  openEnvoyRelay,
  type Assignment,
  readyFile,
  resolveModule,
  usableOf,
} from "../relay/index.ts";
import { agentFeature, assignmentsMethod } from "./agent-protocol.ts";
import { type DeliveryParts, serveAgent } from "./agent-service.ts";
import { servingDatabases } from "./databases/serving.ts";
import { lifeMetrics, moduleMetrics } from "./metrics.ts";
import { findMirrored } from "./mirror.ts";
import { createModuleOrder } from "./module-order.ts";
import { buildKey, Assignments, assignmentsFor } from "./assignments.ts";
import { envoyVersionOf, ConnectedEnvoys, type EnvoyReport } from "./connected-envoys.ts";
import { Trials, type TrialsOptions } from "./trials.ts";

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

/** Gets modules from their sources to Envoys. */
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
  readonly adopt: ConnectedEnvoys["adopt"];
  readonly records: Assignments["records"];
  readonly restore: Assignments["restore"];
};

const noAssignments: ReadonlyMap<string, Assignment> = new Map();

export const createDelivery = (options: DeliveryOptions): Delivery =>
  servingDatabases((databasesOf) => deliverFrom(createModuleStore(options), options, databasesOf), options);

export function deliverFrom(
  store: RunningModuleStore,
  options: DeliveryOptions,
  databasesOf?: (proxy: string) => EnvoyDatabases,
): Delivery {
  const { clock = systemClock, authorize = ({ nodeCluster }) => ({ kind: "proxy", key: nodeCluster }) } = options;
  const { isReplica = () => false } = options;
  const envoys = new ConnectedEnvoys(clock, (proxies) => {
    if (proxies.some((proxy) => assignments.byProxy.has(proxy))) update();
  });
  const assignments: Assignments = new Assignments(store, envoys, (delayMs, action) =>
    clock.after(delayMs, () => {
      action();
      update();
    }),
  );
  const trials = new Trials(options, assignments, store.fileOf, update);
  const watchers = new Set<() => void>();
  const parts: DeliveryParts = { store, assignments, envoys, authorize, watchers, isReplica };
  const conversions = createConversionCounters();
  const listeners = new Set<(keys: readonly string[]) => void>();
  let announced: ReadonlyMap<string, ModuleState | undefined> = new Map();
  let isUsed = false;
  let isClosed = false;

  function update(): void {
    if (isClosed) return;
    assignments.sync();
    trials.sync();
    // Listeners may publish or end streams, which must not happen while a stream or a round is working.
    queueMicrotask(announce);
  }

  function announce(): void {
    const before = announced;
    announced = new Map(trials.keys().map((key) => [key, trials.state(key)]));
    const changed = trials.keys().filter((key) => !deepEqual(before.get(key), announced.get(key)));
    if (changed.length > 0) for (const listener of listeners) listener(changed);
    for (const watcher of watchers) watcher();
  }

  function supplyFor(
    { proxy, envoyVersion }: EnvoyReport,
    nodeId: string,
    downloadFolder: string | undefined,
  ): ModuleSupply {
    let [all, view] = [noAssignments, noAssignments];
    const own = () => {
      const now = assignments.byProxy.get(proxy) ?? noAssignments;
      if (now !== all) [all, view] = [now, assignmentsFor(now, nodeId)];
      return view;
    };
    return {
      orders: own,
      resolve: (id) => resolveModule(store, buildKey(id, envoyVersion), own().get(id)?.wanted, downloadFolder),
      lost: (id) => {
        const known = usableOf(store.state(buildKey(id, envoyVersion))) ?? assignments.recorded(id, envoyVersion);
        return known && downloadFolder !== undefined ? readyFile(known, "", downloadFolder) : undefined;
      },
    };
  }

  function openRelay(client: RelayClient): Relay {
    const { proxy, node } = client;
    const envoy = { proxy, envoyVersion: envoyVersionOf(node) };
    // If our process that runs this Envoy has restarted it after a crash, `lastCrash` in the metadata says so. We
    // ignore that from a Gateway's pod, whose owner could forge it.
    const { atMs, message } = fieldsOf(node.metadata?.["lastCrash"]);
    if (atMs !== undefined && (options.cluster === undefined || configurationTraits(proxy).isInstalled))
      trials.crashed({ proxy, atMs: Number(atMs), message: textOf(message).slice(0, 512) });
    const disconnect = trials.attribution.connected(proxy, node.id);
    const reports = envoys.open();
    reports.set([envoy]);
    const downloadFolder = options.sharesDisk ? undefined : textOf(node.metadata?.["TMPDIR"]) || "/tmp";
    const relay = node.clientFeatures.includes(agentFeature)
      ? undefined
      : openEnvoyRelay(client, {
          supply: supplyFor(envoy, node.id, downloadFolder),
          databases: databasesOf?.(proxy),
          conversions,
          clock,
          report: (failures) => reports.set([envoy, ...failures.map((failure) => ({ ...envoy, failure }))]),
        });
    relay?.start();
    // A module may have failed for the other Envoy versions, and not be checked for this one yet. The published
    // resources then fail open or closed, which must not replace a module that this Envoy runs. So send nothing until
    // the check.
    const isEarly = assignments.isUndecided(proxy, envoy.envoyVersion);
    function refresh(): void {
      if (!isEarly) relay?.refresh();
      else if (!assignments.isUndecided(proxy, envoy.envoyVersion))
        client.reconnect(`modules were checked for Envoy ${envoy.envoyVersion}`);
    }
    watchers.add(refresh);
    return {
      observe: (request) => (isUsed || client.protocol === "sotw" ? relay?.observe(request) : undefined),
      pass: (framed) => {
        if (isEarly) return { kind: "drop" };
        const mayNameFiles = isUsed || (databasesOf !== undefined && mayHavePlaceholders(framed));
        return mayNameFiles && relay ? relay.pass(framed) : { kind: "forward", framed };
      },
      close: () => {
        watchers.delete(refresh);
        relay?.close();
        reports.close();
        disconnect();
      },
    };
  }

  function fetched(isWaiting = () => false): Promise<void> {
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
      isUsed ||= modules.size > 0;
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
      openPolicy: createModuleOrder,
      findFile: (path, peer) => findMirrored(path, peer, parts),
      methods: { [assignmentsMethod]: (call) => serveAgent(call, parts) },
    },
    metrics: [...moduleMetrics(store, conversions), ...lifeMetrics(() => trials.lives())],
    fetched,
    settled: () => fetched(() => trials.isTrying),
    trials,
    records: () => assignments.records(),
    restore: (records) => {
      assignments.restore(records);
      update();
    },
    reports: () => [...assignments.byProxy.keys()].flatMap((proxy) => envoys.own(proxy)),
    onReports: (listener) => void watchers.add(listener),
    adopt: (replica, reports) => envoys.adopt(replica, reports),
  };
}
