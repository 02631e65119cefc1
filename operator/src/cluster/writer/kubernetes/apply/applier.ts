// Reconciles the Deployment, Services and other objects of each Gateway's proxies by server-side apply.
import type { Service } from "@gatewright/crd-types/core/v1";
import type { ObjectMeta } from "@gatewright/crd-types/meta/v1";
import type { Placement, ProxyState } from "../../../../gatewayapi/index.ts";
import {
  type ApiRequest,
  type ApiServer,
  createListWatch,
  type ListWatch,
  type ListWatchOptions,
  resourcePath,
  type WatchedNamespaces,
} from "../../../kubernetes/index.ts";
import { type Clock, deepEqual, type Logger, systemClock } from "../../../../core/lib/index.ts";
import { createRevertBackoff, type DesiredObject } from "../../../../core/kubernetes-facts/index.ts";
import { isOrphanOf, managedFieldsPatch } from "./adoption.ts";
import { driftedPaths } from "./drift.ts";
import {
  appliedContentHash,
  classLabelOf,
  contentHash,
  creatingController,
  fieldManager,
  isCreatedFor,
  isManagedObject,
  managedBy,
  type ManagedObject,
  type ManagedObjectKind,
  managedPath,
  managedRef,
  toApplyBody,
} from "./object.ts";
import { createObservedProxies } from "../observed/proxy-parts.ts";
import { createKeepOldWorkloadTest } from "./handover.ts";
import { fetchOwnerState } from "./owner.ts";
import { createApplyQueue } from "./queue.ts";
import { type ApplyResult, asAddressFailure, done, failedApplyResult } from "./result.ts";
import { createNodeAddresses } from "../observed/node-addresses.ts";
import type { ObservedEnvoys } from "../observed/obstacles.ts";
import { publicUdpOf } from "../observed/public-udp.ts";
import { observedPlacement } from "../observed/proxy-placement.ts";
import { proxyStateOf } from "../observed/proxy-state.ts";
import { classifyResponse, type RequestResult } from "../status/outcome.ts";

export type ApplierOptions = {
  readonly api: ApiServer;
  readonly logger: Logger;
  /** Objects that another Gatewright controller created are left alone. */
  readonly controllerName: string;
  /** Whether a GatewayClass is ours. `label` is the value of an object's `gateway-class-name` label. */
  readonly isOwnClass: (label: string) => boolean;
  /** The kinds of all objects that are created. */
  readonly kinds: readonly ManagedObjectKind[];
  /** Checked before every write: only the leader writes. */
  readonly isLeader: () => boolean;
  /** Ports that listeners cannot use, with the reason. */
  readonly reservedPorts: ReadonlyMap<number, string>;
  /**
   * Whether a Gateway exists and its class is ours. The objects of such a Gateway are kept even if none are wanted at
   * the moment, so that a mistake in its parameters does not lose its address.
   */
  readonly isOurs: (gateway: string) => boolean;
  /** Called when the addresses or ports of a proxy have changed; undefined if it was removed. */
  readonly onPlacement: (gateway: string, placement: Placement | undefined) => void;
  /** Called when the state of a proxy has changed. */
  readonly onState: (gateway: string, state: ProxyState | undefined) => void;
  /** Called after `onState` whenever the pods of a proxy may have changed. */
  readonly onEnvoys?: (gateway: string, envoys: ObservedEnvoys) => void;
  /** Called when the Secret of a proxy has been deleted, before it would be created again. */
  readonly onSecretDeleted?: (gateway: string) => void;
  /** Gets the watch events of the pods that have our `managed-by` label. */
  readonly onPods?: ListWatchOptions["onEvents"];
  readonly clock?: Clock;
  /** A monotonic clock. Default: `performance.now`. */
  readonly now?: () => number;
  /** How many Gateways are processed at the same time. Default: 8. */
  readonly maxInFlight?: number;
  /** The namespaces to watch. By default, all are watched. */
  readonly namespaces?: Pick<WatchedNamespaces, "watch">;
  /** Replaces the list-watch in tests. */
  readonly watch?: (
    options: ListWatchOptions,
  ) => Pick<ListWatch, "state" | "close"> & Partial<Pick<ListWatch, "doubt">>;
};

