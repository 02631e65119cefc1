// Delays watch events so that a route is never served without a guard that was stored before it. Each kind has its own
// watch, which may be late: if a user creates an HTTPFilter and then its route, we may see the route first. So a risky
// change waits for a confirmation round, in which the watches of the kinds that matter to it catch up. Ordering all
// changes by resourceVersion would take seconds, since it needs a bookmark of every kind.
import { isOlderVersion } from "../../kubernetes/index.ts";
import { type Clock, createBackoff, sleep } from "../../../core/lib/index.ts";
import type { Change, StoredKind } from "../../../core/store/index.ts";
import {
  coversServices,
  type ExposureRisk,
  exposureRiskOf,
  hasSameExposure,
  isCustomKind,
  isSameInEffect,
  orderedKinds,
  policyKinds,
  routeKinds,
  selectedLabelsOf,
  selectsServices,
  type StoredResource,
} from "./protection.ts";

/** A change that waits, and the version that it replaces. */
export type DelayedChange = { readonly change: Change; readonly before: StoredResource | undefined };

export type ChangeOrderOptions = {
  /**
   * Makes sure that all changes on which these depend have been passed to `take`. Resolves with the reason if it
   * cannot. `needsServices` says whether Services are among those changes; it may change meanwhile.
   */
  readonly confirm: (
    risk: ExposureRisk,
    delayed: readonly DelayedChange[],
    needsServices: () => boolean,
  ) => Promise<string | undefined>;
  /** Replaces changes that remove a guard, before they are confirmed. Resolves with the reason if it cannot decide. */
  readonly revise: (delayed: readonly DelayedChange[]) => Promise<ReadonlyMap<DelayedChange, Change> | string>;
  readonly onChanges: (changes: readonly Change[]) => void;
  /** Gets what `confirm` or `onChanges` has thrown. */
  readonly onError: (error: unknown) => void;
  readonly clock: Clock;
  readonly random: () => number;
};

export type ChangeOrder = {
  /**
   * Passes the changes on, at once or when it is safe. `isSingle` says that each change stands for exactly one write.
   */
  readonly take: (changes: readonly Change[], isSingle?: boolean) => void;
  /** The newest objects of an ordered kind, by key, including those that are held back. */
  readonly latest: (kind: StoredKind) => ReadonlyMap<string, StoredResource>;
  /** Call it when all kinds are listed. Until then nothing is served, so routes need not wait. */
  readonly begin: () => void;
  /** Resolves when the routes and guards that wait now have been passed on. */
  readonly drained: () => Promise<void>;
  /** The rounds that have not succeeded yet. Each is a new object, with its last failure. */
  readonly rounds: () => readonly ConfirmationRound[];
  readonly hasServiceSelectors: () => boolean;
  readonly close: () => void;
};

export type ConfirmationRound = { failure?: string };

type QueuedChange = {
  change: Change;
  readonly before: StoredResource | undefined;
  readonly name: string;
  readonly serial: number;
  readonly risk: ExposureRisk | undefined;
  /** The resourceVersion, if it can be compared with those of other kinds. */
  readonly version: string | undefined;
  /** The `version` of the first write in this change. Undefined if unknown, as when the change may merge several writes. */
  readonly since: string | undefined;
  /** Set once a risky change is confirmed: all changes on which it depends have a serial number up to this one. */
  horizon?: number;
  /** How many rounds have ended since it was confirmed. */
  rounds: number;
  /** Set if a deletion has waited so long that it no longer waits for other objects. */
  isOverdue?: true;
};

/**
 * A deletion that only stops traffic waits behind earlier changes, so that a route which is replaced or moved to
 * another backend loses no request. But after this time it takes effect even if those changes are stuck.
 */
const deletionWaitMs = 5_000;
/** An object that is edited faster than we can confirm its versions is passed on after this many rounds. */
const maxRounds = 5;

const endpointKinds: ReadonlySet<StoredKind> = new Set(["EndpointSlice", "Pod"]);

/**
 * Holds a change back while it could expose a route: a route waits until its guards are known, and the removal of a
 * guard waits until the routes are known. The two wait in separate rounds, since the second can take longer. All other
 * changes pass at once.
 */
