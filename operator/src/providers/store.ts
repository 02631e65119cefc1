// Fetches the keys (JWKS) of identity providers, and keeps them fresh.
//
// Envoy's `remote_jwks` caches keys in the route table, so it would lose them at any edit, and refuse valid tokens
// while the provider is down. Instead, each replica fetches the keys and sends them inline, and the leader saves the
// last known good keys for restarts and outages. Filters share a fetch only if their URLs, Service and CA are equal;
// otherwise one tenant could supply another's keys. A filter belongs to no class, so the address restrictions of all
// classes apply together.
//
// Until there are keys, Envoy gets a public key whose private key nobody has. If the provider were left out instead,
// Envoy would treat its tokens as absent, and an `optional` filter would admit them. While no operator runs, Envoys
// keep their keys however old they are.
//
// Keys are parsed on the thread that serves all tenants, so each namespace has a quota of providers and fetches. The
// quota depends only on the objects, so `check` can report it and all replicas agree. With a token bucket, no status
// could show the delay, and a shared provider would let one namespace empty another's bucket. A worker thread would
// still share the CPU. A higher minimum for `refreshInterval` would invalidate stored filters, and would not limit
// retries. An edited provider is fetched at once, and only the API server limits the rate of such edits.
import { setImmediate as nextTick } from "node:timers/promises";
import type { ProviderFetchSpec, ProviderState } from "../core/ir/index.ts";
import {
  type Clock,
  createFetchStore,
  deepEqual,
  type FetchJob,
  type Logger,
  messageOf,
  type NextAttempt,
  printable,
  sleep,
  systemClock,
} from "../core/lib/index.ts";
import type { MetricDefinition } from "../core/telemetry/index.ts";
import { type FetchPolicy, ModuleFault } from "../modules/index.ts";
import { type FetchedProvider, parseSavedProvider } from "./documents.ts";
import { createProviderClient, fetchProvider } from "./fetch-provider.ts";

/** Saves each provider's last good fetch across restarts. Its functions log failures instead of throwing. */
export type ProviderCache = {
  readonly read: (id: string) => string | undefined;
  readonly write: (id: string, text: string) => void;
};

export type ProviderStoreOptions = {
  readonly logger: Logger;
  readonly memory: ProviderCache;
  readonly allowsLoopback?: boolean;
  readonly clock?: Clock;
  /** Milliseconds since 1970. Default: `Date.now`. */
  readonly nowMs?: () => number;
};

export type ProviderStore = {
  /** Sets all wanted providers, and the administrator's rules. Returns at once. */
  readonly want: (all: readonly ProviderFetchSpec[], policies: readonly FetchPolicy[]) => void;
  readonly isWanted: (id: string) => boolean;
  readonly state: (wanted: ProviderFetchSpec) => ProviderState;
  /**
   * Returns a provider's keys when Envoy has seen a token that the known keys do not verify. It fetches them first,
   * unless it did so a moment ago. The result is empty if that fetch has failed, and undefined if no provider has this
   * id.
   */
  readonly fetchKeys: (id: string) => Promise<string | undefined>;
  /** Calls `listener` when a state may have changed. Returns a function that unsubscribes. */
  readonly onChange: (listener: () => void) => () => void;
  /** Resolves when each provider has had its first attempt, or after a short while. */
  readonly settled: () => Promise<void>;
  readonly metrics: readonly MetricDefinition[];
  readonly close: () => void;
};

type ProviderJob = FetchJob & {
  wanted: ProviderFetchSpec;
  fetched: FetchedProvider | undefined;
  savedAtMs: number;
  /** The result of the last attempt. Undefined before the first. */
  outcome?: { readonly failure?: string };
  attempts: number;
  readonly stopped: AbortSignal;
  readonly tried: PromiseWithResolvers<void>;
  /**
   * The last fetch that a token with an unknown key has triggered. `done` is resolved by the next attempt that starts.
   */
  demand?: { readonly atMs: number; readonly done: PromiseWithResolvers<void> };
};