/** The objects that a Gateway needs in the cluster. */
export type DesiredProxyObjects =
  | {
      readonly kind: "objects";
      readonly objects: readonly DesiredObject[];
      /**
       * For the name of each Service that provides a requested address, the `requestedAddressKey` of that address. If the
       * cluster rejects the Service, only this address is missing.
       */
      readonly addressServices?: ReadonlyMap<string, string>;
      /** The kinds whose objects must stay as they are, or absent, each with the reason. */
      readonly heldKinds?: ReadonlyMap<string, string>;
    }
  /** The Gateway is ours, but its objects are unknown at the moment: existing ones are kept. */
  | { readonly kind: "keep" };

/** Also reverts external changes, and reports the state of proxies. All replicas report; only the leader writes. */
export type Applier = {
  /** Resolves when all existing objects have been read. Nothing is written before. */
  readonly synced: Promise<void>;
  /**
   * Sets the objects for a Gateway (`namespace/name`). Undefined: none are wanted, and existing ones are deleted unless
   * the Gateway is ours.
   */
  readonly want: (gateway: string, wanted: DesiredProxyObjects | undefined) => void;
  /**
   * Checks the objects of all Gateways, and allows unwanted ones to be deleted from now on. Call it once `want` has
   * been called for every Gateway, and when this replica becomes the leader.
   */
  readonly compareAll: () => void;
  /**
   * Call it when any object is deleted. If the object had a name that a Gateway needs for one of its own objects, that
   * Gateway is retried. `key` is `namespace/name`.
   */
  readonly noteGone: (kind: string, key: string) => void;
  /** `data` of a Gateway's Secret in the cluster; undefined if there is none. */
  readonly secretData: (gateway: string) => Readonly<Record<string, string>> | undefined;
  /** One of our Services in the cluster; undefined if it does not exist. `key` is `namespace/name`. */
  readonly service: (key: string) => Service | undefined;
  /** The spec of the pods of a Gateway's Deployment or DaemonSet in the cluster; undefined if it has none. */
  readonly podSpec: (gateway: string) => unknown;
  /** Resolves when no work is running or due. Scheduled retries do not count. */
  readonly settled: () => Promise<void>;
  readonly stats: () => ApplierStats;
  /** Starts no more work. Resolves when running work has ended. */
  readonly close: () => Promise<void>;
};

type ApplierStats = {
  /** Write requests by their result. */
  readonly writes: Readonly<Record<string, number>>;
  /** Objects restored after an external change or deletion. */
  readonly corrections: number;
  /** Gateways with an object that cannot be applied. */
  readonly troubled: number;
};

type AppliedState = { readonly gateway: string; readonly content: string; readonly tolerated: ReadonlySet<string> };

