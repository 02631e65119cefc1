// Writes the desired statuses to the API server where they differ, with retries, conflict handling and rate limits.
import { kinds } from "@gatewright/crd-types";
import type { DesiredStatus } from "../../../../gatewayapi/index.ts";
import {
  type ApiRequest,
  type ApiServer,
  lingerMs,
  parseSkippingManagedFields,
  resourcePath,
} from "../../../kubernetes/index.ts";
import { backoffDelay, type Clock, type Logger, type Table } from "../../../../core/lib/index.ts";
import { isStoredKind, type Store, type StoredKind, storedKinds } from "../../../../core/store/index.ts";
import { countOmittedEntries, type StoredStatus } from "../../merge.ts";
import { formatTime } from "../../time.ts";
import { createStatusFailureLog } from "./failure-log.ts";
import { createBackoffGate } from "./backoff-gate.ts";
import { createWriteThrottle } from "./write-throttle.ts";
import { itemwiseJsonPatch } from "./items.ts";
import { classifyResponse, isFailedPatchTest, type RequestResult } from "./outcome.ts";
import {
  changesOnlyRouteCounts,
  isNewerVersion,
  type ObservedStatus,
  patchHash,
  planStatus,
  readObservedStatus,
  type StatusPlan,
} from "./plan.ts";
import { createStatusQueue } from "./queue.ts";
import { otherStatusManagers } from "./status-managers.ts";
import { createWriteStates, newestObserved, type WriteState } from "./write-states.ts";

export type StatusWriterOptions = {
  readonly api: ApiServer;
  /** The desired statuses, by `<kind> <object key>`. */
  readonly statuses: Pick<Table<DesiredStatus>, "get" | "keys">;
  /** The objects as the watches have reported them. */
  readonly store: Store;
  /**
   * The served version of a kind, for example `v1`; undefined if the cluster does not serve it, and then nothing is
   * written.
   */
  readonly versionOf: (kind: StoredKind) => string | undefined;
  readonly controllerName: string;
  /** Whether this operator writes the status of an object, if the cluster has several operators. Default: always. */
  readonly isReporter?: (kind: StoredKind, key: string) => boolean;
  /** Checked before every request: only the leader writes. */
  readonly isLeader: () => boolean;
  readonly logger: Logger;
  readonly clock: Clock;
  /** The wall clock. */
  readonly now: () => Date;
  /** Called for each stored status. */
  readonly onWritten?: (write: StatusWrite) => void;
  /** Our name in managedFields. Default: `gatewright`. */
  readonly fieldManager?: string;
  /** The maximum number of concurrent requests. Default: 16. */
  readonly maxInFlight?: number;
  /** A monotonic clock. Default: `performance.now`. */
  readonly monotonicMs?: () => number;
  /** Between 0 and 1. Default: `Math.random`. */
  readonly random?: () => number;
};

export type StatusWrite = {
  readonly apiVersion: string;
  readonly kind: StoredKind;
  /** `namespace/name`, or `name` for cluster-scoped objects. */
  readonly key: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly before: StoredStatus | undefined;
  readonly after: StoredStatus | undefined;
  /** The problems from which the conditions in `after` were built. */
  readonly problems?: DesiredStatus["problems"];
};

export type StatusWriter = {
  /** Call it after each round with the keys of changed statuses. Compares these and all changed objects. */
  readonly update: (changed: Iterable<string>) => void;
  /** Compares everything. Call it when this replica becomes the leader. */
  readonly compareAll: () => void;
  /** Removes our statuses from a namespace. Call it before the round in which its objects leave the store. */
  readonly leave: (namespace: string) => void;
  /**
   * Resolves when nothing is running or due. Writes that wait for a watch, for the server or after a revert do not
   * count.
   */
  readonly settled: () => Promise<void>;
  readonly stats: () => StatusWriterStats;
  /** Starts nothing more. Resolves when running requests have ended. */
  readonly close: () => Promise<void>;
};

export type StatusWriterStats = {
  /** Attempted writes by kind and result. */
  readonly writes: readonly {
    readonly kind: StoredKind;
    readonly outcome: RequestResult["kind"];
    readonly count: number;
  }[];
  /** How often an object was read from the API server, mostly because the watch was too slow. */
  readonly reads: number;
  readonly inFlight: number;
  /** Objects that wait to be compared. */
  readonly queued: number;
  /** Objects that wait for the watch after a conflict, for a retry, or because another client reverts their status. */
  readonly waiting: number;
};

