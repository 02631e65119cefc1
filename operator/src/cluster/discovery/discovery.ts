// Polls the API server's discovery documents to find out which kinds it serves, in the newest version that we can read.
// One such poll is called a probe.
import { type KindName, kinds } from "@gatewright/crd-types";
import {
  type ApiServer,
  ApiUnreachableError,
  createBackoff,
  isSuccess,
  keepProcessAlive,
  resourcePath,
  type ServedKind,
  type ServedKinds,
} from "../kubernetes/index.ts";
import { type Clock, deepEqual, type Logger, systemClock } from "../../core/lib/index.ts";
import type { OptionalField } from "../../core/store/index.ts";
import { watchCrds } from "./crd-watch.ts";
import { createFieldDetector } from "./fields.ts";
import {
  type DiscoveredKinds,
  type GroupVersion,
  groupVersionPlurals,
  gvkKey,
  readDiscoveryDocuments,
} from "./group-documents.ts";

export type DiscoveryOptions = {
  readonly api: ApiServer;
  /** The kinds to look for. */
  readonly kinds: readonly KindName[];
  readonly logger: Logger;
  /** How often to probe, with 10 % jitter. Default: 30,000. */
  readonly intervalMs?: number;
  readonly clock?: Clock;
  /** A source of random numbers in [0, 1). */
  readonly random?: () => number;
};

export type Discovery = ServedKinds & {
  /** Resolves after the first successful probe. */
  readonly start: () => Promise<void>;
  /** Probes now. Resolves when the probe is over, successful or not. */
  readonly probe: () => Promise<void>;
  /** Optional fields that the installed CRDs do not have. */
  readonly absentFields: () => ReadonlySet<OptionalField>;
  /**
   * Whether the installed CRD has a field right now: unlike `absentFields`, this reads the CRD again. If that fails,
   * the last result applies.
   */
  readonly hasField: (field: OptionalField) => Promise<boolean>;
  /** Why the installed release of the Gateway API is unsupported; undefined if it is supported or unknown. */
  readonly versionProblem: () => string | undefined;
  readonly state: () => DiscoveryState;
  readonly close: () => void;
};

type DiscoveryState = {
  /** When the last successful probe ended, in milliseconds since 1970. */
  readonly lastProbe?: number;
  /** Why the probes since `lastProbe` have failed. */
  readonly problem?: string;
};

/** How many consecutive probes must miss a kind before it may count as removed, and the short delays between them. */
const missesUntilRemoved = 3;
const delaysAfterMissMs = [1_000, 4_000];
/** When to probe after a change of CRDs. We probe several times, because the server's discovery lags behind. */
const delaysAfterCrdChangeMs = [200, 1_000, 5_000];

/**
 * A starting or partly unavailable server must not make kinds disappear, so a kind counts as removed only after several
 * probes have missed it and the server confirms that it is gone.
 */
