import { kinds } from "@gatewright/crd-types";
import type { DesiredStatus } from "../../../../gatewayapi/index.ts";
import {
  type ApiRequest,
  type ApiServer,
  lingerMs,
  parseSkippingManagedFields,
  resourcePath,
} from "../../../kubernetes/index.ts";
import { type Clock, growingPause, type Logger, type Table } from "../../../../core/lib/index.ts";
import { isStoredKind, type Store, type StoredKind, storedKinds } from "../../../../core/store/index.ts";
import { entriesWithoutRoom, type Status } from "../../merge.ts";
import { formatTime } from "../../time.ts";
import { createComplaints } from "./complaints.ts";
import { createGate } from "./gate.ts";
import { createHistory } from "./history.ts";
import { itemPatch } from "./items.ts";
import { isFailedTest, type Outcome, outcomeOf } from "./outcome.ts";
import { effectOf, isNewer, type Observed, observedOf, onlyCounts, type Plan, planStatus } from "./plan.ts";
import { createStatusQueue } from "./queue.ts";
import { rivalsIn } from "./rivals.ts";
import { createTracks, newestOf, type Track } from "./tracks.ts";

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
  readonly before: Status | undefined;
  readonly after: Status | undefined;
  /** The problems from which the conditions in `after` were built. */
  readonly problems?: DesiredStatus["problems"];
};

/** Writes the desired statuses to the cluster, and only where they differ. */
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
    readonly outcome: Outcome["kind"];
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

/**
 * How long to wait for the watch after a conflict before reading the object. After further conflicts in a row, the
 * object is read at once.
 */
const watchPatienceMs = 2_000;
const patientConflicts = 1;
const conflictPauses = { firstMs: 20, maxMs: 500 };
const failurePauses = { firstMs: 1_000, maxMs: 60_000 };
const requestTimeoutMs = 15_000;
/** How long comparing may block the event loop. */
const sliceMs = 8;
/** After this many consecutive reverts, another client is probably doing it on purpose. */
const rivalry = 3;

type Target = { readonly key: string; readonly kind: StoredKind; readonly objectKey: string; readonly version: string };
type Write = Extract<Plan, { kind: "write" }> & {
  readonly effect: string;
  readonly desired: DesiredStatus | undefined;
};

