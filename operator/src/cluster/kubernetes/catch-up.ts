// Waits until a Kubernetes watch has delivered all that was stored before the call. A watch never says that it is up to
// date, so there are three ways to find out:
// - With few objects, list their metadata, and wait until we know each in that version.
// - With many, write to a marker (a dummy object of the kind), and wait for the event of that write.
// - Otherwise, open a second, short watch, whose closing bookmark advances our resourceVersion.
import { type Clock, sleep, sumOf } from "../../core/lib/index.ts";
import { apiFailure, isSuccess } from "./api-failure.ts";
import { type ApiResponse, ApiUnreachableError } from "./api-server.ts";
import { createPagedList, createPageSize, type ListPage } from "./listing.ts";
import type { MarkerWrite } from "./marker.ts";
import { keyOfRaw } from "./raw-object.ts";
import { failureKindOf, type ReadError } from "./read-failure.ts";
import { isOlderVersion, staleListDelaysMs } from "./versions.ts";

/** A part of a kind: all objects of a namespace, or one object. */
export type CatchUpScope = { readonly namespace: string; readonly name?: string };

export type CatchUpOptions = {
  /** The only objects that matter. Default: all. */
  readonly scopes?: readonly CatchUpScope[] | undefined;
  /** If there are too many objects to compare, it is enough for the watch to have reached this resourceVersion. */
  readonly enough?: string | undefined;
  /** A resourceVersion of another kind in the same etcd. A list that is older than this proves nothing. */
  readonly notBefore?: string | undefined;
  /**
   * Like `notBefore`, for a kind that may be in a separate etcd. A list that stays older is accepted after a few
   * seconds.
   */
  readonly likelyNotBefore?: string | undefined;
};

/** The list-watch that has to catch up. */
export type CatchUpTarget = {
  /** The last reported resourceVersion of each object. */
  readonly known: ReadonlyMap<string, string>;
  /** The resourceVersion up to which everything was reported. Undefined while a list is needed. */
  readonly position: () => string | undefined;
  /** The newest resourceVersion of any list or event. */
  readonly newest: () => string | undefined;
  readonly onListed: (version: string) => void;
  /** Writes to the kind's marker, if it has one. */
  readonly mark: () => Promise<MarkerWrite | undefined>;
  readonly sendsBookmarks: () => boolean;
  readonly listMetadata: (scope: CatchUpScope | undefined, limit: number) => Promise<ApiResponse>;
  /** Opens a second watch from the position. The server ends it after this time, and may send a bookmark 2 s before. */
  readonly openSecondWatch: (seconds: number, signal: AbortSignal) => Promise<void>;
  /** Starts a new list, unless one is being read. */
  readonly listAgain: () => void;
  /** Called if the server's resourceVersion stays older than the newest one. */
  readonly onRewind: () => void;
  readonly clock: Clock;
  readonly closed: AbortSignal;
};

export type CatchUp = {
  /** Resolves once everything that was stored before the call has been reported, or with the reason why that failed. */
  readonly run: (options?: CatchUpOptions) => Promise<ReadError | undefined>;
  /** Call it when the known objects or the position have changed, when an attempt has failed, and after closing. */
  readonly notify: (failure?: ReadError) => void;
};

/** Up to this number of objects, one list of all costs no more than a list for each scope, or a write. */
export const smallKindMaxObjects = 100;
const maxScopes = 20;
/** With more objects we wait for a bookmark, which takes a second or two, but costs the same for any number. */
const maxComparedObjects = 500;
/** How long a healthy watch may take to deliver what the list has shown. */
const watchLagMs = 50;
/** How long a healthy watch may take to deliver a write to the marker. */
const markerTimeoutMs = 500;
/**
 * The durations of the second watch. Our list makes the API server's cache ask etcd for its progress, so the first
 * bookmark usually suffices. If the watch reaches a different API server, that one hears from etcd only every few
 * seconds.
 */
const secondWatchSeconds = [3, 5];

type MetadataList = { readonly kind: "listed"; readonly page: ListPage; readonly version: string };

