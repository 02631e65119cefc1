// A watch never says that it is up to date, and the API server sends a bookmark only once a minute. Only a list without
// a resourceVersion is certain to show all that was stored before it. So we compare such a list with what we know.
import type { Clock } from "../../core/lib/index.ts";
import { apiFailure, isSuccess } from "./api-failure.ts";
import { type ApiResponse, ApiUnreachableError } from "./api-server.ts";
import { createListing, createPageSize } from "./listing.ts";
import { keyOfRaw } from "./raw-object.ts";
import { type Failure, failureKindOf } from "./read-failure.ts";
import { isOlder } from "./versions.ts";

/** A part of a kind: all objects of a namespace, or one object. */
export type Scope = { readonly namespace: string; readonly name?: string };

export type CatchUpOptions = {
  /** The only objects that matter. Default: all. */
  readonly scopes?: readonly Scope[] | undefined;
  /** If there are too many objects to compare, it suffices that the watch has reached this resourceVersion. */
  readonly enough?: string | undefined;
};

/** The list and watch that is to catch up. */
export type Follower = {
  /** The last reported resourceVersion of each object. */
  readonly known: ReadonlyMap<string, string>;
  /** The resourceVersion up to which everything was reported. Undefined while a list is needed. */
  readonly position: () => string | undefined;
  readonly listMetadata: (scope: Scope | undefined, limit: number) => Promise<ApiResponse>;
  /** Opens a second watch from the position. The server ends it after this time, and sends a bookmark 2 s before. */
  readonly watchBeside: (seconds: number, signal: AbortSignal) => Promise<void>;
  /** Starts a new list, unless one is being read. */
  readonly listAgain: () => void;
  /** Called if the server's resourceVersion is older than the position. */
  readonly onRewind: () => void;
  readonly clock: Clock;
  readonly closed: AbortSignal;
};

export type CatchUp = {
  /** Resolves once everything that was stored before the call has been reported, or with the reason why that failed. */
  readonly run: (options?: CatchUpOptions) => Promise<Failure | undefined>;
  /** Call it when the known objects or the position have changed, when an attempt has failed, and after closing. */
  readonly notify: (failure?: Failure) => void;
};

/** Up to this number of objects, one list of all costs no more than a list for each scope. */
export const fewObjects = 100;
const maxScopes = 20;
/** With more objects, we wait for a bookmark instead. That takes a second or two, but costs the same for any number. */
const maxCompared = 500;
/** How long a watch that works may take to bring what the list has shown. */
const headStartMs = 50;
/**
 * The times of the second watch. Our list makes the cache of its API server ask etcd for its progress, so the first
 * bookmark usually suffices. If the watch reaches another API server, that one hears from etcd only every few seconds.
 */
const besideSeconds = [3, 8];

export function createCatchUp(follower: Follower): CatchUp {
  const { known, position, clock, closed } = follower;
  const waiters = new Set<(failure?: Failure) => void>();

  /** Waits until a condition holds, an attempt fails, or the action that `start` begins is over. */
  function until(isDone: () => boolean, start?: (over: () => void) => () => void): Promise<Failure | undefined> {
    if (closed.aborted || isDone()) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      const end = (failure?: Failure) => {
        if (!waiters.delete(check)) return;
        stop?.();
        resolve(failure);
      };
      const check = (failure?: Failure) => (closed.aborted || isDone() ? end() : failure && end(failure));
      waiters.add(check);
      const stop = start?.(() => end());
    });
  }

  const beside = (seconds: number) => (over: () => void) => {
    const stopping = new AbortController();
    void follower.watchBeside(seconds, stopping.signal).then(over);
    return () => stopping.abort();
  };

  function keysIn(scope: Scope | undefined): readonly string[] {
    if (scope?.name !== undefined) return [`${scope.namespace}/${scope.name}`];
    const prefix = scope === undefined ? "" : `${scope.namespace}/`;
    return [...known.keys()].filter((key) => key.startsWith(prefix));
  }

  /** Returns a function that tells whether each object is known as it is listed, or in a later version. */
  function compare(listed: ReadonlyMap<string, string>, version: string, scope: Scope | undefined): () => boolean {
    let differing = [...listed.keys(), ...keysIn(scope)];
    // Until a new list is complete, a higher version may also be one from before a restore of etcd.
    const isLater = (key: string) => position() !== undefined && isOlder(version, known.get(key));
    return () => {
      differing = differing.filter((key) => known.get(key) !== listed.get(key) && !isLater(key));
      return differing.length === 0;
    };
  }

  async function confirm(scope: Scope | undefined, enough: string | undefined): Promise<Failure | undefined> {
    const before = position();
    const isMany = (scope === undefined ? known.size : keysIn(scope).length) > maxCompared;
    if (isMany && isOlder(before, enough) === false) return undefined;
    const response = await follower.listMetadata(scope, isMany ? 1 : maxCompared);
    if (!isSuccess(response)) return { kind: failureKindOf(response), message: apiFailure(response) };
    const listing = createListing(createPageSize(), false);
    const page = listing.read(response);
    const version = listing.resourceVersion();
    if (page === undefined || version === undefined) return { kind: "refused", message: "the response is not a list" };
    if (isOlder(version, before)) follower.onRewind();
    const hasPassed = () => isOlder(position(), version) === false;
    const listed = new Map(page.objects.map((object) => [keyOfRaw(object), object.metadata.resourceVersion]));
    // The comparison is stronger than the position: it also fails if etcd was restored, and we have not noticed yet.
    const isDone = page.isLast ? compare(listed, version, scope) : hasPassed;
    if (page.isLast) await until(isDone, (over) => clock.after(headStartMs, over));
    return await pursue(isDone, hasPassed);
  }

  async function pursue(isDone: () => boolean, hasPassed: () => boolean): Promise<Failure | undefined> {
    const isListed = () => isDone() || position() !== undefined;
    for (const seconds of [...besideSeconds, undefined]) {
      if (closed.aborted || isDone()) return undefined;
      if (position() === undefined) follower.listAgain();
      const failure = await until(isListed);
      if (failure !== undefined) return failure;
      if (seconds !== undefined) await until(() => isDone() || hasPassed(), beside(seconds));
    }
    if (closed.aborted || isDone()) return undefined;
    // This list starts after the one that we compare with, so it is at least as new.
    follower.listAgain();
    return await until(isListed);
  }

  return {
    run: async ({ scopes, enough } = {}) => {
      const isWhole = scopes === undefined || known.size <= fewObjects || scopes.length > maxScopes;
      try {
        const failures = await Promise.all((isWhole ? [undefined] : scopes).map((scope) => confirm(scope, enough)));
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