export function createDiscovery(options: DiscoveryOptions): Discovery {
  const { api, logger, intervalMs = 30_000, clock = systemClock, random = Math.random } = options;
  const closing = new AbortController();
  const backoff = createBackoff({ firstMs: 250, maxMs: intervalMs, random });
  const listeners = new Set<() => void>();
  const redefinitionListeners = new Set<(kind: KindName, at: ServedKind) => void>();
  const misses = new Map<KindName, number>();
  const fieldDetector = createFieldDetector(api, options.kinds);
  let served: ReadonlyMap<KindName, ServedKind> = new Map();
  let probing: Promise<void> | undefined;
  let nextProbe: Promise<void> | undefined;
  let lastProbe: number | undefined;
  let problem: string | undefined;
  let cancelNext: (() => void) | undefined;
  let resolveStart: (() => void) | undefined;
  let isRunning = false;
  let releaseKeepAlive: (() => void) | undefined;

  /**
   * Runs one probe at a time. A call during a probe waits for the next one, since the running one may miss a change.
   */
  function probe(): Promise<void> {
    if (probing === undefined) {
      probing = readDiscovery().finally(() => {
        probing = undefined;
        if (isRunning) scheduleNextProbe();
      });
      return probing;
    }
    nextProbe ??= probing.then(() => {
      nextProbe = undefined;
      return probe();
    });
    return nextProbe;
  }

  async function readDiscovery(): Promise<void> {
    try {
      const result = await readDiscoveryDocuments(api, groupVersionsOf(options.kinds), closing.signal);
      const found = result.kind === "offer" ? await servedKindsOf(result.offer) : result.message;
      if (typeof found === "string") return recordFailure(found);
      const haveFieldsChanged = await fieldDetector.look(closing.signal);
      lastProbe = Date.now();
      problem = undefined;
      backoff.reset();
      applyResult(found, haveFieldsChanged);
    } catch (error) {
      if (!(error instanceof ApiUnreachableError)) throw error;
      recordFailure(error.message);
    }
  }

  function recordFailure(message: string): void {
    if (closing.signal.aborted) return;
    const fields = { problem: message };
    if (problem === undefined) logger.warn(fields, "API discovery failed; trying again");
    else logger.debug(fields, "API discovery failed");
    problem = message;
  }

  /** The served kinds according to this response, or why they cannot be determined. */
  async function servedKindsOf({
    plurals,
    stale,
  }: DiscoveredKinds): Promise<ReadonlyMap<KindName, ServedKind> | string> {
    const result = new Map<KindName, ServedKind>();
    for (const name of options.kinds) {
      const { group, kind, versions } = kinds[name];
      const discovered = versions.find((version) => plurals.has(gvkKey(group, version.name, kind)));
      if (discovered !== undefined) {
        misses.delete(name);
        const plural = plurals.get(gvkKey(group, discovered.name, kind)) ?? kinds[name].plural;
        result.set(name, { group, version: discovered.name, plural });
        continue;
      }
      const before = served.get(name);
      const isUncertain = versions.some((version) => stale.has(`${group}/${version.name}`));
      const kept = isUncertain ? before : await keepUnlessRemoved(name, before);
      if (typeof kept === "string") return kept;
      if (kept !== undefined) result.set(name, kept);
    }
    return result;
  }

  /**
   * Decides about a kind that the discovery documents do not list. If it was served before, it stays so until
   * `missesUntilRemoved` probes have missed it and the server confirms that it is gone. A string is an error message.
   */
  async function keepUnlessRemoved(
    name: KindName,
    before: ServedKind | undefined,
  ): Promise<ServedKind | string | undefined> {
    const missCount = (misses.get(name) ?? 0) + 1;
    misses.set(name, missCount);
    if (before === undefined) return lastProbe === undefined ? await confirmMissing(name) : undefined;
    if (missCount < missesUntilRemoved) return before;
    const isGone = isBuiltIn(name)
      ? (await lookUpBuiltInKind(name)) === undefined
      : (await listStatusOf(before)) === 404;
    return isGone ? undefined : before;
  }

  /**
   * Requests a kind's own path to confirm that it is missing, since a starting server lists fewer kinds than it has.
   */
  async function confirmMissing(name: KindName): Promise<ServedKind | string | undefined> {
    if (isBuiltIn(name)) return lookUpBuiltInKind(name);
    const { group, version, plural } = kinds[name];
    const status = await listStatusOf({ group, version, plural });
    if (status === 404 || status === 403) return undefined;
    return status === 200 ? { group, version, plural } : `${plural} are answered by ${status}`;
  }

  /**
   * Looks up a built-in kind in the discovery document of its group version, which is always complete. This avoids a
   * request for objects of a kind that may not exist.
   */
  async function lookUpBuiltInKind(name: KindName): Promise<ServedKind | string | undefined> {
    const { group, kind, versions } = kinds[name];
    for (const { name: version } of versions) {
      const plurals = await groupVersionPlurals(api, { group, version }, closing.signal);
      if (typeof plurals === "string") return plurals;
      const plural = plurals.get(kind);
      if (plural !== undefined) return { group, version, plural };
    }
    return undefined;
  }

  async function listStatusOf(kind: ServedKind): Promise<number> {
    const path = resourcePath(kind);
    const response = await api.request({ method: "GET", path, query: { limit: 1 }, signal: closing.signal });
    return isSuccess(response) ? 200 : response.status;
  }

  function applyResult(found: ReadonlyMap<KindName, ServedKind>, haveFieldsChanged: boolean): void {
    const before = served;
    served = found;
    const isFirstProbe = resolveStart !== undefined;
    resolveStart?.();
    resolveStart = undefined;
    if (deepEqual(before, found) && !haveFieldsChanged) return;
    for (const name of options.kinds) logChange(name, before.get(name), found.get(name), isFirstProbe);
    notifyListeners();
  }

  function notifyListeners(): void {
    for (const listener of listeners) listener();
  }

  function logChange(
    name: KindName,
    before: ServedKind | undefined,
    now: ServedKind | undefined,
    isFirstProbe: boolean,
  ): void {
    if (isFirstProbe || deepEqual(before, now)) return;
    if (now === undefined) logger.warn({}, `the API server no longer serves ${name}`);
    else if (before === undefined) logger.info({ version: now.version }, `the API server now serves ${name}`);
    else logger.info({ before: before.version, now: now.version }, `reading ${name} in another version`);
  }

  function scheduleNextProbe(): void {
    cancelNext?.();
    if (closing.signal.aborted) return;
    cancelNext = clock.after(problem === undefined ? delayMs() : backoff.next(), () => void probe());
  }

  /** The delay before the next probe. It is shorter while a served kind has been missed and may have been removed. */
  function delayMs(): number {
    const missCounts = [...served.keys()].flatMap((name) => misses.get(name) ?? []);
    const retryMs = delaysAfterMissMs[Math.max(0, ...missCounts) - 1];
    return Math.min(intervalMs, retryMs ?? intervalMs) * (0.9 + 0.2 * random());
  }

  const crdWatch = watchCrds({
    ...options,
    clock,
    groups: new Set(options.kinds.map((name) => kinds[name].group)),
    delaysMs: delaysAfterCrdChangeMs,
    onChange: (names) => {
      for (const [kind, at] of served)
        if (names.has(`${at.plural}.${at.group}`)) for (const listener of redefinitionListeners) listener(kind, at);
      fieldDetector.doubt();
      void probe();
    },
    // A CRD may have changed between our check of its fields and the start of the watch, so the next probe reads the
    // fields again.
    onListed: fieldDetector.doubt,
    onVersions: notifyListeners,
  });

  return {
    absentFields: fieldDetector.absent,
    hasField: async (field) => {
      fieldDetector.doubt();
      await probe();
      return !fieldDetector.absent().has(field);
    },
    versionProblem: crdWatch.versionProblem,
    served: () => served,
    onChange: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    onRedefined: (listener) => {
      redefinitionListeners.add(listener);
      return () => redefinitionListeners.delete(listener);
    },
    start: () =>
      new Promise((resolve) => {
        resolveStart = resolve;
        isRunning = true;
        releaseKeepAlive = keepProcessAlive();
        crdWatch.start();
        void probe();
      }),
    probe,
    state: () => ({ ...(lastProbe !== undefined && { lastProbe }), ...(problem !== undefined && { problem }) }),
    close: () => {
      releaseKeepAlive?.();
      closing.abort();
      cancelNext?.();
      crdWatch.close();
    },
  };
}

const isBuiltIn = (name: KindName): boolean => kinds[name].source === "kubernetes";

function groupVersionsOf(names: readonly KindName[]): readonly GroupVersion[] {
  const all = names.flatMap((name) =>
    kinds[name].versions.map((version) => ({ group: kinds[name].group, version: version.name })),
  );
  return [...new Map(all.map((one) => [`${one.group}/${one.version}`, one])).values()];
}