export function createStatusWriter(options: StatusWriterOptions): StatusWriter {
  const { api, statuses, store, controllerName, isLeader, logger, clock } = options;
  const { isReporter = () => true, fieldManager = "gatewright", maxInFlight = 16, random = Math.random } = options;
  const monotonicMs = options.monotonicMs ?? (() => performance.now());
  const queue = createStatusQueue();
  const tracks = createTracks(clock, () => createHistory(monotonicMs, random));
  const complaints = createComplaints(logger);
  const gate = createGate({ clock, monotonicMs, random }, pump);
  const watches = statusKinds.map((kind) => [kind, store.objects[kind].watch()] as const);
  const counts = new Map<string, StatusWriterStats["writes"][number]>();
  let reads = 0;
  /** Objects with a running request, and whether to compare them again afterwards. */
  const busy = new Map<string, boolean>();
  /** Objects without a desired status after a complete round. During a round, a missing status means nothing. */
  const left = new Set<string>();
  /**
   * The last desired status of each Gateway and ListenerSet. When one stops being ours, this tells what to remove from
   * its status.
   */
  const formers = new Map<string, DesiredStatus>();
  /**
   * The last versions of the objects in namespaces that are no longer watched, kept so that we can withdraw our
   * statuses.
   */
  const departed = new Map<string, unknown>();
  const departures = new Set<() => void>();
  let isSlicing = false;
  let isClosed = false;
  let waiters: (() => void)[] = [];

  function update(changed: Iterable<string>): void {
    const edited = watches.flatMap(([kind, watch]) => [...watch.take()].map((key) => `${kind} ${key}`));
    for (const keys of [changed, edited])
      for (const key of keys) {
        const desired = statuses.get(key);
        if (desired === undefined) noteLeft(key);
        else if (desired.kind === "Gateway" || desired.kind === "ListenerSet") formers.set(key, desired);
        if (isLeader()) queue.add(key, keys === edited);
      }
    pump();
  }

  /** A deleted object has no status to withdraw. Forget it now, since a replica that does not lead compares nothing. */
  function noteLeft(key: string): void {
    if (objectOf(key) !== undefined || busy.has(key)) left.add(key);
    else forget(key);
  }

  function compareAll(): void {
    for (const keys of [left, statuses.keys()]) for (const key of keys) queue.add(key, false);
    pump();
  }

  function leave(namespace: string): void {
    const keys = [...statuses.keys()].filter((key) => key.includes(` ${namespace}/`));
    for (const key of keys) departed.set(key, objectOf(key));
    const cancel = clock.after(lingerMs, () => {
      departures.delete(cancel);
      for (const key of keys) {
        departed.delete(key);
        if (objectOf(key) === undefined) forget(key);
      }
    });
    departures.add(cancel);
  }

  function objectOf(key: string): unknown {
    const { kind, objectKey } = parseKey(key);
    return isStoredKind(kind) ? (store.objects[kind].get(objectKey) ?? departed.get(key)) : undefined;
  }

  function pump(): void {
    if (isSlicing) return;
    const started = monotonicMs();
    for (;;) {
      const key = takeDue();
      if (key === undefined) break;
      compare(key);
      if (monotonicMs() - started < sliceMs) continue;
      isSlicing = true;
      setImmediate(() => {
        isSlicing = false;
        pump();
      });
      return;
    }
    release();
  }

  function takeDue(): string | undefined {
    // A replica that does not lead can drop its queue, because each new leader compares everything.
    if (isClosed || !isLeader()) queue.clear();
    return gate.isOpen() && busy.size < maxInFlight ? queue.take() : undefined;
  }

  function release(): void {
    if (busy.size > 0 || (gate.isOpen() && queue.size() > 0)) return;
    const released = waiters;
    waiters = [];
    for (const waiter of released) waiter();
  }

  function compare(key: string): void {
    if (busy.has(key)) {
      busy.set(key, true);
      return;
    }
    const target = targetOf(key);
    if (target === undefined) return forget(key);
    const track = tracks.get(key);
    if (track?.reread === true) return start(target, () => readAndWrite(target));
    // After repeated conflicts, the watch's version is probably outdated too, so wait for the scheduled read.
    if (track?.wait !== undefined && track.conflicts > patientConflicts) return;
    const write = planFor(target);
    if (write !== undefined) start(target, () => perform(target, write));
  }

  function forget(key: string): void {
    tracks.forget(key);
    left.delete(key);
    formers.delete(key);
    const { kind, objectKey } = parseKey(key);
    complaints.forget({ kind, key: objectKey });
  }

  /**
   * Where to write a status. Undefined if the object does not exist, another operator writes its status, or the cluster
   * does not serve its kind.
   */
  function targetOf(key: string): Target | undefined {
    const { kind, objectKey } = parseKey(key);
    if (!isStoredKind(kind) || objectOf(key) === undefined || !isReporter(kind, objectKey)) return undefined;
    const version = options.versionOf(kind);
    return version === undefined ? undefined : { key, kind, objectKey, version };
  }

  /** The write that an object needs now, if any. Writes that have to wait are scheduled. */
  function planFor({ key }: Target): Write | undefined {
    const seen = observedOf(objectOf(key));
    const track = tracks.get(key);
    const base = newestOf(track, seen);
    const desired = statuses.get(key);
    if (desired !== undefined) left.delete(key);
    const plan = planStatus(desired, {
      seen,
      base,
      controllerName,
      now: formatTime(options.now()),
      former: formers.get(key),
    });
    if (plan.kind === "outdated") return undefined;
    tellOfRoom(key, desired, plan.status);
    if (plan.kind === "stands") {
      if (desired === undefined && track?.ahead === undefined) left.delete(key);
      if (desired === undefined) formers.delete(key);
      if (track !== undefined) calm(track);
      return undefined;
    }
    const write = { ...plan, effect: effectOf(plan.patch), desired };
    return track !== undefined && hasToWait(key, track, write) ? undefined : write;
  }

  function hasToWait(key: string, track: Track, write: Write): boolean {
    const { base, effect, desired } = write;
    if (track.stale !== undefined && !isNewer(base.resourceVersion, track.stale)) return true;
    if (track.wait !== undefined && track.failures > 0 && track.failed === desired) return true;
    if (track.ineffective === effect) return true;
    const delayMs = track.history.delayMs(effect, onlyCounts(write));
    if (delayMs > 0) tracks.wait(track, delayMs, () => again(key));
    return delayMs > 0;
  }

  function calm(track: Track): void {
    track.wait?.();
    Object.assign(track, { wait: undefined, stale: undefined, conflicts: 0, failures: 0, failed: undefined });
  }

  function again(key: string): void {
    queue.add(key, true);
    pump();
  }

  function readAgain(key: string): void {
    tracks.ensure(key).reread = true;
    again(key);
  }

  function advance(key: string, object: Observed): void {
    tracks.advance(tracks.ensure(key), object, () => readAgain(key));
  }

  function start({ key }: Target, work: () => Promise<void>): void {
    busy.set(key, false);
    const track = tracks.ensure(key);
    track.wait?.();
    track.wait = undefined;
    void work()
      .catch((error: unknown) => logger.error({ key, err: error }, "failed to write a status; this is a bug"))
      .finally(() => {
        const isToCompare = busy.get(key) === true;
        busy.delete(key);
        if (isToCompare) queue.add(key, true);
        pump();
      });
  }

  /** Reads the object because the watch is late, and writes based on the response. */
  async function readAndWrite(target: Target): Promise<void> {
    const track = tracks.ensure(target.key);
    track.reread = false;
    // Restart the timer that distrusts the version ahead of the watch, in case this read fails.
    if (track.ahead !== undefined) advance(target.key, track.ahead.object);
    const outcome = await send(target, { method: "GET", path: pathOf(target) });
    if (outcome.kind !== "done") return fail(target, statuses.get(target.key), outcome);
    const read = observedOf(outcome.object);
    if (read.resourceVersion === track.stale) {
      // The server rejects its own newest version as outdated: treat it as a failure and wait.
      Object.assign(track, { stale: undefined, conflicts: 0 });
      return fail(target, statuses.get(target.key), { kind: "failed", message: "409 for the newest version" });
    }
    // After a restore of etcd, the version may be lower than the one that caused the conflict.
    track.stale = undefined;
    advance(target.key, read);
    const write = planFor(target);
    if (write !== undefined && isLeader() && !isClosed) await perform(target, write);
  }

  async function perform(target: Target, write: Write): Promise<void> {
    const { base, status, patch } = write;
    // After repeated conflicts, send a JSON patch that tests only the items that it changes, not the resourceVersion.
    const isByItem = (tracks.get(target.key)?.conflicts ?? 0) > patientConflicts;
    const outcome = await send(target, {
      method: "PATCH",
      path: pathOf(target, "status"),
      query: { fieldManager },
      parse: parseSkippingManagedFields,
      ...(isByItem
        ? { contentType: "application/json-patch+json", body: itemPatch(base, status) }
        : {
            contentType: "application/merge-patch+json",
            body: { metadata: { resourceVersion: base.resourceVersion }, status: patch },
          }),
    });
    if (outcome.kind === "done") await succeed(target, write, outcome.object);
    else if (outcome.kind === "conflict") conflict(target, base.resourceVersion);
    else fail(target, write.desired, outcome);
  }

  async function send({ kind }: Target, request: ApiRequest): Promise<Outcome> {
    const beganMs = monotonicMs();
    const answer = await outcomeOf(api.request({ ...request, timeoutMs: requestTimeoutMs }));
    const outcome: Outcome = isFailedTest(answer) ? { kind: "conflict" } : answer;
    if (request.method === "GET") reads++;
    else count(kind, outcome.kind);
    if (outcome.kind === "unavailable") gate.failed(beganMs, outcome.retryAfterMs);
    else gate.succeeded();
    return outcome;
  }

  function count(kind: StoredKind, outcome: Outcome["kind"]): void {
    const name = `${kind} ${outcome}`;
    counts.set(name, { kind, outcome, count: (counts.get(name)?.count ?? 0) + 1 });
  }

  async function succeed(target: Target, { base, patch, desired, effect }: Write, object: unknown): Promise<void> {
    const { key, kind, objectKey, version } = target;
    const stored = observedOf(object);
    const track = tracks.ensure(key);
    calm(track);
    advance(key, stored);
    complaints.written(resourceOf(target));
    logger.debug({ kind, key: objectKey, fields: Object.keys(patch) }, "status written");
    const undone = track.history.written(effect);
    track.ineffective = ineffectiveIn(target, desired, object);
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
    if (undone === rivalry) await tellOfRivals(target, Object.keys(patch));
  }

  /**
   * Checks whether the server has dropped part of the status that we just wrote, as it does if an older CRD lacks a
   * field. If so, logs that and returns the `effectOf` the remaining patch, which is useless to send.
   */
  function ineffectiveIn({ kind }: Target, desired: DesiredStatus | undefined, object: unknown): string | undefined {
    const stored = observedOf(object);
    const plan = planStatus(desired, { seen: stored, base: stored, controllerName, now: formatTime(options.now()) });
    if (plan.kind !== "write") return undefined;
    complaints.notKept(kind, Object.keys(plan.patch));
    return effectOf(plan.patch);
  }

  function conflict({ key }: Target, resourceVersion: string): void {
    const track = tracks.ensure(key);
    track.conflicts++;
    track.stale = resourceVersion;
    const growing = growingPause(track.conflicts - patientConflicts, conflictPauses) * random();
    tracks.wait(track, track.conflicts <= patientConflicts ? watchPatienceMs : growing, () => readAgain(key));
    // Compare the object again right after this request, since the watch may already have the new version.
    if (track.conflicts <= patientConflicts) busy.set(key, true);
  }

  function fail(target: Target, desired: DesiredStatus | undefined, outcome: Outcome): void {
    const { key } = target;
    if (outcome.kind === "gone") return forget(key);
    complaints.failed(resourceOf(target), outcome);
    // The gate pauses all requests; this one continues afterwards.
    if (outcome.kind === "unavailable") return queue.add(key, true);
    const track = tracks.ensure(key);
    track.failed = desired;
    const pauseMs = growingPause(track.failures, failurePauses) * (0.75 + random() / 2);
    track.failures++;
    tracks.wait(track, pauseMs, () => again(key));
  }

  function tellOfRoom(key: string, desired: DesiredStatus | undefined, status: Status): void {
    if (desired === undefined) return;
    const missing = entriesWithoutRoom(desired.status, status, controllerName);
    const track = missing > 0 ? tracks.ensure(key) : tracks.get(key);
    if (track === undefined) return;
    if (missing > 0 && track.crowded !== true)
      logger.warn({ object: key, missing }, "cannot add entries to a status: other controllers have filled the list");
    track.crowded = missing > 0;
  }

  async function tellOfRivals(target: Target, fields: readonly string[]): Promise<void> {
    const outcome = await send(target, { method: "GET", path: pathOf(target) });
    const rivals = outcome.kind === "done" ? rivalsIn(outcome.object, fieldManager) : [];
    logger.warn(
      { object: target.key, fields, rivals },
      `${rivals[0] ?? "another client"} keeps reverting a status; retrying with increasing delays`,
    );
  }

  const pathOf = ({ kind, objectKey, version }: Target, subresource?: string): string => {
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

  const resourceOf = ({ kind, objectKey }: Target) => ({ ...kinds[kind], kind, key: objectKey });

  const settled = () =>
    new Promise<void>((resolve) => {
      waiters.push(resolve);
      if (!isSlicing) release();
    });

  return {
    update,
    compareAll,
    leave,
    settled,
    stats: () => ({
      writes: [...counts.values()],
      reads,
      inFlight: busy.size,
      queued: queue.size(),
      waiting: tracks.waiting(),
    }),
    close: async () => {
      isClosed = true;
      queue.clear();
      gate.close();
      for (const cancel of departures) cancel();
      await settled();
      tracks.close();
    },
  };
}

function parseKey(key: string): { readonly kind: string; readonly objectKey: string } {
  const blank = key.indexOf(" ");
  return { kind: key.slice(0, blank), objectKey: key.slice(blank + 1) };
}
