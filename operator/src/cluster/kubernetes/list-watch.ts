// We do not use the `Watch` and the informer of @kubernetes/client-node 2.0. `Watch` swallows the exceptions of its
// callback, and ends a watch after 30 s of silence, although bookmarks come once a minute. The informer does not
// paginate, and keeps a second copy of every object. Streaming lists (`sendInitialEvents`) would not spare us
// pagination, since not every server has them. Each watch has its own HTTP/1.1 connection: on a shared HTTP/2
// connection, one lost packet would delay all watches, and one break would end them all.
import { setImmediate } from "node:timers/promises";
import { createBackoff, type Clock, type Logger, silentLogger, systemClock } from "../../core/lib/index.ts";
import { apiFailure, isSuccess } from "./api-failure.ts";
import { type ApiRequest, type ApiResponse, type ApiServer, ApiUnreachableError } from "./api-server.ts";
import { createListing, createPageSize, type Listing } from "./listing.ts";
import { keyOfRaw, type RawObject } from "./raw-object.ts";
import { stayAlive } from "./stay.ts";
import { createReadFailures, type ReadFailure } from "./read-failure.ts";
import { parseWatchEvent, type WatchEvent } from "./watch-event.ts";

/** An object exists in this form, or was deleted. */
export type ObjectEvent =
  | { readonly kind: "present"; readonly key: string; readonly object: RawObject }
  | { readonly kind: "gone"; readonly key: string };

export type ListWatchOptions = {
  readonly api: ApiServer;
  /** The path of the list, for example `/apis/apps/v1/deployments`. */
  readonly path: string;
  /** The kind, for logs: `HTTPRoute`. */
  readonly name: string;
  /** `labelSelector`, `fieldSelector`. */
  readonly selectors?: Readonly<Record<string, string>>;
  /** Request only apiVersion, kind and metadata of each object. */
  readonly metadataOnly?: boolean;
  /** Reads pages and events. Default: `JSON.parse`. */
  readonly parse?: (text: string) => unknown;
  readonly logger: Logger;
  /** Do not warn if the kind cannot be read, because nothing depends on it. */
  readonly isOptional?: boolean;
  /** Gets the changes in order, and owns the objects. Not called after `close`. */
  readonly onEvents: (events: readonly ObjectEvent[]) => void;
  /** Called when `isListed` or `trouble` of the state has changed. */
  readonly onState?: () => void;
  readonly clock?: Clock;
  /** A source of random numbers in [0, 1). */
  readonly random?: () => number;
  /** A watch that receives nothing for this time is restarted. Bookmarks arrive every minute. Default: 150,000. */
  readonly silenceMs?: number;
};

export type ListWatchState = {
  /** Whether a complete list was read. */
  readonly isListed: boolean;
  readonly objects: number;
  /** How many lists were started. More than one means that a watch could not continue. */
  readonly lists: number;
  /** Watches started. */
  readonly watches: number;
  /** When the last object or bookmark arrived, in milliseconds since 1970. */
  readonly lastSign?: number;
  readonly trouble?: ReadFailure;
};

export type ListWatch = {
  readonly state: () => ListWatchState;
  /** Keys of all known objects. */
  readonly keys: () => Iterable<string>;
  /** Continues with another path for the same objects: another version of the API. */
  readonly moveTo: (path: string) => void;
  /** Ends a pause between two attempts. */
  readonly retry: () => void;
  readonly close: () => void;
};

type Outcome =
  | { readonly kind: "listed" }
  | { readonly kind: "ended" }
  /** The server no longer has the requested resourceVersion or page. */
  | { readonly kind: "expired" }
  | { readonly kind: "answer"; readonly response: ApiResponse }
  | { readonly kind: "unreadable" | "unreachable"; readonly message: string }
  | { readonly kind: "failed"; readonly error: unknown };

