// The operator's input: lists and watches all kinds that it reads, and reports changes in an order that never leaves a
// route without its guards.
import {
  type Clock,
  createBackoff,
  createStructuralSharing,
  type Logger,
  sleep,
  systemClock,
} from "../../../core/lib/index.ts";
import {
  backendKinds,
  type Change,
  isBackendKind,
  isStoredKind,
  needsPods,
  type StoredKind,
  storedKinds,
  unreadFieldsOf,
} from "../../../core/store/index.ts";
import {
  allNamespaces,
  type ApiServer,
  createListWatch,
  isInitialListDone,
  type ListWatch,
  type ListWatchState,
  type ObjectEvent,
  parseSkippingManagedFields,
  resourcePath,
  type ServedKind,
  type ServedKinds,
  type WatchedNamespaces,
} from "../../kubernetes/index.ts";
import { createChangeOrder } from "./change-order.ts";
import { createStartupFailClosed } from "./closed-at-start.ts";
import { createConfirmation, filterMarkerIn } from "./confirmation.ts";
import { createFreshnessMonitor, type Freshness } from "./freshness.ts";
import { createNamespaceGate } from "./namespace-gate.ts";
import { routeKinds } from "./protection.ts";
import { createPrunedFields, type PrunedFields } from "./pruned-fields.ts";
import { readClusterObject } from "./read-object.ts";
import { createReferencedData, type DataRef } from "./referenced-data.ts";
import { createVanishedGuards, type VanishedGuards } from "./vanished-guards.ts";

export type KubernetesSourceOptions = {
  readonly api: ApiServer;
  /**
   * The kinds that the cluster serves. Their discovery must be complete: kinds that are missing at `start` count as not
   * served.
   */
  readonly served: ServedKinds;
  /** The namespaces to watch. By default, all are watched. */
  readonly namespaces?: WatchedNamespaces;
  /** The namespace in which the source may write to an HTTPFilter of its own. By default, it only reads. */
  readonly markerNamespace?: string;
  readonly logger: Logger;
  /** Gets the changes when it is safe to apply them. */
  readonly onChanges: (changes: readonly Change[]) => void;
  /** Gets the changes as they arrive, before any of them waits. */
  readonly onArrival?: (changes: readonly Change[]) => void;
  /** The Secrets and ConfigMaps that an object refers to, whose data must therefore be kept whole. Default: none. */
  readonly dataRefsOf?: (change: Change) => readonly DataRef[];
  /**
   * Called once, when all kinds have been read except perhaps HTTPRoutes, GRPCRoutes and EndpointSlices. Translation
   * can start then, because these do not change what other routes translate to.
   */
  readonly onNearlySynced?: () => void;
  /** Called once, when all served kinds have been read. */
  readonly onSynced: () => void;
  /** Called when the result of `state` has changed. */
  readonly onState?: () => void;
  /** Called when a kind has come or gone, which discovery may not have noticed yet. */
  readonly onMissing?: () => void;
  readonly clock?: Clock;
  /** A source of random numbers in [0, 1). */
  readonly random?: () => number;
  /** See `ListWatchOptions`. */
  readonly silenceMs?: number;
};

export type KindState = ListWatchState & {
  /** The number of objects that cannot be read in full. */
  readonly skipped: number;
  readonly version: string;
};

export type KubernetesSource = {
  readonly start: () => void;
  readonly isSynced: () => boolean;
  /** The state of each served kind. */
  readonly state: () => ReadonlyMap<StoredKind, KindState>;
  /** Whether the view is current. It is judged from the moment that the source is synced. */
  readonly freshness: Freshness;
  /** Keeps the guards that have vanished with their CRD, or whose fields their CRD has pruned. */
  readonly guards: Pick<VanishedGuards, "keep" | "discard"> & Partial<Pick<PrunedFields, "keepSpec">>;
  readonly close: () => void;
};

type KindWatch = { readonly watch: ListWatch; readonly skipped: Set<string>; version: string };