export function createApplier(options: ApplierOptions): Applier {
  const { api, logger, kinds, isLeader, controllerName, clock = systemClock, now = () => performance.now() } = options;
  const byKind = new Map(kinds.map((kind) => [kind.kind, kind]));
  const desiredByGateway = new Map<string, DesiredProxyObjects>();
  const problems = new Map<string, string>();
  /** Rejected addresses with the reason, by Gateway and `requestedAddressKey`. */
  const rejectedAddresses = new Map<string, ReadonlyMap<string, string>>();
  const lastReported = new Map<string, { readonly placement: Placement; readonly state: ProxyState }>();
  /**
   * What this process has applied, by object reference, and which of its fields the API server changed when it stored
   * them.
   */
  const applied = new Map<string, AppliedState>();
  /** The Gateway that needs the name of each foreign object, by that object's `managedRef`. */
  const blockedNames = new Map<string, string>();
  const gatewaysWithSecret = new Set<string>();
  const revertBackoff = createRevertBackoff(now);
  const writes: Record<string, number> = {};
  let corrections = 0;
  let isSynced = false;
  let allGatewaysKnown = false;

  const observed = createObservedProxies(
    controllerName,
    (gateway) => {
      if (observed.partsOf(gateway).secret !== undefined) gatewaysWithSecret.add(gateway);
      else if (gatewaysWithSecret.delete(gateway)) options.onSecretDeleted?.(gateway);
      enqueueGateway(gateway);
      reportState(gateway);
    },
    invalidate,
  );
  const queue = createApplyQueue({
    clock,
    maxInFlight: options.maxInFlight ?? 8,
    mayRun: () => isSynced && isLeader(),
    exists,
    work: reconcileGateway,
    onError: (gateway, error) => logger.error({ gateway, err: error }, "failed to apply the objects of a Gateway"),
  });

  function exists(gateway: string): boolean {
    return desiredByGateway.has(gateway) || observed.ownedBy(gateway).length > 0;
  }

  /** Queues a Gateway's objects for the leader to check, and forgets a Gateway of which nothing is left. */
  function enqueueGateway(gateway: string): void {
    queue.wake(gateway);
    if (exists(gateway)) return;
    for (const [ref, owner] of applied) if (owner.gateway === gateway) applied.delete(ref);
    for (const [ref, owner] of blockedNames) if (owner === gateway) blockedNames.delete(ref);
  }

  // State of proxies.

  function reportState(gateway: string): void {
    if (!desiredByGateway.has(gateway)) return;
    const { services, strayServices, workloads, troubles, readyPods, envoys, mountPaths } = observed.partsOf(gateway);
    const before = lastReported.get(gateway);
    const unusableAddresses = rejectedAddresses.get(gateway);
    const hasHostPorts = workloads.some((each) => each.hasHostPorts);
    const needsNodes = hasHostPorts || services.some(({ spec }) => spec?.type === "NodePort");
    const nodeAddresses = needsNodes ? nodes.current() : new Map();
    const placement = {
      ...observedPlacement({ services, nodeAddresses, readyPods, hasHostPorts, reservedPorts: options.reservedPorts }),
      ...(unusableAddresses && { unusableAddresses }),
      ...(mountPaths && { mountPaths }),
      publicUdp: publicUdpOf(services),
    };
    const state = proxyStateOf(workloads, troubles, problems.get(gateway) ?? strayServices[0]);
    lastReported.set(gateway, { placement, state });
    if (before === undefined || !samePlacement(before.placement, placement)) options.onPlacement(gateway, placement);
    if (before === undefined || !deepEqual(before.state, state)) options.onState(gateway, state);
    options.onEnvoys?.(gateway, envoys);
  }

  function recordProblem(gateway: string, problem: string | undefined): void {
    const before = problems.get(gateway);
    if (problem === before) return;
    if (problem === undefined) problems.delete(gateway);
    else problems.set(gateway, problem);
    if (problem === undefined) logger.info({ gateway }, "all objects of the Gateway are applied");
    else logger.warn({ gateway }, problem);
    reportState(gateway);
  }

  function recordRejectedAddresses(gateway: string, next: ReadonlyMap<string, string>): void {
    const before = rejectedAddresses.get(gateway) ?? new Map<string, string>();
    if (deepEqual([...before], [...next])) return;
    if (next.size === 0) rejectedAddresses.delete(gateway);
    else rejectedAddresses.set(gateway, next);
    for (const [request, message] of next) if (before.get(request) !== message) logger.warn({ gateway }, message);
    reportState(gateway);
  }

  // Changes in the cluster.

  async function reconcileGateway(gateway: string): Promise<number | undefined> {
    const desiredObjects = desiredByGateway.get(gateway);
    if (desiredObjects?.kind === "keep") return undefined;
    if (desiredObjects === undefined && (!allGatewaysKnown || options.isOurs(gateway))) return undefined;
    const { objects = [], addressServices, heldKinds = new Map<string, string>() } = desiredObjects ?? {};
    const results = [...new Set(heldKinds.values())].map((message): ApplyResult => ({ kind: "failed", message }));
    for (const object of objects.filter(({ kind }) => !heldKinds.has(kind))) {
      const result = asAddressFailure(addressServices, object, await reconcileObject(gateway, object));
      // The Gateway or its namespace is being deleted. No retry is needed, because the watch will report that.
      if (result.kind === "going") return undefined;
      results.push(result);
      // The server is unavailable: stop here.
      if (result.kind === "failed" && result.message === undefined) return finishAttempt(gateway, results);
    }
    const wanted = new Set(objects.map(({ kind, metadata }) => managedRef(kind, metadata.namespace, metadata.name)));
    // After a switch between Deployment and DaemonSet, the old workload stays until the new one has enough pods. That
    // needs no retry, because the watch reports when the pods are there.
    const isKeptUntilReplaced = createKeepOldWorkloadTest(objects, observed.partsOf(gateway).workloads);
    for (const ref of observed.ownedBy(gateway))
      if (!wanted.has(ref) && !isKeptUntilReplaced(ref)) results.push(await remove(gateway, ref));
    for (const [ref, owner] of applied) if (owner.gateway === gateway && !wanted.has(ref)) applied.delete(ref);
    return finishAttempt(gateway, results);
  }

  /** Returns how long to wait before the next attempt; undefined if nothing is left to do. */
  function finishAttempt(gateway: string, results: readonly ApplyResult[]): number | undefined {
    // A replica that is no longer the leader has left work undone, which is not a failure.
    if (!isLeader()) return undefined;
    recordRejectedAddresses(
      gateway,
      new Map(results.flatMap((result) => (result.kind === "unaddressed" ? [[result.request, result.message]] : []))),
    );
    const failures = results.filter((result) => result.kind === "failed");
    const messages = failures.flatMap(({ message }) => message ?? []);
    // While the server is unavailable, the last problem stays.
    if (messages.length > 0) recordProblem(gateway, messages.join("; "));
    else if (failures.length === 0) recordProblem(gateway, undefined);
    if (failures.length > 0) {
      const retryAfterHeaderMs = Math.max(0, ...failures.map(({ retryAfterMs = 0 }) => retryAfterMs));
      return Math.max(retryAfterHeaderMs, queue.nextRetryMs(gateway, messages.length > 0));
    }
    // Keep retrying, because the address may become free.
    if (results.some(({ kind }) => kind === "unaddressed")) return queue.nextRetryMs(gateway, true);
    const waits = results.flatMap((result) => (result.kind === "wait" ? [result.delayMs] : []));
    return waits.length === 0 ? undefined : Math.min(...waits);
  }

  async function reconcileObject(gateway: string, desired: DesiredObject): Promise<ApplyResult> {
    const ref = managedRef(desired.kind, desired.metadata.namespace, desired.metadata.name);
    const current = observed.get(ref) ?? (await fetchUnwatchedObject(desired));
    if (current !== undefined && !isManagedObject(current)) return current;
    if (current !== undefined && !isCreatedFor(current, gateway)) return adopt(gateway, desired, current);
    blockedNames.delete(ref);
    // This object is being deleted, so skip it. When it is gone, the watch starts another attempt, which creates it.
    if (current?.metadata.deletionTimestamp !== undefined) return done;
    const content = contentHash(desired);
    const before = applied.get(ref);
    if (current === undefined && before !== undefined) {
      const owner = await fetchOwnerState(api, desired);
      if (owner.kind === "going") return owner;
      if (owner.kind === "unavailable") return failedApplyResult("the Gateway cannot be read", owner);
    }
    if (current !== undefined && appliedContentHash(current) === content && observed.get(ref) !== undefined) {
      const changed = driftOf(desired, current).filter((path) => !before?.tolerated.has(path));
      if (changed.length === 0) return done;
      return revertDrift(gateway, desired, current, changed.join(", "));
    }
    if (before?.content !== content) return apply(gateway, desired, current);
    return revertDrift(gateway, desired, current, current === undefined ? "deleted" : "metadata");
  }

  /** Makes the Gateway the owner of an existing object, unless that object is somebody else's. */
  async function adopt(gateway: string, desired: DesiredObject, found: ManagedObject): Promise<ApplyResult> {
    const ref = managedRef(desired.kind, desired.metadata.namespace, desired.metadata.name);
    if (!isOrphanOf(desired, found) || !isOfController(found)) {
      blockedNames.set(ref, gateway);
      return {
        kind: "failed",
        message: `${ref} exists already, and Gatewright has not created it for this Gateway. Rename that object or the Gateway`,
      };
    }
    // An object also loses its owner when a Gateway is deleted with `--cascade=orphan`. It must not be adopted then.
    const owner = await fetchOwnerState(api, desired);
    if (owner.kind === "going") return owner;
    if (owner.kind === "unavailable") return failedApplyResult("the Gateway cannot be read", owner);
    const body = managedFieldsPatch(desired, found);
    const path = managedPath(kindOf(desired), desired.metadata);
    const patched = body && (await write({ method: "PATCH", path, contentType: "application/merge-patch+json", body }));
    if (patched !== undefined && patched.kind !== "done") return failedApplyResult(`${ref} cannot be adopted`, patched);
    logger.info({ object: ref }, "adopting an object without an owner");
    return apply(gateway, desired, found);
  }

  /** Reverts an external change to an object. */
  async function revertDrift(
    gateway: string,
    desired: DesiredObject,
    current: ManagedObject | undefined,
    what: string,
  ): Promise<ApplyResult> {
    const ref = managedRef(desired.kind, desired.metadata.namespace, desired.metadata.name);
    const delayMs = revertBackoff.delayOf(ref);
    if (delayMs > 0) return { kind: "wait", delayMs };
    const version = current?.metadata.resourceVersion;
    const result = await apply(gateway, desired, current);
    // If the resourceVersion is unchanged, the API server had only stored our content in another form, so there was no
    // external change to count.
    if (result.kind !== "done" || observed.get(ref)?.metadata.resourceVersion === version) return result;
    corrections++;
    revertBackoff.note(ref);
    logger.warn({ object: ref, what, by: lastManager(current) }, "reverted an external change to a managed object");
    return result;
  }

  /** Looks for an object that the watch does not show: it does not exist or lacks our label. */
  async function fetchUnwatchedObject(desired: DesiredObject): Promise<ManagedObject | ApplyResult | undefined> {
    const kind = kindOf(desired);
    const outcome = await classifyResponse(api.request({ method: "GET", path: managedPath(kind, desired.metadata) }));
    if (outcome.kind === "gone") return undefined;
    if (outcome.kind !== "done") return failedApplyResult(`${desired.kind} cannot be read`, outcome);
    return isManagedObject(outcome.object) ? outcome.object : undefined;
  }

  async function apply(gateway: string, desired: DesiredObject, current?: ManagedObject): Promise<ApplyResult> {
    const ref = managedRef(desired.kind, desired.metadata.namespace, desired.metadata.name);
    const outcome = await write({
      method: "PATCH",
      path: managedPath(kindOf(desired), desired.metadata),
      query: { fieldManager, force: true },
      contentType: "application/apply-patch+yaml",
      body: toApplyBody(desired, current),
    });
    if (outcome === undefined) return done;
    if (outcome.kind !== "done") {
      if (outcome.kind === "forbidden" && outcome.ofEndingNamespace) return { kind: "going" };
      if (outcome.kind === "conflict") await refetch(ref, desired);
      return failedApplyResult(`${ref} cannot be applied`, outcome);
    }
    const { object } = outcome;
    applied.set(ref, { gateway, content: contentHash(desired), tolerated: new Set(driftOf(desired, object)) });
    if (isManagedObject(object)) observed.takeResponse(desired.kind, object);
    const creator = current && creatingController(current);
    if (creator !== undefined && creator !== controllerName)
      logger.info(
        { object: ref, from: creator },
        "took over from another controller, because the Gateway's class has changed",
      );
    logger.debug({ object: ref }, current === undefined ? "made" : "applied");
    return done;
  }

  /** Reads an object again that has changed since the watch last reported it. */
  async function refetch(ref: string, desired: DesiredObject): Promise<void> {
    const found = await fetchUnwatchedObject(desired);
    if (found === undefined) observed.forget(ref);
    else if (isManagedObject(found)) observed.takeResponse(desired.kind, found);
  }

  async function remove(gateway: string, ref: string): Promise<ApplyResult> {
    const object = observed.get(ref);
    const kind = byKind.get(ref.slice(0, ref.indexOf(" ")));
    if (object === undefined || kind === undefined || !isCreatedFor(object, gateway) || !isOfController(object))
      return done;
    const { uid, resourceVersion, deletionTimestamp } = object.metadata;
    if (deletionTimestamp !== undefined) return done;
    const outcome = await write({
      method: "DELETE",
      path: managedPath(kind, object.metadata),
      // The preconditions make the deletion fail if another controller has just taken over the Gateway and this object.
      body: { propagationPolicy: "Background", preconditions: { uid, resourceVersion } },
    });
    if (outcome === undefined) return done;
    if (outcome.kind !== "done" && outcome.kind !== "gone")
      return failedApplyResult(`${ref} cannot be deleted`, outcome);
    // If a finalizer delays the deletion, the watch will show the object again.
    observed.forget(ref);
    logger.info({ object: ref }, "deleted an object that is no longer needed");
    return done;
  }

  /**
   * Whether an object belongs to this controller. One without the annotation belongs to the controller of its class.
   */
  function isOfController(object: ManagedObject): boolean {
    const controller = creatingController(object);
    return controller === undefined ? options.isOwnClass(classLabelOf(object) ?? "") : controller === controllerName;
  }

  /** Returns undefined if this replica is no longer the leader. */
  async function write(request: ApiRequest): Promise<RequestResult | undefined> {
    if (!isLeader()) return undefined;
    const outcome = await classifyResponse(api.request(request));
    writes[outcome.kind] = (writes[outcome.kind] ?? 0) + 1;
    return outcome;
  }

  function kindOf({ kind }: DesiredObject): ManagedObjectKind {
    const found = byKind.get(kind);
    if (found === undefined) throw new Error(`${kind} is not among the kinds that are watched`);
    return found;
  }

  // Watches.

  const watch = options.watch ?? createListWatch;
  const nodes = createNodeAddresses({
    api,
    logger,
    clock,
    watch,
    onChange: () => {
      for (const gateway of desiredByGateway.keys()) reportState(gateway);
    },
  });
  const selectors = { labelSelector: `${managedBy.name}=${managedBy.value}` };
  let resolveSynced: () => void;
  const synced = new Promise<void>((resolve) => (resolveSynced = resolve));
  // These watches linger in a namespace that is no longer watched, so that we can still delete our objects there.
  const watchManaged = (given: ListWatchOptions) =>
    options.namespaces?.watch({ ...given, lingers: true }) ?? watch(given);
  const watches = kinds.map((kind) =>
    watchManaged({
      api,
      logger,
      clock,
      selectors,
      path: resourcePath({ group: kind.group, version: kind.version, plural: kind.plural }),
      name: kind.kind,
      onEvents: (events, origin) => observed.take(kind, events, origin),
      onState: checkSynced,
    }),
  );
  const pods = watchManaged({
    api,
    logger,
    clock,
    selectors,
    path: resourcePath({ group: "", version: "v1", plural: "pods" }),
    name: "Pod",
    onEvents: (events) => {
      observed.takePods(events);
      options.onPods?.(events);
    },
  });

  function invalidate(ref: string): void {
    const [kind, key = ""] = ref.split(" ");
    watches[kinds.findIndex((each) => each.kind === kind)]?.doubt?.(key);
  }

  function checkSynced(): void {
    if (isSynced || !watches.every((each) => each.state().isListed)) return;
    isSynced = true;
    for (const gateway of desiredByGateway.keys()) {
      queue.wake(gateway);
      reportState(gateway);
    }
    queue.resume();
    resolveSynced();
  }

  return {
    synced,
    want: (gateway, wanted) => {
      if (wanted === undefined) {
        desiredByGateway.delete(gateway);
        problems.delete(gateway);
        rejectedAddresses.delete(gateway);
        if (lastReported.delete(gateway)) {
          options.onPlacement(gateway, undefined);
          options.onState(gateway, undefined);
        }
      } else {
        desiredByGateway.set(gateway, wanted);
        if (isSynced) reportState(gateway);
      }
      enqueueGateway(gateway);
    },
    compareAll: () => {
      allGatewaysKnown = true;
      for (const gateway of new Set([...desiredByGateway.keys(), ...observed.gateways()])) queue.wake(gateway);
    },
    noteGone: (kind, key) => {
      const gateway = blockedNames.get(`${kind} ${key}`);
      if (blockedNames.delete(`${kind} ${key}`) && gateway !== undefined) queue.wake(gateway);
    },
    secretData: (gateway) => observed.partsOf(gateway).secret?.data,
    service: observed.service,
    podSpec: observed.podSpecOf,
    settled: queue.settled,
    stats: () => ({ writes: { ...writes }, corrections, troubled: problems.size }),
    close: async () => {
      for (const each of [...watches, pods, nodes]) each.close();
      await queue.close();
    },
  };
}