export function createChangeOrder(options: ChangeOrderOptions): ChangeOrder {
  const { onChanges, clock, random } = options;
  const latest = new Map<StoredKind, Map<string, StoredResource>>([...orderedKinds].map((kind) => [kind, new Map()]));
  const serviceSelectors = new Set<string>();
  /** The names of the labels that guards have selected. They stay, since a deleted guard may still be in force. */
  const selectedLabels = new Set<string>();
  const isLabelSelected = (label: string) => selectedLabels.has(label);
  /** While a change is held back, we do not yet know all the guards that it will be served with. */
  const mayBeSelected = (label: string) => queue.length > 0 || isLabelSelected(label);
  const rounds = new Map<ExposureRisk, ConfirmationRound>();
  const closing = new AbortController();
  const drainWaiters = new Map<() => void, number>();
  let queue: QueuedChange[] = [];
  /** The last queued entry of each object that has one. */
  const lastQueuedByObject = new Map<string, QueuedChange>();
  let serial = 0;
  let hasBegun = false;
  let cancelDeletionTimer: (() => void) | undefined;

  /** Returns the version that the change replaces. */
  function noteLatest({ kind, key, object }: Change): StoredResource | undefined {
    const objects = latest.get(kind);
    const before = objects?.get(key);
    if (object === undefined) objects?.delete(key);
    else objects?.set(key, object);
    return before;
  }

  /** Queues a change, unless it can pass at once. */
  function enqueue(change: Change, isSingle: boolean): boolean {
    const { kind, key, object } = change;
    if (endpointKinds.has(kind)) return false;
    const name = `${kind} ${key}`;
    const before = noteLatest(change);
    if (selectsServices(object)) serviceSelectors.add(name);
    for (const label of selectedLabelsOf(object)) selectedLabels.add(label);
    const last = lastQueuedByObject.get(name);
    // Between the versions that two lists show, a route may have been disabled while its guards were replaced.
    if (isSameInEffect(before, object) || (isSingle && hasSameExposure(before, object, mayBeSelected))) {
      if (last !== undefined) last.change = change;
      return last !== undefined;
    }
    const detectedRisk =
      kind === "Service" && serviceSelectors.size === 0
        ? undefined
        : exposureRiskOf(kind, before, object, isLabelSelected);
    const risk = detectedRisk === "opens" && !hasBegun ? undefined : detectedRisk;
    if (risk === undefined && last === undefined && (object !== undefined || queue.length === 0)) return false;
    const version = isCustomKind(kind) ? object?.metadata.resourceVersion : undefined;
    const since = isSingle ? version : undefined;
    const entry: QueuedChange = { change, before, name, serial: ++serial, risk, version, since, rounds: 0 };
    queue.push(entry);
    lastQueuedByObject.set(name, entry);
    if (isRiskFreeDeletion(entry)) startDeletionTimer();
    return true;
  }

  function startDeletionTimer(): void {
    cancelDeletionTimer ??= clock.after(deletionWaitMs, () => {
      cancelDeletionTimer = undefined;
      const deleted = new Map(queue.filter(isRiskFreeDeletion).map((entry) => [entry.name, entry.serial]));
      queue = queue.filter((entry) => entry.serial >= (deleted.get(entry.name) ?? 0));
      for (const entry of queue) entry.isOverdue = true;
      releaseReadyChanges();
    });
  }

  function clearDeletionTimer(): void {
    cancelDeletionTimer?.();
    cancelDeletionTimer = undefined;
  }

  async function confirm(risk: ExposureRisk, entries: readonly QueuedChange[]): Promise<string | undefined> {
    // Revise first: if that finds a namespace deleted, the confirmation then sees that its routes are deleted too.
    const revised = risk === "uncovers" ? await options.revise(entries) : undefined;
    if (typeof revised === "string") return revised;
    for (const entry of entries) {
      const change = revised?.get(entry);
      if (change === undefined) continue;
      entry.change = change;
      if (lastQueuedByObject.get(entry.name) === entry) noteLatest(change);
    }
    const needsServices = () => serviceSelectors.size > 0 || (risk === "uncovers" && entries.some(didProtectServices));
    return await options.confirm(risk, entries, needsServices);
  }

  async function runConfirmationRounds(risk: ExposureRisk): Promise<void> {
    const backoff = createBackoff({ firstMs: 100, maxMs: 2_000, random });
    const unconfirmed = () => queue.filter((entry) => entry.risk === risk && entry.horizon === undefined);
    let round: ConfirmationRound = {};
    for (let entries = unconfirmed(); entries.length > 0 && !closing.signal.aborted; entries = unconfirmed()) {
      rounds.set(risk, round);
      const failure = await confirm(risk, entries).catch((error: unknown) => {
        options.onError(error);
        return String(error);
      });
      if (failure !== undefined) {
        round.failure = failure;
        await sleep(backoff.next(), closing.signal, clock);
        continue;
      }
      for (const entry of queue) if (entry.horizon !== undefined) entry.rounds++;
      for (const entry of entries) entry.horizon = serial;
      round = {};
      backoff.reset();
      releaseReadyChanges();
    }
    rounds.delete(risk);
  }

  function releaseReadyChanges(): void {
    if (closing.signal.aborted) return;
    const waiting = findWaiting(queue);
    const ready = queue.filter((entry) => !waiting.has(entry));
    queue = queue.filter((entry) => waiting.has(entry));
    if (queue.length === 0) clearDeletionTimer();
    for (const entry of ready) if (lastQueuedByObject.get(entry.name) === entry) lastQueuedByObject.delete(entry.name);
    try {
      emitChanges(ready.map(({ change }) => change));
    } catch (error) {
      options.onError(error);
    }
    for (const [resolve, upTo] of drainWaiters)
      if (!queue.some((entry) => entry.serial <= upTo && !isDeletedPolicy(entry)) && drainWaiters.delete(resolve))
        resolve();
  }

  function emitChanges(changes: readonly Change[]): void {
    if (serviceSelectors.size > 0)
      for (const { kind, key } of changes)
        if (!selectsServices(latest.get(kind)?.get(key))) serviceSelectors.delete(`${kind} ${key}`);
    if (changes.length > 0) onChanges(changes);
  }

  return {
    take: (changes, isSingle = false) => {
      const first = queue.length;
      const immediateChanges = changes.filter((change) => !enqueue(change, isSingle));
      for (const { risk } of queue.slice(first))
        if (risk !== undefined && !rounds.has(risk)) void runConfirmationRounds(risk);
      emitChanges(immediateChanges);
    },
    latest: (kind) => latest.get(kind) ?? new Map(),
    begin: () => void (hasBegun = true),
    drained: () =>
      new Promise((resolve) => {
        drainWaiters.set(resolve, serial);
        releaseReadyChanges();
      }),
    rounds: () => [...rounds.values()],
    hasServiceSelectors: () => serviceSelectors.size > 0,
    close: () => {
      closing.abort();
      clearDeletionTimer();
    },
  };
}