/** Kinds whose status we write. */
const statusKinds = Object.keys(storedKinds)
  .filter(isStoredKind)
  .filter((kind) => kinds[kind].hasStatus && kinds[kind].source !== "kubernetes");

/** How long to wait for the watch after a first conflict. After further ones, the object is read at once. */
const watchWaitMs = 2_000;
const conflictsBeforeRead = 1;
const conflictBackoff = { firstMs: 20, maxMs: 500 };
const failureBackoff = { firstMs: 1_000, maxMs: 60_000 };
const requestTimeoutMs = 15_000;
/** How long comparing may block the event loop. */
const maxBlockingMs = 8;
/** After this many consecutive reverts, another client is probably doing it on purpose. */
const revertsBeforeWarning = 3;

type StatusTarget = {
  readonly key: string;
  readonly kind: StoredKind;
  readonly objectKey: string;
  readonly version: string;
};
type PlannedWrite = Extract<StatusPlan, { kind: "write" }> & {
  readonly effect: string;
  readonly desired: DesiredStatus | undefined;
};

export function createStatusWriter(options: StatusWriterOptions): StatusWriter {
  const { api, statuses, store, controllerName, isLeader, logger, clock } = options;
  const { isReporter = () => true, fieldManager = "gatewright", maxInFlight = 16, random = Math.random } = options;
  const monotonicMs = options.monotonicMs ?? (() => performance.now());
  const queue = createStatusQueue();
  const states = createWriteStates(clock, () => createWriteThrottle(monotonicMs, random));
  const failureLog = createStatusFailureLog(logger);
  const backoffGate = createBackoffGate({ clock, monotonicMs, random }, processQueue);
  const watches = statusKinds.map((kind) => [kind, store.objects[kind].watch()] as const);
  const counts = new Map<string, StatusWriterStats["writes"][number]>();
  let reads = 0;
  /** Objects with a running request, and whether to compare them again afterwards. */
  const inFlight = new Map<string, boolean>();
  /** Objects without a desired status after a complete round. During a round, a missing status means nothing. */
  const statusesToRemove = new Set<string>();
  /** The last desired status of each Gateway and ListenerSet: what to remove when one stops being ours. */
  const lastDesired = new Map<string, DesiredStatus>();
  /**
   * The last versions of the objects in namespaces that are no longer watched, kept so that we can remove our statuses.
   */
  const unwatchedObjects = new Map<string, unknown>();
  const cleanupTimers = new Set<() => void>();
  let isYielding = false;
  let isClosed = false;
  let waiters: (() => void)[] = [];

  function update(changed: Iterable<string>): void {
    const edited = watches.flatMap(([kind, watch]) => [...watch.take()].map((key) => `${kind} ${key}`));
    for (const keys of [changed, edited])
      for (const key of keys) {
        const desired = statuses.get(key);
        if (desired === undefined) queueStatusRemoval(key);
        else if (desired.kind === "Gateway" || desired.kind === "ListenerSet") lastDesired.set(key, desired);
        if (isLeader()) queue.add(key, keys === edited);
      }
    processQueue();
  }

  /** A deleted object has no status to remove. Forget it now, since a replica that does not lead compares nothing. */
  function queueStatusRemoval(key: string): void {
    if (objectOf(key) !== undefined || inFlight.has(key)) statusesToRemove.add(key);
    else forget(key);
  }

  function compareAll(): void {
    for (const keys of [statusesToRemove, statuses.keys()]) for (const key of keys) queue.add(key, false);
    processQueue();
  }

  function leaveNamespace(namespace: string): void {
    const keys = [...statuses.keys()].filter((key) => key.includes(` ${namespace}/`));
    for (const key of keys) unwatchedObjects.set(key, objectOf(key));
    const cancel = clock.after(lingerMs, () => {
      cleanupTimers.delete(cancel);
      for (const key of keys) {
        unwatchedObjects.delete(key);
        if (objectOf(key) === undefined) forget(key);
      }
    });
    cleanupTimers.add(cancel);
  }

  function objectOf(key: string): unknown {
    const { kind, objectKey } = parseKey(key);
    return isStoredKind(kind) ? (store.objects[kind].get(objectKey) ?? unwatchedObjects.get(key)) : undefined;
  }

  function processQueue(): void {
    if (isYielding) return;
    const started = monotonicMs();
    for (;;) {
      const key = takeNextKey();
      if (key === undefined) break;
      reconcileStatus(key);
      if (monotonicMs() - started < maxBlockingMs) continue;
      isYielding = true;
      setImmediate(() => {
        isYielding = false;
        processQueue();
      });
      return;
    }
    resolveIdleWaiters();
  }

  function takeNextKey(): string | undefined {
    // A replica that does not lead can drop its queue, because each new leader compares everything.
    if (isClosed || !isLeader()) queue.clear();
    return backoffGate.isOpen() && inFlight.size < maxInFlight ? queue.take() : undefined;
  }

  function resolveIdleWaiters(): void {
    if (inFlight.size > 0 || (backoffGate.isOpen() && queue.size() > 0)) return;
    const released = waiters;
    waiters = [];
    for (const waiter of released) waiter();
  }

  function reconcileStatus(key: string): void {
    if (inFlight.has(key)) {
      inFlight.set(key, true);
      return;
    }
    const target = targetOf(key);
    if (target === undefined) return forget(key);
    const state = states.get(key);
    if (state?.reread === true) return startRequest(target, () => readAndWrite(target));
    // After repeated conflicts, the watch's version is probably outdated too, so wait for the scheduled read.
    if (state?.wait !== undefined && state.conflicts > conflictsBeforeRead) return;
    const write = planWrite(target);
    if (write !== undefined) startRequest(target, () => sendPatch(target, write));
  }

  function forget(key: string): void {
    states.forget(key);
    statusesToRemove.delete(key);
    lastDesired.delete(key);
    const { kind, objectKey } = parseKey(key);
    failureLog.forget({ kind, key: objectKey });
  }

  /**
   * Where to write a status. Undefined if the object does not exist, another operator writes its status, or the cluster
   * does not serve its kind.
   */
  function targetOf(key: string): StatusTarget | undefined {
    const { kind, objectKey } = parseKey(key);
    if (!isStoredKind(kind) || objectOf(key) === undefined || !isReporter(kind, objectKey)) return undefined;
    const version = options.versionOf(kind);
    return version === undefined ? undefined : { key, kind, objectKey, version };
  }

  /** The write that an object needs now, if any. Writes that have to wait are scheduled. */
  function planWrite({ key }: StatusTarget): PlannedWrite | undefined {
    const seen = readObservedStatus(objectOf(key));
    const state = states.get(key);
    const base = newestObserved(state, seen);
    const desired = statuses.get(key);
    if (desired !== undefined) statusesToRemove.delete(key);
    const plan = planStatus(desired, {
      seen,
      base,
      controllerName,
      now: formatTime(options.now()),
      former: lastDesired.get(key),
    });
    if (plan.kind === "outdated") return undefined;
    warnIfListFull(key, desired, plan.status);
    if (plan.kind === "unchanged") {
      if (desired === undefined && state?.ahead === undefined) statusesToRemove.delete(key);
      if (desired === undefined) lastDesired.delete(key);
      if (state !== undefined) resetRetries(state);
      return undefined;
    }
    const write = { ...plan, effect: patchHash(plan.patch), desired };
    return state !== undefined && hasToWait(key, state, write) ? undefined : write;
  }

  function hasToWait(key: string, state: WriteState, write: PlannedWrite): boolean {
    const { base, effect, desired } = write;
    if (state.stale !== undefined && !isNewerVersion(base.resourceVersion, state.stale)) return true;
    if (state.wait !== undefined && state.failures > 0 && state.failed === desired) return true;
    if (state.ineffective === effect) return true;
    const delayMs = state.throttle.delayMs(effect, changesOnlyRouteCounts(write));
    if (delayMs > 0) states.wait(state, delayMs, () => requeue(key));
    return delayMs > 0;
  }

  function resetRetries(state: WriteState): void {
    state.wait?.();
    Object.assign(state, { wait: undefined, stale: undefined, conflicts: 0, failures: 0, failed: undefined });
  }

  function requeue(key: string): void {
    queue.add(key, true);
    processQueue();
  }

  function requeueWithRead(key: string): void {
    states.ensure(key).reread = true;
    requeue(key);
  }

  function recordNewerVersion(key: string, object: ObservedStatus): void {
    states.advance(states.ensure(key), object, () => requeueWithRead(key));
  }

  function startRequest({ key }: StatusTarget, work: () => Promise<void>): void {
    inFlight.set(key, false);
    const state = states.ensure(key);
    state.wait?.();
    state.wait = undefined;
    void work()
      .catch((error: unknown) => logger.error({ key, err: error }, "failed to write a status; this is a bug"))
      .finally(() => {
        const needsRecheck = inFlight.get(key) === true;
        inFlight.delete(key);
        if (needsRecheck) queue.add(key, true);
        processQueue();
      });
  }

  /** Reads the object because the watch is late, and writes based on the response. */
  async function readAndWrite(target: StatusTarget): Promise<void> {
    const state = states.ensure(target.key);
    state.reread = false;
    // Restart the timer that distrusts the version ahead of the watch, in case this read fails.
    if (state.ahead !== undefined) recordNewerVersion(target.key, state.ahead.object);
    const outcome = await send(target, { method: "GET", path: pathOf(target) });
    if (outcome.kind !== "done") return handleFailure(target, statuses.get(target.key), outcome);
    const read = readObservedStatus(outcome.object);
    if (read.resourceVersion === state.stale) {
      // The server rejects its own newest version as outdated: treat it as a failure and wait.
      Object.assign(state, { stale: undefined, conflicts: 0 });
      return handleFailure(target, statuses.get(target.key), { kind: "failed", message: "409 for the newest version" });
    }
    // After a restore of etcd, the version may be lower than the one that caused the conflict.
    state.stale = undefined;
    recordNewerVersion(target.key, read);
    const write = planWrite(target);
    if (write !== undefined && isLeader() && !isClosed) await sendPatch(target, write);
  }

  async function sendPatch(target: StatusTarget, write: PlannedWrite): Promise<void> {
    const { base, status, patch } = write;
    // After repeated conflicts, send a JSON patch that tests only the items that it changes, not the resourceVersion.
    const isByItem = (states.get(target.key)?.conflicts ?? 0) > conflictsBeforeRead;
    const outcome = await send(target, {
      method: "PATCH",
      path: pathOf(target, "status"),
      query: { fieldManager },
      parse: parseSkippingManagedFields,
      ...(isByItem
        ? { contentType: "application/json-patch+json", body: itemwiseJsonPatch(base, status) }
        : {
            contentType: "application/merge-patch+json",
            body: { metadata: { resourceVersion: base.resourceVersion }, status: patch },
          }),
    });
    if (outcome.kind === "done") await handleSuccess(target, write, outcome.object);
    else if (outcome.kind === "conflict") handleConflict(target, base.resourceVersion);
    else handleFailure(target, write.desired, outcome);
  }

  async function send({ kind }: StatusTarget, request: ApiRequest): Promise<RequestResult> {
    const beganMs = monotonicMs();
    const response = await classifyResponse(api.request({ ...request, timeoutMs: requestTimeoutMs }));
    const outcome: RequestResult = isFailedPatchTest(response) ? { kind: "conflict" } : response;
    if (request.method === "GET") reads++;
    else count(kind, outcome.kind);
    if (outcome.kind === "unavailable") backoffGate.failed(beganMs, outcome.retryAfterMs);
    else backoffGate.succeeded();
    return outcome;
  }

  function count(kind: StoredKind, outcome: RequestResult["kind"]): void {
    const name = `${kind} ${outcome}`;
    counts.set(name, { kind, outcome, count: (counts.get(name)?.count ?? 0) + 1 });
  }

  async function handleSuccess(
    target: StatusTarget,
    { base, patch, desired, effect }: PlannedWrite,
    object: unknown,
  ): Promise<void> {
    const { key, kind, objectKey, version } = target;
    const stored = readObservedStatus(object);
    const state = states.ensure(key);
    resetRetries(state);
    recordNewerVersion(key, stored);
    failureLog.written(resourceOf(target));
    logger.debug({ kind, key: objectKey, fields: Object.keys(patch) }, "status written");
    const reverts = state.throttle.written(effect);
    state.ineffective = findDroppedPatchHash(target, desired, object);
    const problems = [...(desired?.problems ?? []), ...(desired?.notices ?? [])];
    options.onWritten?.({
      apiVersion: `${kinds[kind].group}/${version}`,
      kind,
      key: objectKey,
      uid: stored.uid,
      resourceVersion: stored.resourceVersion,
      before: base.status,
      after: stored.status,
      ...(problems.length > 0 && { problems }),
    });
    if (reverts === revertsBeforeWarning) await warnOfCompetingWriters(target, Object.keys(patch));
  }

  /**
   * Checks whether the server has dropped part of the status that we just wrote, as it does if an older CRD lacks a
   * field. If so, logs that and returns the `patchHash` of the remaining patch, which is useless to send.
   */
  function findDroppedPatchHash(
    { kind }: StatusTarget,
    desired: DesiredStatus | undefined,
    object: unknown,
  ): string | undefined {
    const stored = readObservedStatus(object);
    const plan = planStatus(desired, { seen: stored, base: stored, controllerName, now: formatTime(options.now()) });
    if (plan.kind !== "write") return undefined;
    failureLog.notKept(kind, Object.keys(plan.patch));
    return patchHash(plan.patch);
  }

  function handleConflict({ key }: StatusTarget, resourceVersion: string): void {
    const state = states.ensure(key);
    state.conflicts++;
    state.stale = resourceVersion;
    const backoffMs = backoffDelay(state.conflicts - conflictsBeforeRead, conflictBackoff) * random();
    states.wait(state, state.conflicts <= conflictsBeforeRead ? watchWaitMs : backoffMs, () => requeueWithRead(key));
    // Compare the object again right after this request, since the watch may already have the new version.
    if (state.conflicts <= conflictsBeforeRead) inFlight.set(key, true);
  }

  function handleFailure(target: StatusTarget, desired: DesiredStatus | undefined, outcome: RequestResult): void {
    const { key } = target;
    if (outcome.kind === "gone") return forget(key);
    failureLog.failed(resourceOf(target), outcome);
    // The gate pauses all requests; this one continues afterwards.
    if (outcome.kind === "unavailable") return queue.add(key, true);
    const state = states.ensure(key);
    state.failed = desired;
    const delayMs = backoffDelay(state.failures, failureBackoff) * (0.75 + random() / 2);
    state.failures++;
    states.wait(state, delayMs, () => requeue(key));
  }

  function warnIfListFull(key: string, desired: DesiredStatus | undefined, status: StoredStatus): void {
    if (desired === undefined) return;
    const missing = countOmittedEntries(desired.status, status, controllerName);
    const state = missing > 0 ? states.ensure(key) : states.get(key);
    if (state === undefined) return;
    if (missing > 0 && state.crowded !== true)
      logger.warn({ object: key, missing }, "cannot add entries to a status: other controllers have filled the list");
    state.crowded = missing > 0;
  }

  async function warnOfCompetingWriters(target: StatusTarget, fields: readonly string[]): Promise<void> {
    const outcome = await send(target, { method: "GET", path: pathOf(target) });
    const managers = outcome.kind === "done" ? otherStatusManagers(outcome.object, fieldManager) : [];
    logger.warn(
      { object: target.key, fields, rivals: managers },
      `${managers[0] ?? "another client"} keeps reverting a status; retrying with increasing delays`,
    );
  }

  const pathOf = ({ kind, objectKey, version }: StatusTarget, subresource?: string): string => {
    const slash = objectKey.indexOf("/");
    const { group, plural } = kinds[kind];
    return resourcePath({
      group,
      version,
      plural,
      name: objectKey.slice(slash + 1),
      ...(slash !== -1 && { namespace: objectKey.slice(0, slash) }),
      ...(subresource !== undefined && { subresource }),
    });
  };

  const resourceOf = ({ kind, objectKey }: StatusTarget) => ({ ...kinds[kind], kind, key: objectKey });

  const settled = () =>
    new Promise<void>((resolve) => {
      waiters.push(resolve);
      if (!isYielding) resolveIdleWaiters();
    });

  return {
    update,
    compareAll,
    leave: leaveNamespace,
    settled,
    stats: () => ({
      writes: [...counts.values()],
      reads,
      inFlight: inFlight.size,
      queued: queue.size(),
      waiting: states.waiting(),
    }),
    close: async () => {
      isClosed = true;
      queue.clear();
      backoffGate.close();
      for (const cancel of cleanupTimers) cancel();
      await settled();
      states.close();
    },
  };
}

function parseKey(key: string): { readonly kind: string; readonly objectKey: string } {
  const blank = key.indexOf(" ");
  return { kind: key.slice(0, blank), objectKey: key.slice(blank + 1) };
}