export function createKubernetesSource(options: KubernetesSourceOptions): KubernetesSource {
  const { served, logger, namespaces = allNamespaces, clock = systemClock, random = Math.random } = options;
  const namespaceGate = namespaces.list() === undefined ? undefined : createNamespaceGate();
  /**
   * Namespaces that have been listed, but are held back while some object waits for a Secret or ConfigMap to be reread.
   */
  const pendingNamespaces = new Set<string>();
  const kindWatches = new Map<StoredKind, KindWatch>();
  const referencedData = createReferencedData({ refsOf: options.dataRefsOf ?? (() => []), reread });
  /** The objects that need pods. While there is no such object, pods are not watched. */
  const objectsNeedingPods = new Set<string>();
  /** The confirmations that wait for the data of Secrets and ConfigMaps, with the kinds that they confirm. */
  const dataWaiters = new Map<() => void, readonly StoredKind[]>();
  const closing = new AbortController();
  const { confirm, confirmStart } = createConfirmation({
    api: options.api,
    watchOf: (kind) => kindWatches.get(kind)?.watch,
    dataRead: (kinds) =>
      new Promise((resolve) => (referencedData.holds(kinds) ? void dataWaiters.set(resolve, kinds) : resolve())),
    onDoubt: () => options.onMissing?.(),
  });
  const onError = (error: unknown) => logger.error({ err: error }, "failed to apply changes; this is a bug");
  const revise: VanishedGuards["revise"] = (held) => vanishedGuards.revise(held);
  const changeOrder = createChangeOrder({ confirm, revise, onChanges: applyChanges, onError, clock, random });
  const isServed = (kind: StoredKind) => kindWatches.has(kind);
  const vanishedGuards = createVanishedGuards({
    api: options.api,
    deliver: (change) => deliver([change]),
    refer: referencedData.pass,
    exists: ({ kind, key }) => [...(kindWatches.get(kind)?.watch.keys() ?? [])].includes(key),
    isServed,
    logger,
    clock,
  });
  const prunedFields = createPrunedFields({ api: options.api, deliver: (change) => deliver([change]) });
  const unsubscribeFromCrdChanges = served.onRedefined?.((kind, at) => {
    if (isStoredKind(kind)) prunedFields.review(kind, at).catch(onError);
  });
  const startupFailClosed = createStartupFailClosed({
    api: options.api,
    order: changeOrder,
    isEnding: vanishedGuards.isEnding,
    isServed,
    logger,
  });
  const freshness = createFreshnessMonitor({
    watches: () => new Map([...kindWatches].map(([kind, { watch }]) => [kind, watch])),
    // One namespace that revokes our permissions must not make the view of all others stale.
    isDispensable: (kind) =>
      dispensableKinds.has(kind) || (namespaceGate !== undefined && storedKinds[kind].namespaced),
    rounds: changeOrder.rounds,
    logger,
    clock,
  });
  let isNearlySynced = false;
  let isListed = false;
  let isSynced = false;
  let stopListening: (() => void) | undefined;

  /** Starts, moves and stops watches according to the served kinds. */
  function syncWatches(): void {
    const now = served.served();
    for (const kind of allKinds) {
      const kindWatch = kindWatches.get(kind);
      const at = kind === "Pod" && objectsNeedingPods.size === 0 ? undefined : now.get(kind);
      if (at === undefined) {
        if (kindWatch !== undefined) stopWatch(kind, kindWatch);
      } else if (kindWatch === undefined) kindWatches.set(kind, startWatch(kind, at));
      else {
        kindWatch.version = at.version;
        kindWatch.watch.moveTo(resourcePath(at));
        if (kindWatch.watch.state().trouble?.kind === "missing") kindWatch.watch.retry();
      }
    }
    notifyState();
  }

  function startWatch(kind: StoredKind, at: ServedKind): KindWatch {
    const skipped = new Set<string>();
    // `share` keeps the last object in memory, which must not be a Secret.
    const share = kind === "Secret" ? (change: Change) => change : createStructuralSharing();
    const watch: ListWatch = (storedKinds[kind].namespaced ? namespaces.watch : createListWatch)({
      ...options,
      isDispensable: dispensableKinds.has(kind),
      path: resourcePath(at),
      name: kind,
      selectors: listSelectorsOf(kind),
      ...(kind === "HTTPFilter" && options.markerNamespace && { marker: filterMarkerIn(options.markerNamespace) }),
      parse: parseSkippingManagedFields,
      onEvents: (events, origin) =>
        deliver(
          events
            .flatMap((event) => toChange(kind, event, skipped) ?? [])
            .map(share)
            .map(prunedFields.pass),
          origin,
        ),
      onRewind: () => {
        for (const kindWatch of kindWatches.values()) if (kindWatch.watch !== watch) kindWatch.watch.refresh(0);
      },
      onState: () => {
        if (kindWatches.get(kind)?.watch.state().trouble?.kind === "missing") options.onMissing?.();
        notifyState();
      },
    });
    return { watch, skipped, version: at.version };
  }

  /** Reads a Secret or ConfigMap again, to get the data that we dropped. Returns a function that stops that. */
  function reread({ kind, key }: DataRef): () => void {
    const [namespace, name] = key.split("/");
    const { onState: _, ...shared } = options;
    return createListWatch({
      ...shared,
      path: `/api/v1/namespaces/${namespace}/${kind.toLowerCase()}s`,
      name: `${kind} ${key}`,
      selectors: { fieldSelector: `metadata.name=${name}` },
      onEvents: (events) => deliver(events.flatMap((event) => toChange(kind, event, new Set()) ?? [])),
    }).close;
  }

  function deliver(read: readonly Change[], origin?: "watch"): void {
    const isSingle = origin === "watch" && !referencedData.isWaiting() && pendingNamespaces.size === 0;
    let changes = read.flatMap(referencedData.pass);
    if (namespaceGate !== undefined) changes = changes.flatMap(namespaceGate.pass);
    if (namespaceGate !== undefined && !referencedData.isWaiting()) {
      changes = changes.concat([...pendingNamespaces].flatMap(namespaceGate.open));
      pendingNamespaces.clear();
    }
    enqueueChanges(changes, isSingle);
    for (const [resolve, kinds] of dataWaiters)
      if (!referencedData.holds(kinds) && dataWaiters.delete(resolve)) resolve();
    checkSynced();
  }

  function enqueueChanges(changes: readonly Change[], isSingle = false): void {
    if (changes.length === 0) return;
    options.onArrival?.(changes);
    changeOrder.take(changes.map(startupFailClosed.mark), isSingle);
  }

  function applyChanges(changes: readonly Change[]): void {
    options.onChanges(changes);
    updatePodWatch(changes);
    vanishedGuards.observe(changes);
    startupFailClosed.observe(changes);
  }

  namespaces.onChange((namespace) => {
    if (namespaces.has(namespace)) pendingNamespaces.add(namespace);
    else if (!pendingNamespaces.delete(namespace)) enqueueChanges(namespaceGate?.close(namespace) ?? []);
    deliver([]);
  });

  function updatePodWatch(changes: readonly Change[]): void {
    const before = objectsNeedingPods.size > 0;
    for (const { kind, key, object } of changes) {
      if (!isBackendKind(kind) && kind !== "ServicePolicy") continue;
      if (needsPods(object)) objectsNeedingPods.add(`${kind} ${key}`);
      // A deleted ServicePolicy stays in the set: its ports leave mTLS in steps, which still need the pods.
      else if (kind !== "ServicePolicy") objectsNeedingPods.delete(`${kind} ${key}`);
    }
    if (objectsNeedingPods.size > 0 !== before) syncWatches();
  }

  function toChange(kind: StoredKind, event: ObjectEvent, skipped: Set<string>): Change | undefined {
    const { key } = event;
    skipped.delete(key);
    if (event.kind === "gone") return { kind, key, object: undefined };
    const kindWatch = readClusterObject(kind, event.object, referencedData.isReferenced({ kind, key }));
    const change = kindWatch.kind === "change" ? kindWatch.change : undefined;
    if (kindWatch.kind === "change" && (kind === "Secret" || kind === "ConfigMap"))
      referencedData.note({ kind, key }, kindWatch.isPartial === true);
    const problems = kindWatch.kind === "change" ? unreadFieldMessages(kindWatch.change) : kindWatch.problems;
    if (problems.length === 0) return change;
    skipped.add(key);
    const message = `${kind} ${key} has fields that Gatewright cannot read`;
    if (skipped.size <= maxLoggedInvalid) logger.warn({ problems }, message);
    else logger.debug({ problems }, message);
    if (skipped.size === maxLoggedInvalid)
      logger.warn({}, `${kind}: further invalid objects are logged at level debug only`);
    return change;
  }

  function stopWatch(kind: StoredKind, { watch }: KindWatch): void {
    kindWatches.delete(kind);
    watch.close();
    deliver([...watch.keys()].map((key) => prunedFields.pass({ kind, key, object: undefined })));
  }

  function notifyState(): void {
    options.onState?.();
    checkSynced();
  }

  function checkSynced(): void {
    // Not before `start` has opened all watches.
    if (isListed || stopListening === undefined) return;
    const unlistedKinds = [...kindWatches].filter(
      ([kind, { watch }]) => !isInitialListDone(watch.state(), dispensableKinds.has(kind)),
    );
    if (referencedData.isWaiting() || unlistedKinds.some(([kind]) => !highVolumeKinds.has(kind))) return;
    if (!isNearlySynced) options.onNearlySynced?.();
    isNearlySynced = true;
    if (unlistedKinds.length > 0) return;
    isListed = true;
    changeOrder.begin();
    finishSync().catch(onError);
  }

  /** The kinds were listed at different times, so a route may be listed and its guard not. */
  async function finishSync(): Promise<void> {
    const backoff = createBackoff({ firstMs: 100, maxMs: 2_000, random });
    const attempt = async () =>
      (await confirmStart(changeOrder.hasServiceSelectors)) ?? changeOrder.drained().then(startupFailClosed.decide);
    while (!closing.signal.aborted && (await attempt()) !== undefined)
      await sleep(backoff.next(), closing.signal, clock);
    if (closing.signal.aborted) return;
    isSynced = true;
    freshness.start();
    options.onSynced();
  }

  return {
    start: () => {
      if (stopListening !== undefined) return;
      stopListening = served.onChange(syncWatches);
      syncWatches();
    },
    isSynced: () => isSynced,
    state: () =>
      new Map(
        [...kindWatches].map(([kind, { watch, skipped, version }]) => [
          kind,
          { ...watch.state(), skipped: skipped.size, version },
        ]),
      ),
    freshness,
    guards: { ...vanishedGuards, keepSpec: prunedFields.keepSpec },
    close: () => {
      closing.abort();
      changeOrder.close();
      vanishedGuards.close();
      freshness.close();
      stopListening?.();
      unsubscribeFromCrdChanges?.();
      referencedData.close();
      for (const { watch } of kindWatches.values()) watch.close();
    },
  };
}