/**
 * How a stored object differs from the desired one. `apiVersion` and `kind` are not compared, since the items of a list
 * lack them.
 */
const driftOf = (desired: DesiredObject, object: unknown): readonly string[] =>
  driftedPaths({ ...desired, apiVersion: undefined, kind: undefined }, object);

const samePlacement = (left: Placement, right: Placement): boolean =>
  deepEqual(left.addresses, right.addresses) &&
  deepEqual(left.publicUdp, right.publicUdp) &&
  deepEqual(left.furtherAddresses, right.furtherAddresses) &&
  deepEqual([...(left.unusableAddresses ?? [])], [...(right.unusableAddresses ?? [])]) &&
  left.balancerProblem === right.balancerProblem &&
  deepEqual(left.onlyPorts, right.onlyPorts) &&
  deepEqual(left.mountPaths, right.mountPaths) &&
  deepEqual(left.bind(1), right.bind(1));

/** The last client that changed the object, except for us and for writers of its status. */
function lastManager(object: ManagedObject | undefined): string | undefined {
  const entries: NonNullable<ObjectMeta["managedFields"]> = object?.metadata.managedFields ?? [];
  return entries
    .filter(({ manager, subresource = "" }) => manager !== fieldManager && subresource === "")
    .toSorted((left, right) => ((left.time ?? "") < (right.time ?? "") ? 1 : -1))[0]?.manager;
}
