// Our informer: lists and watches one Kubernetes kind. We use neither `Watch` nor the informer of client-node 2.0.
// `Watch` swallows the exceptions of its callback, and ends a watch after 30 s of silence, although bookmarks come once
// a minute. The informer does not paginate, and keeps a second copy of every object. Streaming lists
// (`sendInitialEvents`) would not spare us pagination, since not every server has them. Each watch has its own HTTP/1.1
// connection: on a shared HTTP/2 connection, one lost packet would delay all watches, and one break would end them all.
import { setImmediate } from "node:timers/promises";
import { createBackoff, systemClock } from "../../core/lib/index.ts";
import { apiFailure, isSuccess } from "./api-failure.ts";
import type { ApiRequest, ApiResponse } from "./api-server.ts";
import { type CatchUpScope, createCatchUp, smallKindMaxObjects } from "./catch-up.ts";
import type { ListWatch, ListWatchOptions, ObjectEvent } from "./list-watch-types.ts";
import { createPagedList, createPageSize, type PagedList } from "./listing.ts";
import { createMarkerWriter } from "./marker.ts";
import { type AttemptOutcome, outcomeOfError, outcomeOfResponse, WatchInterruption } from "./attempt-outcome.ts";
import { keyOfRaw, type RawObject } from "./raw-object.ts";
import { createReadFailureTracker, failureKindOf, quietLogger } from "./read-failure.ts";
import { namespacedPath } from "./resource-path.ts";
import { keepProcessAlive } from "./stay.ts";
import { isOlderVersion, newestVersionOf, staleListDelaysMs } from "./versions.ts";
import { parseWatchEvent, type WatchEvent } from "./watch-event.ts";
import { bookmarkIntervalSeconds, createWatchTimeouts } from "./watch-times.ts";

export type { ListWatch, ListWatchOptions, ListWatchState, ObjectEvent } from "./list-watch-types.ts";

/** Objects are handed over in batches of this size; after `sliceMs` the event loop runs other work. */
const batchSize = 50;
const sliceMs = 4;
const listTimeoutMs = 60_000;
/** A watch that ends within this time without any event counts as a failure. */
const minHealthyWatchMs = 5_000;
const catchUpTimeoutMs = 10_000;
/** How long after its timeout a watch may still send events or end. */
const timeoutSlackMs = 5_000;
/**
 * After this many failures to get a page, the list starts again: a server may reject the continue token of another
 * server forever.
 */
const maxPageFailures = 3;
/**
 * The API server returns 429 while it fills its cache, as after each change of a CRD. So this many 429s in a row are
 * not reported as a failure.
 */
const maxQuietThrottles = 3;
const minDelayMs = 100;
const maxRetryAfterMs = 60_000;

/**
 * Reports all objects of a kind and their changes until it is closed: reads the list, then watches. If a watch cannot
 * continue, it compares a new list with the last known state and reports only the differences, deletions included.
 *
 * A watch is resumed only if it ended at its timeout. After any other end, etcd may have been restored from a backup,
 * and the API server would accept our resourceVersion although it now stands for another history.
 */