const unreadFieldMessages = ({ object }: Change): readonly string[] =>
  (object === undefined ? [] : unreadFieldsOf(object)).slice(0, 5).map(({ field, message }) => `${field}: ${message}`);

/** How many invalid objects of a kind are logged as warnings. */
const maxLoggedInvalid = 20;

/** Routes are listed last, so that their list is rarely older than those of their guards. */
const allKinds = Object.keys(storedKinds)
  .filter(isStoredKind)
  .toSorted((one, other) => Number(routeKinds.includes(one)) - Number(routeKinds.includes(other)));

const highVolumeKinds: ReadonlySet<StoredKind> = new Set(["HTTPRoute", "GRPCRoute", "EndpointSlice"]);

/** Kinds that the operator may lack permission to read: objects that refer to them say so in their status. */
const dispensableKinds: ReadonlySet<StoredKind> = new Set([
  "ClusterTrustBundle",
  "Pod",
  ...backendKinds.filter((kind) => kind !== "Service"),
  "XBackendTrafficPolicy",
  "XMesh",
  "XTelemetryPolicy",
]);

/**
 * Types of Secrets that nothing may refer to: Helm's releases, which are many and large, and tokens for the cluster
 * itself, which a filter could otherwise send to a backend.
 */
const excludedSecretTypes = [
  "helm.sh/release.v1",
  "kubernetes.io/service-account-token",
  "bootstrap.kubernetes.io/token",
];

/** Selectors for the list and watch requests of a kind. */
function listSelectorsOf(kind: StoredKind): Readonly<Record<string, string>> {
  return kind === "Secret" ? { fieldSelector: excludedSecretTypes.map((type) => `type!=${type}`).join(",") } : {};
}