const didProtectServices = ({ before }: QueuedChange): boolean => coversServices(before);

const isRiskFreeDeletion = ({ change, risk }: QueuedChange): boolean =>
  change.object === undefined && risk === undefined;

const isDeletedPolicy = ({ change }: QueuedChange): boolean =>
  change.object === undefined && policyKinds.includes(change.kind);

/**
 * Returns the entries that must stay in the queue: those that are not confirmed, and those that must not overtake them.
 */
function findWaiting(queue: readonly QueuedChange[]): ReadonlySet<QueuedChange> {
  const waiting = new Set(queue.filter(({ risk, horizon }) => risk !== undefined && horizon === undefined));
  const starved = new Set(queue.filter(({ rounds }) => rounds >= maxRounds).map(({ name }) => name));
  for (let size = 0; size < waiting.size;) {
    size = waiting.size;
    const ordered = queue.filter((entry) => waiting.has(entry));
    const firstSerialByObject = new Map(ordered.toReversed().map(({ name, serial }) => [name, serial]));
    const blockingChanges = ordered.filter((entry) => orderedKinds.has(entry.change.kind) && !isDeletedPolicy(entry));
    const mayPrecede = {
      opens: createStoredEarlierTest(
        blockingChanges.filter(({ change }) => change.object !== undefined && !routeKinds.includes(change.kind)),
      ),
      uncovers: createStoredEarlierTest(blockingChanges),
    };
    for (const entry of queue) {
      const { name, serial, risk, horizon = 0, isOverdue } = entry;
      // A version that was replaced while it was held back may have had a guard that was created and deleted without
      // our seeing it.
      const isReplaced =
        (firstSerialByObject.get(name) ?? Infinity) <= Math.max(serial, starved.has(name) ? 0 : horizon);
      const isBehind =
        risk === undefined
          ? isRiskFreeDeletion(entry) && !isOverdue && (ordered[0]?.serial ?? Infinity) < serial
          : mayPrecede[risk](entry);
      if (isReplaced || isBehind) waiting.add(entry);
    }
  }
  return waiting;
}

/** Returns a test for whether one of the causes may have been stored before a confirmed entry. */
function createStoredEarlierTest(blockingChanges: readonly QueuedChange[]): (entry: QueuedChange) => boolean {
  /** For each horizon, the oldest of the causes that had arrived by then. */
  const oldest = new Map<number, QueuedChange | undefined>();
  const older = (one: QueuedChange, other: QueuedChange) =>
    one.since === undefined || isOlderVersion(one.since, other.since) ? one : other;
  return ({ horizon = 0, version }) => {
    if (!oldest.has(horizon)) {
      const arrived = blockingChanges.filter(({ serial }) => serial <= horizon);
      oldest.set(horizon, arrived.length === 0 ? undefined : arrived.reduce(older));
    }
    const oldestBlocker = oldest.get(horizon);
    return oldestBlocker !== undefined && isOlderVersion(version, oldestBlocker.since) !== true;
  };
}