/** Thrown from within to end a watch. */
class Interruption extends Error {
  readonly outcome: Outcome;
  constructor(outcome: Outcome) {
    super(outcome.kind);
    this.outcome = outcome;
  }
}

/** Objects are handed over in batches of this size; after `sliceMs` the event loop runs other work. */
const batchSize = 50;
const sliceMs = 4;
const listTimeoutMs = 60_000;
/** A watch that ends within this time without any event counts as a failure. */
const shortMs = 5_000;
/** After this many failures to continue a watch, the list is read again. */
const maxWatchFailures = 3;
/**
 * After this many failures to get a page, the list starts again: a server may reject the continue token of another
 * server forever.
 */
const maxPageFailures = 3;
/**
 * The API server answers 429 while it fills its cache, as after each change of a CRD. So this many 429s in a row are
 * not reported as a failure.
 */
const maxQuietDeferrals = 3;
const minPauseMs = 100;
const maxRetryAfterMs = 60_000;

/**
 * Reports all objects of a kind and their changes until it is closed: reads the list, then watches. If a watch cannot
 * continue, it compares a new list with the last known state and reports only the differences, deletions included.
 */
export function createListWatch(options: ListWatchOptions): ListWatch {
  const { api, name, selectors, logger, clock = systemClock, random = Math.random, silenceMs = 150_000 } = options;
  const { parse = JSON.parse } = options;
  /** The last reported resourceVersion of each object. */
  const known = new Map<string, string>();
  const pageSize = createPageSize();
  const backoff = createBackoff({ firstMs: 200, maxMs: 10_000, random });
  /** The longer pauses for failures that last until somebody fixes them, such as missing permissions. */
  const patience = createBackoff({ firstMs: 500, maxMs: 30_000, random });
  const failures = createReadFailures(name, options.isOptional ? quiet(logger) : logger, () => options.onState?.());
  let path = options.path;
  /** The list that is being read. It is kept when a page fails, so that only this page is repeated. */
  let listing: Listing | undefined;
  /** The resourceVersion from which to watch; undefined: read the list first. */
  let position: string | undefined;
  /** Consecutive lists that could not be completed. */
  let brokenLists = 0;
  let watchFailures = 0;
  let pageFailures = 0;
  let deferrals = 0;
  /** Whether this attempt received anything. */
  let sawSign = false;
  let isListed = false;
  let lists = 0;
  let watches = 0;
  let lastSign: number | undefined;
  let attempt = new AbortController();
  let wake: (() => void) | undefined;
  const closing = new AbortController();

  async function run(): Promise<void> {
    while (!closing.signal.aborted) {
      attempt = new AbortController();
      sawSign = false;
      const { signal } = attempt;
      const started = performance.now();
      const outcome = await (position === undefined ? list(signal) : watch(position, signal)).catch(outcomeOf);
      // `moveTo` or `close` ended the attempt.
      if (signal.aborted) continue;
      const delayMs = conclude(outcome, performance.now() - started);
      if (delayMs > 0) await sleep(delayMs);
    }
  }

  async function list(signal: AbortSignal): Promise<Outcome> {
    if (listing === undefined) {
      lists++;
      // If two lists in a row could not be completed, read the next one without pages.
      listing = createListing(pageSize, brokenLists > 1);
    }
    const { query, read, seen, resourceVersion } = listing;
    const nextPage = () => api.request({ ...requestOf(query(), signal, "List"), parse, timeoutMs: listTimeoutMs });
    for (let response: ApiResponse | undefined = await nextPage(); response !== undefined; ) {
      signal.throwIfAborted();
      if (!isSuccess(response)) return answered(response);
      const page = read(response);
      if (page === undefined) return { kind: "unreadable", message: "the response is not a list" };
      failures.settled();
      pageFailures = 0;
      // Request the next page now, so that the server prepares it while we process this one. A failure of that request
      // is thrown only after this page is finished.
      const next = page.isLast ? undefined : nextPage();
      next?.catch(() => undefined);
      await tellPage(page.objects, signal);
      response = await next;
    }
    tell([...known.keys()].filter((key) => !seen.has(key)).map((key) => ({ kind: "gone", key })));
    position = resourceVersion();
    return { kind: "listed" };
  }

  async function tellPage(objects: readonly RawObject[], signal: AbortSignal): Promise<void> {
    let since = performance.now();
    for (let at = 0; at < objects.length; at += batchSize) {
      tell(objects.slice(at, at + batchSize).flatMap(presence));
      if (performance.now() - since < sliceMs) continue;
      await setImmediate();
      signal.throwIfAborted();
      since = performance.now();
    }
  }

  async function watch(resourceVersion: string, signal: AbortSignal): Promise<Outcome> {
    watches++;
    // Random, so that not all watches end at once.
    const timeoutSeconds = Math.round(300 * (1 + random()));
    const query = { watch: true, allowWatchBookmarks: true, resourceVersion, timeoutSeconds };
    const onLine = (line: string) => {
      if (!signal.aborted) take(parseWatchEvent(line, parse));
    };
    const request = { ...requestOf(query, signal, ""), timeoutMs: silenceMs };
    const response = await api.stream(request, onLine, failures.settled);
    return isSuccess(response) ? { kind: "ended" } : answered(response);
  }

  function take(event: WatchEvent): void {
    if (event.kind === "unreadable") throw new Interruption(event);
    if (event.kind === "error") throw new Interruption(answered(event.response));
    lastSign = Date.now();
    sawSign = true;
    watchFailures = 0;
    if (event.kind === "bookmark") {
      position = event.resourceVersion;
      return;
    }
    const { object } = event;
    tell(event.kind === "present" ? presence(object) : absence(keyOfRaw(object)));
    position = object.metadata.resourceVersion;
  }

  function presence(object: RawObject): readonly ObjectEvent[] {
    const key = keyOfRaw(object);
    return known.get(key) === object.metadata.resourceVersion ? [] : [{ kind: "present", key, object }];
  }

  const absence = (key: string): readonly ObjectEvent[] => (known.has(key) ? [{ kind: "gone", key }] : []);

  function tell(events: readonly ObjectEvent[]): void {
    if (events.length === 0) return;
    lastSign = Date.now();
    // Record the versions first, because `onEvents` may change the objects.
    for (const event of events) {
      if (event.kind === "gone") known.delete(event.key);
      else known.set(event.key, event.object.metadata.resourceVersion);
    }
    try {
      options.onEvents(events);
    } catch (error) {
      // The callback may have processed part of the events, so everything is reported again, deletions included.
      for (const { key } of events) known.set(key, "");
      for (const key of known.keys()) known.set(key, "");
      throw new Interruption({ kind: "failed", error });
    }
  }

  /** Decides what follows an attempt. Returns how long to wait before the next one. */
  function conclude(outcome: Outcome, tookMs: number): number {
    // Reset the backoff only after a watch has received something or lasted a while: lists may succeed while watches
    // fail.
    if (sawSign || (position !== undefined && tookMs >= shortMs)) {
      backoff.reset();
      patience.reset();
      deferrals = 0;
    }
    switch (outcome.kind) {
      case "listed":
        return concludeList();
      case "ended":
        return pauseAfter(tookMs);
      case "expired":
        logger.debug({}, `${name}: the watch has expired, listing again`);
        if (position === undefined) brokenLists++;
        restart();
        return pauseAfter(tookMs);
      case "answer":
        return concludeAnswer(outcome.response);
      case "unreadable":
        countWatchFailure();
        countPageFailure();
        failures.note("refused", outcome.message);
        return backoff.next();
      case "unreachable":
        countPageFailure();
        failures.note("unreachable", outcome.message);
        return backoff.next();
      case "failed":
        restart();
        logger.error({ err: outcome.error }, `${name}: failed to process objects; this is a bug; listing again`);
        failures.note("failed", String(outcome.error));
        return patience.next();
    }
  }

  /**
   * How long to pause before the next attempt. There is no pause after a long watch, but always one after a short
   * attempt, whatever the server answered.
   */
  function pauseAfter(tookMs: number): number {
    if (tookMs >= shortMs) return 0;
    return sawSign ? minPauseMs : backoff.next();
  }

  function concludeList(): number {
    listing = undefined;
    brokenLists = 0;
    if (!isListed) {
      isListed = true;
      options.onState?.();
    }
    return 0;
  }

  function concludeAnswer(response: ApiResponse): number {
    const { status, retryAfterMs = 0 } = response;
    if (status === 429 && ++deferrals <= maxQuietDeferrals) logger.debug({}, `${name}: ${apiFailure(response)}`);
    else failures.note(status === 403 ? "forbidden" : status === 404 ? "missing" : "refused", apiFailure(response));
    // A missing kind is listed anew, because it may return with other objects, and a watch would miss the deletions.
    if (status === 404) restart();
    else {
      countPageFailure();
      if (status !== 401 && status !== 403 && status !== 429) countWatchFailure();
    }
    const delayMs = status >= 401 && status <= 404 ? patience.next() : backoff.next();
    return Math.max(delayMs, Math.min(retryAfterMs, maxRetryAfterMs));
  }

  function countWatchFailure(): void {
    if (position !== undefined && ++watchFailures >= maxWatchFailures) restart();
  }

  /** Counts a failure of a page after the first, or of a list without pages. After too many, the list starts again. */
  function countPageFailure(): void {
    if (listing === undefined || (!listing.isWhole && listing.resourceVersion() === undefined)) return;
    if (++pageFailures < maxPageFailures) return;
    logger.debug({}, `${name}: the list's continue token has expired, listing again`);
    // If reading without pages fails, try pages again.
    brokenLists = listing.isWhole ? 0 : brokenLists + 1;
    restart();
  }

  function restart(): void {
    listing = undefined;
    position = undefined;
    watchFailures = 0;
    pageFailures = 0;
  }

  function requestOf(query: ApiRequest["query"], signal: AbortSignal, suffix: "List" | ""): ApiRequest {
    const accept = `application/json;as=PartialObjectMetadata${suffix};g=meta.k8s.io;v=v1`;
    const request = { method: "GET", path, query: { ...selectors, ...query }, signal } as const;
    return options.metadataOnly ? { ...request, accept } : request;
  }

  function sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        cancel();
        wake = undefined;
        resolve();
      };
      const cancel = clock.after(ms, end);
      wake = end;
    });
  }

  const release = stayAlive();
  void run();
  return {
    state: () => {
      const trouble = failures.current();
      return {
        isListed,
        objects: known.size,
        lists,
        watches,
        ...(lastSign !== undefined && { lastSign }),
        ...(trouble !== undefined && { trouble }),
      };
    },
    keys: () => known.keys(),
    moveTo: (to) => {
      if (to === path) return;
      path = to;
      restart();
      attempt.abort();
      wake?.();
    },
    retry: () => wake?.(),
    close: () => {
      release();
      closing.abort();
      attempt.abort();
      wake?.();
    },
  };
}

const quiet = (logger: Logger): Logger => ({
  ...silentLogger,
  debug: (fields, message) => logger.debug(fields, message),
  info: (fields, message) => logger.debug(fields, message),
  warn: (fields, message) => logger.debug(fields, message),
});

const answered = (response: ApiResponse): Outcome =>
  response.status === 410 ? { kind: "expired" } : { kind: "answer", response };

function outcomeOf(error: unknown): Outcome {
  if (error instanceof Interruption) return error.outcome;
  if (error instanceof ApiUnreachableError) return { kind: "unreachable", message: error.message };
  return { kind: "failed", error };
}