export function createCatchUp(target: CatchUpTarget): CatchUp {
  const { known, position, clock, closed } = target;
  const waiters = new Set<(failure?: ReadError) => void>();
  /** Whether the last list stayed older than `likelyNotBefore`, so that waiting for the next one would be pointless. */
  let isSeparateEtcd = false;

  /** Waits until a condition holds, an attempt fails, or the action that `start` begins is over. */
  function waitUntil(isDone: () => boolean, start?: (onEnd: () => void) => () => void): Promise<ReadError | undefined> {
    if (closed.aborted || isDone()) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      const end = (failure?: ReadError) => {
        if (!waiters.delete(check)) return;
        stop?.();
        resolve(failure);
      };
      const check = (failure?: ReadError) => (closed.aborted || isDone() ? end() : failure && end(failure));
      waiters.add(check);
      const stop = start?.(() => end());
    });
  }

  const secondWatch = (seconds: number) => (onEnd: () => void) => {
    const stopping = new AbortController();
    void target.openSecondWatch(seconds, stopping.signal).then(onEnd);
    return () => stopping.abort();
  };

  function keysIn(scope: CatchUpScope | undefined): readonly string[] {
    if (scope?.name !== undefined) return [`${scope.namespace}/${scope.name}`];
    const prefix = scope === undefined ? "" : `${scope.namespace}/`;
    return [...known.keys()].filter((key) => key.startsWith(prefix));
  }

  const countIn = (scope: CatchUpScope | undefined) => (scope === undefined ? known.size : keysIn(scope).length);

  /** Returns a test for whether each object is known as it is listed, or in a later version. */
  function createCaughtUpTest(
    listed: ReadonlyMap<string, string>,
    version: string,
    scope: CatchUpScope | undefined,
  ): () => boolean {
    let differing = [...listed.keys(), ...keysIn(scope)];
    // Until a new list is complete, a higher version may also be one from before a restore of etcd.
    const isLater = (key: string) => position() !== undefined && isOlderVersion(version, known.get(key));
    return () => {
      differing = differing.filter((key) => known.get(key) !== listed.get(key) && !isLater(key));
      return differing.length === 0;
    };
  }

  /** Confirms by a write to the marker. Resolves with false if we have to compare lists instead. */
  async function confirmByMarkerWrite(): Promise<boolean> {
    const before = position();
    const markerWrite = before === undefined ? undefined : await target.mark();
    if (markerWrite === undefined || isOlderVersion(before, markerWrite.version) !== true) return false;
    const hasArrived = () =>
      position() !== undefined && isOlderVersion(known.get(markerWrite.key), markerWrite.version) === false;
    await waitUntil(hasArrived, (onEnd) => clock.after(markerTimeoutMs, onEnd));
    return hasArrived();
  }

  async function listScope(scope: CatchUpScope | undefined, limit: number): Promise<MetadataList | ReadError> {
    const response = await target.listMetadata(scope, limit);
    if (!isSuccess(response)) return { kind: failureKindOf(response), message: apiFailure(response) };
    const listing = createPagedList(createPageSize(), false);
    const page = listing.read(response);
    const version = listing.resourceVersion();
    if (page === undefined || version === undefined) return { kind: "refused", message: "the response is not a list" };
    return { kind: "listed", page, version };
  }

  /** Repeats a list while it is older than what we had seen before. */
  async function listUntilFresh(
    scope: CatchUpScope | undefined,
    limit: number,
    options: CatchUpOptions,
  ): Promise<MetadataList | ReadError> {
    const newestSeen = target.newest();
    for (let attempt = 0; ; attempt++) {
      const listed = await listScope(scope, limit);
      if (listed.kind !== "listed") return listed;
      const isBehind = (minVersion: string | undefined) => isOlderVersion(listed.version, minVersion);
      const delayMs = staleListDelaysMs[attempt];
      if (
        delayMs !== undefined &&
        [newestSeen, options.notBefore, isSeparateEtcd ? undefined : options.likelyNotBefore].some(isBehind)
      ) {
        await sleep(delayMs, closed, clock);
        continue;
      }
      // The list-watch may have noticed the restore of etcd meanwhile, through a full list.
      if (isBehind(newestSeen) && !isOlderVersion(target.newest(), newestSeen)) target.onRewind();
      if (isBehind(newestSeen) || isBehind(options.notBefore))
        return { kind: "refused", message: "the API server's list is older than changes that it has sent" };
      isSeparateEtcd = isBehind(options.likelyNotBefore) ?? isSeparateEtcd;
      return listed;
    }
  }

  async function confirmByList(
    scope: CatchUpScope | undefined,
    options: CatchUpOptions,
  ): Promise<ReadError | undefined> {
    const hasTooManyToCompare = countIn(scope) > maxComparedObjects;
    if (hasTooManyToCompare && isOlderVersion(position(), options.enough) === false) return undefined;
    const current = await listUntilFresh(scope, hasTooManyToCompare ? 1 : maxComparedObjects, options);
    if (current.kind !== "listed") return current;
    const { page, version } = current;
    target.onListed(version);
    const hasReachedListVersion = () => isOlderVersion(position(), version) === false;
    const listed = new Map(page.objects.map((object) => [keyOfRaw(object), object.metadata.resourceVersion]));
    // Comparing objects is stricter than comparing the position: it also fails if etcd was restored and we have not
    // noticed yet.
    const isDone = page.isLast ? createCaughtUpTest(listed, version, scope) : hasReachedListVersion;
    if (page.isLast) await waitUntil(isDone, (onEnd) => clock.after(watchLagMs, onEnd));
    return await waitForWatch(isDone, hasReachedListVersion);
  }

  async function waitForWatch(
    isDone: () => boolean,
    hasReachedListVersion: () => boolean,
  ): Promise<ReadError | undefined> {
    const isListed = () => isDone() || position() !== undefined;
    for (const seconds of [...secondWatchSeconds, undefined]) {
      if (closed.aborted || isDone()) return undefined;
      if (position() === undefined) target.listAgain();
      const failure = await waitUntil(isListed);
      if (failure !== undefined) return failure;
      // A comparison needs only events, but the position of an idle kind advances only with a bookmark.
      if (seconds === undefined || (isDone === hasReachedListVersion && !target.sendsBookmarks())) break;
      await waitUntil(() => isDone() || hasReachedListVersion(), secondWatch(seconds));
    }
    if (closed.aborted || isDone()) return undefined;
    // This list starts after the one that we compare with, so it is at least as new.
    target.listAgain();
    return await waitUntil(isListed);
  }

  return {
    run: async (options = {}) => {
      const { scopes } = options;
      const listsWholeKind = scopes === undefined || known.size <= smallKindMaxObjects || scopes.length > maxScopes;
      const parts = listsWholeKind ? [undefined] : scopes;
      const compared = sumOf(parts, countIn);
      if (compared > smallKindMaxObjects && options.enough === undefined && (await confirmByMarkerWrite()))
        return undefined;
      try {
        const failures = await Promise.all(parts.map((scope) => confirmByList(scope, options)));
        return failures.find((failure) => failure !== undefined);
      } catch (error) {
        if (!(error instanceof ApiUnreachableError)) throw error;
        return closed.aborted ? undefined : { kind: "unreachable", message: error.message };
      }
    },
    notify: (failure) => {
      for (const waiter of waiters) waiter(failure);
    },
  };
}