const timeoutMs = 10_000;
const retryBackoff = { firstMs: 500, maxMs: 10_000, hasJitter: true } as const;
/** Anybody can send a token with an unknown key, so such fetches are at least this far apart. */
const minOnDemandIntervalMs = 5_000;
const firstFetchWaitMs = 2_000;
/** How often unchanged keys are saved again, so that the time of their last fetch stays current. */
const saveIntervalMs = 60_000;

export function createProviderStore(options: ProviderStoreOptions): ProviderStore {
  const { logger, memory: savedKeysCache, allowsLoopback = false, clock = systemClock, nowMs = Date.now } = options;
  const store = createFetchStore<ProviderJob>(clock);
  const { jobs } = store;
  const counts = { Success: 0, Failure: 0 };
  let policies: readonly FetchPolicy[] = [];
  let lastTurn = Promise.resolve();

  /** Making a client and parsing take CPU, so they run one at a time, with other work between them. */
  const yieldToEventLoop = (): Promise<void> => (lastTurn = lastTurn.then(() => nextTick()));

  async function attempt(job: ProviderJob): Promise<NextAttempt> {
    const before = [job.fetched?.provider, job.outcome];
    const { demand: onDemandFetch } = job;
    const result = await fetchOnce(job, job.attempts++);
    if (job.stopped.aborted) return {};
    if (result.kind === "fetched") recordSuccess(job, { provider: result.provider, atMs: nowMs() });
    else recordFailure(job, result.message);
    // Notify even after a repeated failure, because the keys may have passed their maximum age by now.
    if (result.kind === "failed" || !deepEqual(before, [job.fetched?.provider, job.outcome])) store.notify();
    job.tried.resolve();
    onDemandFetch?.done.resolve();
    const { refreshMs: withinMs, minPauseMs = 0 } = job.wanted;
    if (result.kind === "fetched") return { withinMs };
    return { withinMs, retry: { ...retryBackoff, minPauseMs: Math.max(result.retryAfterMs, minPauseMs) } };
  }

  async function fetchOnce({ wanted, stopped }: ProviderJob, turn: number) {
    const timeout = new AbortController();
    const cancel = clock.after(timeoutMs, () => timeout.abort());
    try {
      const client = createProviderClient(wanted, { policies, allowsLoopback }, turn);
      const provider = await fetchProvider(
        wanted,
        client,
        AbortSignal.any([stopped, timeout.signal]),
        yieldToEventLoop,
      );
      return { kind: "fetched", provider } as const;
    } catch (error) {
      const message = timeout.signal.aborted
        ? `${providerUrlOf(wanted)} did not answer within ${timeoutMs / 1_000} s`
        : printable(messageOf(error));
      return { kind: "failed", message, retryAfterMs: error instanceof ModuleFault ? error.retryAfterMs : 0 } as const;
    } finally {
      cancel();
    }
  }

  function recordSuccess(job: ProviderJob, fetched: FetchedProvider): void {
    counts.Success++;
    const isNew = !deepEqual(fetched.provider, job.fetched?.provider);
    if (isNew || job.outcome?.failure !== undefined) logger.info({ url: providerUrlOf(job.wanted) }, "fetched keys");
    job.fetched = fetched;
    job.outcome = {};
    if (!isNew && fetched.atMs - job.savedAtMs < saveIntervalMs) return;
    job.savedAtMs = fetched.atMs;
    savedKeysCache.write(job.wanted.id, JSON.stringify(fetched));
  }

  function recordFailure(job: ProviderJob, failure: string): void {
    counts.Failure++;
    if (job.outcome?.failure === undefined)
      logger.warn({ url: providerUrlOf(job.wanted), reason: failure }, "keys cannot be fetched");
    job.outcome = { failure };
    // Take the saved keys if they are newer, since another replica may still reach the provider.
    const saved = restoreSaved(job.wanted.id);
    if (saved !== undefined && saved.atMs > (job.fetched?.atMs ?? 0)) job.fetched = saved;
  }

  const restoreSaved = (id: string) => parseSavedProvider(savedKeysCache.read(id) ?? "");

  function createJob(wanted: ProviderFetchSpec, stopped: AbortSignal): ProviderJob {
    const state = {
      wanted,
      fetched: restoreSaved(wanted.id),
      savedAtMs: 0,
      attempts: 0,
      tried: Promise.withResolvers<void>(),
    };
    const job: ProviderJob = { ...state, stopped, turn: yieldToEventLoop, attempt: () => attempt(job) };
    stopped.addEventListener("abort", () => job.demand?.done.resolve());
    return job;
  }

  function want(all: readonly ProviderFetchSpec[], newPolicies: readonly FetchPolicy[]): void {
    const hasNewRules = !deepEqual(policies, newPolicies);
    policies = newPolicies;
    const byId = new Map<string, ProviderFetchSpec>();
    for (const wanted of all) byId.set(wanted.id, mergeRefreshSettings(wanted, byId.get(wanted.id)));
    for (const [id, job] of jobs) {
      const wanted = byId.get(id);
      if (wanted === undefined) continue;
      // Fetch at once if the rules or the settings have changed. `minPauseMs` does not count, because it changes whenever
      // the namespace gains a provider.
      if (hasNewRules || !deepEqual({ ...job.wanted, minPauseMs: 0 }, { ...wanted, minPauseMs: 0 })) store.wake(id);
      job.wanted = wanted;
    }
    store.want(byId, createJob);
  }

  async function fetchKeys(id: string): Promise<string | undefined> {
    const job = jobs.get(id);
    if (job === undefined) return undefined;
    const delayMs = Math.max(minOnDemandIntervalMs, job.wanted.minPauseMs ?? 0);
    // A failing provider needs no extra fetch, since it is already retried as often as is allowed.
    if (job.outcome?.failure === undefined && Math.abs(nowMs() - (job.demand?.atMs ?? -Infinity)) >= delayMs) {
      job.demand = { atMs: nowMs(), done: Promise.withResolvers() };
      store.wake(id);
    }
    await job.demand?.done.promise;
    // After a failure, no keys are returned: Envoy already has the old ones, for as long as each filter allows them.
    return job.outcome?.failure === undefined ? job.fetched?.provider.keys : "";
  }

  return {
    want,
    fetchKeys,
    isWanted: (id) => jobs.has(id),
    state: ({ id, maxAgeMs }) => {
      const { fetched, outcome } = jobs.get(id) ?? {};
      const { failure } = outcome ?? {};
      const isFresh = outcome !== undefined && failure === undefined;
      return {
        ...(fetched && (isFresh || nowMs() - fetched.atMs <= maxAgeMs) && { provider: fetched.provider }),
        ...(failure !== undefined && { failure, ...(fetched && { fetchedAtMs: fetched.atMs }) }),
      };
    },
    onChange: store.onChange,
    settled: async () => {
      const done = new AbortController();
      await Promise.race([
        Promise.all(jobs.values().map(({ tried }) => tried.promise)),
        sleep(firstFetchWaitMs, done.signal),
      ]);
      done.abort();
    },
    metrics: [
      {
        name: "gatewright_provider_keys_age_seconds",
        help: "Time since the keys of an identity provider were last fetched; infinite if they never were.",
        kind: "gauge",
        labels: ["url"],
        read: () =>
          [...Map.groupBy(jobs.values(), ({ wanted }) => providerUrlOf(wanted))].map(([url, same]) => ({
            labels: { url },
            value: (nowMs() - Math.min(...same.map(({ fetched }) => fetched?.atMs ?? -Infinity))) / 1_000,
          })),
      },
      {
        name: "gatewright_provider_fetches_total",
        help: "Attempts to fetch the keys of identity providers.",
        kind: "counter",
        labels: ["result"],
        read: () => Object.entries(counts).map(([result, value]) => ({ labels: { result }, value })),
      },
    ],
    close: () => void store.close(),
  };
}

/** Of two wanted providers with the same id, takes the one that refreshes more often, so that no namespace slows down another. */
const mergeRefreshSettings = (wanted: ProviderFetchSpec, other = wanted): ProviderFetchSpec => ({
  ...(other.refreshMs < wanted.refreshMs ? other : wanted),
  minPauseMs: Math.min(wanted.minPauseMs ?? 0, other.minPauseMs ?? 0),
});

const providerUrlOf = ({ keysUrl, issuer = "" }: ProviderFetchSpec): string => keysUrl ?? issuer;