export function createListWatch(options: ListWatchOptions): ListWatch {
  const { api, name, selectors, logger, clock = systemClock, random = Math.random } = options;
  const { parse = JSON.parse } = options;
  const now = clock.now ?? (() => performance.now());
  /** The last reported resourceVersion of each object. */
  const knownVersions = new Map<string, string>();
  const pageSize = createPageSize();
  const backoff = createBackoff({ firstMs: 200, maxMs: 10_000, random });
  /** The slower backoff for failures that last until somebody fixes them, such as missing permissions. */
  const slowBackoff = createBackoff({ firstMs: 500, maxMs: 30_000, random });
  const failures = createReadFailureTracker(name, options.isOptional ? quietLogger(logger) : logger, () =>
    options.onState?.(),
  );
  const watchTimeouts = createWatchTimeouts(now);
  const writeMarker = createMarkerWriter(api, options.marker, now);
  let path = options.path;
  /** The list that is being read. It is kept when a page fails, so that only this page is repeated. */
  let pagedList: PagedList | undefined;
  /** The resourceVersion from which to watch; undefined: read the list first. */
  let watchFromVersion: string | undefined;
  /** The newest resourceVersion of any list or event. A later list must not be older. */
  let newestSeenVersion: string | undefined;
  /** Consecutive lists that were older. */
  let staleListCount = 0;
  /** Whether a second watch can expect a bookmark. Kubernetes promises none. */
  let sendsBookmarks = true;
  /** The position that a second watch has reached. The first watch must not repeat the events up to there. */
  let secondWatchVersion: string | undefined;
  let listedVersion: string | undefined;
  let lastLineMs = Number.NEGATIVE_INFINITY;
  let lastPageMs = Number.NEGATIVE_INFINITY;
  /** Consecutive lists that could not be completed. */
  let incompleteListCount = 0;
  let pageFailures = 0;
  let throttledCount = 0;
  /** Whether this attempt received anything. */
  let sawActivity = false;
  let lists = 0;
  let watches = 0;
  let lastEventAtMs: number | undefined;
  let attempt = new AbortController();
  let endBackoff: (() => void) | undefined;
  const closing = new AbortController();
  const catchUp = createCatchUp({
    known: knownVersions,
    clock,
    closed: closing.signal,
    position: () => watchFromVersion,
    newest: () => newestSeenVersion,
    onListed: noteVersion,
    listMetadata,
    mark: () => writeMarker(path),
    sendsBookmarks: () => sendsBookmarks,
    openSecondWatch,
    listAgain: () => (watchFromVersion === undefined ? endBackoff?.() : abortAndRelist()),
    onRewind: () => {
      staleListCount = staleListDelaysMs.length;
      invalidateVersions();
      abortAndRelist();
      options.onRewind?.();
    },
  });

  async function runListWatchLoop(): Promise<void> {
    while (!closing.signal.aborted) {
      attempt = new AbortController();
      sawActivity = false;
      const { signal } = attempt;
      const started = now();
      const outcome = await (watchFromVersion === undefined ? list(signal) : watch(watchFromVersion, signal)).catch(
        outcomeOfError,
      );
      // `abortAndRelist` or `close` ended the attempt.
      if (signal.aborted) continue;
      const delayMs = handleOutcome(outcome, now() - started);
      catchUp.notify(outcome.kind === "listed" ? undefined : failures.current());
      if (delayMs > 0) await sleep(delayMs);
    }
  }

  async function list(signal: AbortSignal): Promise<AttemptOutcome> {
    if (pagedList === undefined) {
      lists++;
      // If two lists in a row could not be completed, read the next one without pages.
      pagedList = createPagedList(pageSize, incompleteListCount > 1);
    }
    const { query, read, seen, resourceVersion } = pagedList;
    /** What the first page must not be older than. */
    let minVersion = resourceVersion() === undefined ? newestSeenVersion : undefined;
    const nextPage = () => api.request({ ...requestOf(query(), signal, "List"), parse, timeoutMs: listTimeoutMs });
    for (let response: ApiResponse | undefined = await nextPage(); response !== undefined;) {
      signal.throwIfAborted();
      if (!isSuccess(response)) return outcomeOfResponse(response);
      const page = read(response);
      if (page === undefined) return { kind: "unreadable", message: "the response is not a list" };
      failures.settled();
      pageFailures = 0;
      lastPageMs = now();
      if (isOlderVersion(resourceVersion(), minVersion)) {
        // Do this even if the next list is new enough: a restored etcd may have passed our version by then.
        invalidateVersions();
        const waitMs = staleListDelaysMs[staleListCount++];
        if (waitMs !== undefined) return { kind: "late", delayMs: waitMs };
        logger.info(
          {},
          `${name}: the API server has gone back to an earlier state, as after a restore of etcd; listing again`,
        );
        newestSeenVersion = undefined;
      }
      [minVersion, staleListCount] = [undefined, 0];
      noteVersion(resourceVersion());
      // Request the next page now, so that the server prepares it while we process this one. A failure of that request
      // is thrown only after this page is finished.
      const next = page.isLast ? undefined : nextPage();
      next?.catch(() => undefined);
      await emitPage(page.objects, signal);
      response = await next;
    }
    signal.throwIfAborted();
    emit([...knownVersions.keys()].filter((key) => !seen.has(key)).map((key) => ({ kind: "gone", key })));
    signal.throwIfAborted();
    watchFromVersion = resourceVersion();
    return { kind: "listed" };
  }

  async function emitPage(objects: readonly RawObject[], signal: AbortSignal): Promise<void> {
    let since = now();
    for (let at = 0; at < objects.length; at += batchSize) {
      emit(objects.slice(at, at + batchSize).flatMap(presentEvent));
      if (now() - since < sliceMs) continue;
      await setImmediate();
      signal.throwIfAborted();
      since = now();
    }
  }

  async function watch(from: string, signal: AbortSignal): Promise<AttemptOutcome> {
    watches++;
    const seconds = watchTimeouts.nextSeconds(knownVersions.size <= smallKindMaxObjects);
    let hadBookmark = false;
    const endMs = now() + seconds * 1_000;
    const onLine = (line: string) => {
      if (signal.aborted) return;
      if (now() > endMs + timeoutSlackMs) throw new WatchInterruption({ kind: "untimely" });
      lastLineMs = now();
      const event = parseWatchEvent(line, parse);
      hadBookmark ||= event.kind === "bookmark" && event.resourceVersion !== watchFromVersion;
      handleEvent(event, secondWatchVersion);
    };
    const response = await api.stream(watchRequest(from, seconds, signal), onLine, failures.settled);
    if (!isSuccess(response)) return outcomeOfResponse(response);
    if (now() < endMs - 1_000 || now() > endMs + timeoutSlackMs) return { kind: "untimely" };
    watchTimeouts.ended(hadBookmark);
    return { kind: "ended" };
  }

  /**
   * Opens a second watch. The first one keeps running, because only how it ends shows whether the server's history is
   * still the same.
   */
  async function openSecondWatch(seconds: number, signal: AbortSignal): Promise<void> {
    const listsBefore = lists;
    let hadBookmark = false;
    const onLine = (line: string) => {
      if (signal.aborted || watchFromVersion === undefined || lists !== listsBefore)
        throw new WatchInterruption({ kind: "ended" });
      const event = parseWatchEvent(line, parse);
      hadBookmark ||= event.kind === "bookmark";
      handleEvent(event, watchFromVersion);
      secondWatchVersion = watchFromVersion;
    };
    if (watchFromVersion === undefined) return;
    const outcome = await api
      .stream(watchRequest(watchFromVersion, seconds, signal), onLine)
      .then(outcomeOfResponse, outcomeOfError);
    if (outcome.kind === "response") sendsBookmarks = hadBookmark;
    if (outcome.kind === "failed" && !signal.aborted) abortAndRelist();
  }

  function watchRequest(resourceVersion: string, timeoutSeconds: number, signal: AbortSignal): ApiRequest {
    const query = { watch: true, allowWatchBookmarks: true, resourceVersion, timeoutSeconds };
    const { silenceMs = Math.min(timeoutSeconds, bookmarkIntervalSeconds) * 1_000 + timeoutSlackMs } = options;
    return { ...requestOf(query, signal, ""), timeoutMs: silenceMs };
  }

  function listMetadata(scope: CatchUpScope | undefined, limit: number): Promise<ApiResponse> {
    const query = { limit, ...(scope?.name !== undefined && { fieldSelector: `metadata.name=${scope.name}` }) };
    return api.request({
      ...requestOf(query, closing.signal, "List", true),
      ...(scope !== undefined && { path: namespacedPath(scope.namespace, path) }),
      parse,
      timeoutMs: catchUpTimeoutMs,
    });
  }

  /**
   * Processes an event of a watch, unless the other watch has already delivered it, that is, up to `deliveredVersion`.
   */
  function handleEvent(event: WatchEvent, deliveredVersion: string | undefined): void {
    if (event.kind === "unreadable") throw new WatchInterruption(event);
    if (event.kind === "error") throw new WatchInterruption(outcomeOfResponse(event.response));
    lastEventAtMs = Date.now();
    sawActivity = true;
    const version = event.kind === "bookmark" ? event.resourceVersion : event.object.metadata.resourceVersion;
    sendsBookmarks ||= event.kind === "bookmark";
    if (isOlderVersion(deliveredVersion, version) === false) return;
    noteVersion(version);
    if (event.kind !== "bookmark")
      emit(event.kind === "present" ? presentEvent(event.object) : goneEvent(keyOfRaw(event.object)), "watch");
    // The consumer may have asked for a new list.
    if (watchFromVersion !== undefined) watchFromVersion = version;
    catchUp.notify();
  }

  function noteVersion(version: string | undefined): void {
    newestSeenVersion = newestVersionOf([newestSeenVersion, version]);
  }

  /**
   * After a restore of etcd, a resourceVersion may stand for other content, so the known versions are blanked, and the
   * next list reports every object.
   */
  function invalidateVersions(): void {
    for (const key of knownVersions.keys()) knownVersions.set(key, "");
  }

  function presentEvent(object: RawObject): readonly ObjectEvent[] {
    const key = keyOfRaw(object);
    return knownVersions.get(key) === object.metadata.resourceVersion ? [] : [{ kind: "present", key, object }];
  }

  const goneEvent = (key: string): readonly ObjectEvent[] => (knownVersions.has(key) ? [{ kind: "gone", key }] : []);

  function emit(events: readonly ObjectEvent[], origin?: "watch"): void {
    if (events.length === 0) return;
    lastEventAtMs = Date.now();
    // Record the versions first, because `onEvents` may change the objects.
    for (const event of events) {
      if (event.kind === "gone") knownVersions.delete(event.key);
      else knownVersions.set(event.key, event.object.metadata.resourceVersion);
    }
    try {
      options.onEvents(events, origin);
    } catch (error) {
      // The callback may have processed part of the events, so everything is reported again, deletions included.
      for (const { key } of events) knownVersions.set(key, "");
      invalidateVersions();
      throw new WatchInterruption({ kind: "failed", error });
    }
  }

  /** Decides what follows an attempt. Returns how long to wait before the next one. */
  function handleOutcome(outcome: AttemptOutcome, tookMs: number): number {
    // Reset the backoff only after a watch has received something or lasted a while: lists may succeed while watches
    // fail.
    if (sawActivity || (watchFromVersion !== undefined && tookMs >= minHealthyWatchMs)) {
      backoff.reset();
      slowBackoff.reset();
      throttledCount = 0;
    }
    if (outcome.kind === "untimely" || outcome.kind === "unreachable") recordDisconnect(tookMs);
    switch (outcome.kind) {
      case "listed":
        return handleListDone();
      case "late":
        resetForRelist();
        return outcome.delayMs;
      case "ended":
        return delayAfter(tookMs);
      case "untimely":
      case "expired":
        logger.debug({}, `${name}: the watch cannot continue, listing again`);
        if (watchFromVersion === undefined) incompleteListCount++;
        resetForRelist();
        return delayAfter(tookMs);
      case "response":
        return handleResponse(outcome.response);
      case "unreadable":
      case "unreachable":
        countFailure();
        failures.note(outcome.kind === "unreadable" ? "refused" : "unreachable", outcome.message);
        return backoff.next();
      case "failed":
        resetForRelist();
        logger.error({ err: outcome.error }, `${name}: failed to process objects; this is a bug; listing again`);
        failures.note("failed", String(outcome.error));
        return slowBackoff.next();
    }
  }

  function recordDisconnect(ageMs: number): void {
    if (watchFromVersion === undefined) return watchTimeouts.excuse();
    const limitMs = watchTimeouts.cut(ageMs, Math.min(ageMs, now() - lastLineMs));
    if (limitMs !== undefined)
      logger.info({}, `${name}: watches break after ${Math.round(limitMs / 1_000)} s, so their timeout is now shorter`);
  }

  /**
   * How long to wait before the next attempt. There is no delay after a long watch, but always one after a short
   * attempt, whatever the response was.
   */
  function delayAfter(tookMs: number): number {
    if (tookMs >= minHealthyWatchMs) return 0;
    return sawActivity ? minDelayMs : backoff.next();
  }

  function handleListDone(): number {
    pagedList = undefined;
    incompleteListCount = 0;
    const isFirst = listedVersion === undefined;
    listedVersion = watchFromVersion;
    if (isFirst) options.onState?.();
    return 0;
  }

  function handleResponse(response: ApiResponse): number {
    const { status, retryAfterMs = 0 } = response;
    const isThrottled = status === 429 && ++throttledCount <= maxQuietThrottles;
    if (isThrottled) logger.debug({}, `${name}: ${apiFailure(response)}`);
    else failures.note(failureKindOf(response), apiFailure(response));
    // A missing kind is listed anew, because it may return with other objects, and a watch would miss the deletions.
    if (status === 404) resetForRelist();
    else if (!isThrottled || watchFromVersion === undefined) countFailure();
    const delayMs = status >= 401 && status <= 404 ? slowBackoff.next() : backoff.next();
    return Math.max(delayMs, Math.min(retryAfterMs, maxRetryAfterMs));
  }

  /** A failed watch needs a new list. So do too many failures of a page after the first, or of a list without pages. */
  function countFailure(): void {
    if (watchFromVersion !== undefined) return resetForRelist();
    if (pagedList === undefined || (!pagedList.isWhole && pagedList.resourceVersion() === undefined)) return;
    if (++pageFailures < maxPageFailures) return;
    logger.debug({}, `${name}: the list's continue token has expired, listing again`);
    // If reading without pages fails, try pages again.
    incompleteListCount = pagedList.isWhole ? 0 : incompleteListCount + 1;
    resetForRelist();
  }

  function resetForRelist(): void {
    [pagedList, watchFromVersion, secondWatchVersion] = [undefined, undefined, undefined];
    pageFailures = 0;
  }

  function abortAndRelist(): void {
    resetForRelist();
    attempt.abort();
    endBackoff?.();
  }

  function requestOf(
    query: ApiRequest["query"],
    signal: AbortSignal,
    suffix: "List" | "",
    isMetadata = options.metadataOnly,
  ): ApiRequest {
    const accept = `application/json;as=PartialObjectMetadata${suffix};g=meta.k8s.io;v=v1`;
    const request = { method: "GET", path, query: { ...selectors, ...query }, signal } as const;
    return isMetadata ? { ...request, accept } : request;
  }

  function sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        cancel();
        endBackoff = undefined;
        resolve();
      };
      const cancel = clock.after(ms, end);
      endBackoff = end;
    });
  }

  const releaseKeepAlive = keepProcessAlive();
  void runListWatchLoop();
  return {
    state: () => {
      const trouble = failures.current();
      return {
        isListed: listedVersion !== undefined,
        ...(listedVersion !== undefined && {
          listedVersion,
          ...(watchFromVersion === undefined && { isListingAgain: true }),
        }),
        // While we cannot list, we would not notice a restore of etcd, so we report no version.
        newestVersion: trouble?.kind === "forbidden" || trouble?.kind === "missing" ? undefined : newestSeenVersion,
        objects: knownVersions.size,
        lists,
        watches,
        ...(lastEventAtMs !== undefined && { lastSign: lastEventAtMs }),
        ...(trouble !== undefined && { trouble }),
      };
    },
    keys: () => knownVersions.keys(),
    doubt: (key) => void knownVersions.set(key, ""),
    moveTo: (to) => {
      if (to === path) return;
      path = to;
      abortAndRelist();
    },
    catchUp: catchUp.run,
    refresh: (withinMs) => (now() - lastPageMs < withinMs ? endBackoff?.() : abortAndRelist()),
    retry: () => endBackoff?.(),
    close: () => {
      releaseKeepAlive();
      closing.abort();
      catchUp.notify();
      attempt.abort();
      endBackoff?.();
    },
  };
}
