// Downloads the wasm and dynamic modules that extensions want, caches them on disk, and tracks the state of each.
import { createHash } from "node:crypto";
import { type Clock, createFetchStore, type Logger, systemClock } from "../core/lib/index.ts";
import { createModuleCache, type ModuleCache } from "./cache/module-cache.ts";
import { createFetcher, type FetcherOptions, type ModuleCounters } from "./fetcher.ts";
import { DownloadJob } from "./job.ts";
import type { ObtainedModule } from "./obtain-module.ts";
import { policyIdOf } from "./signatures/signer.ts";
import type { ModuleState, ModuleStore, ReadyModule, WantedModule } from "./types.ts";

export type ModuleStoreOptions = FetcherOptions & {
  readonly logger: Logger;
  /** Where modules are kept. Nobody else may write there. */
  readonly cacheFolder: string;
  readonly clock?: Clock;
};

export type RunningModuleStore = ModuleStore & {
  readonly counters: Readonly<ModuleCounters>;
  readonly cache: ModuleCache;
  readonly hashesInUse: () => ReadonlySet<string>;
  /** The path of a ready module. Undefined if its file was changed or deleted; the store then fetches it again. */
  readonly fileOf: (sha256: string) => string | undefined;
  /** Whether a module has passed the current signature policy of this key. True if the key has no policy. */
  readonly trusts: (key: string, module: Pick<ReadyModule, "verifiedUnder">) => boolean;
};

/** The module that one of the caller's keys wants, and the job that fetches it. */
type ModuleSlot = {
  readonly wanted: WantedModule;
  readonly job: string;
  /** The id of the module's signature policy. */
  readonly policyId: string | undefined;
  /** The module that the key had before. It stays in use until the job has fetched the new one. */
  readonly previous: ReadyModule | undefined;
};

const purgeIntervalMs = 3_600_000;
const purgeAfterUnusedMs = 24 * 3_600_000;

export function createModuleStore(options: ModuleStoreOptions): RunningModuleStore {
  const { logger, clock = systemClock } = options;
  const cache = createModuleCache(options.cacheFolder);
  const { obtain, counters } = createFetcher(cache, clock, options);
  const store = createFetchStore<DownloadJob>(clock);
  const { jobs } = store;
  let slots: ReadonlyMap<string, ModuleSlot> = new Map();

  const createJob = ({ job, wanted: desired }: ModuleSlot, stopped: AbortSignal): DownloadJob =>
    new DownloadJob({
      wanted: desired,
      clock,
      logger,
      stopped,
      obtain: (signal, onFetch) => obtain(desired, signal, onFetch),
      onProgress: () => store.notify([...slots].flatMap(([key, slot]) => (slot.job === job ? [key] : []))),
    });

  function fileOf(sha256: string): string | undefined {
    const path = cache.intactPath(sha256);
    if (path === undefined) for (const [id, job] of jobs) if (job.has(sha256)) store.wake(id);
    return path;
  }

  function stateOf(slot: ModuleSlot): ModuleState {
    const { previous } = slot;
    const progress = jobs.get(slot.job)?.progress ?? { kind: "pending" };
    if (progress.kind === "ready") return toReadyModule(progress.module, slot);
    if (progress.kind === "pending") return { ...progress, ...(previous && { previous }) };
    // The job has failed, so fall back on an earlier module that has passed the current signature policy.
    const { earlier, ...failure } = progress;
    const fallback =
      previous && passedSignaturePolicy(previous, slot) ? previous : earlier && toReadyModule(earlier, slot);
    return { ...failure, ...(fallback && { previous: fallback }) };
  }

  /** The module that stays in use while its replacement is fetched. */
  function usableModuleOf(slot: ModuleSlot | undefined): ReadyModule | undefined {
    const state = slot && stateOf(slot);
    return state?.kind === "ready" ? state : state?.previous;
  }

  function hashesInUse(): ReadonlySet<string> {
    return new Set([...slots.values()].flatMap((slot) => usableModuleOf(slot)?.sha256 ?? []));
  }

  const stopPurging = repeatEvery(clock, purgeIntervalMs, () => {
    cache
      .purge(hashesInUse(), purgeAfterUnusedMs)
      .catch((error: unknown) => logger.warn({ err: error }, "the cache of modules could not be purged"));
  });

  return {
    counters,
    cache,
    fileOf,
    hashesInUse,
    trusts: (key, module) => passedSignaturePolicy(module, slots.get(key)),
    want: (modules) => {
      const before = slots;
      slots = new Map(
        [...modules].map(([key, desired]) => {
          const job = downloadKey(desired);
          const old = before.get(key);
          const slot = { wanted: desired, job, previous: undefined, policyId: policyIdOf(desired.policy.signatures) };
          if (old?.job === job) return [key, { ...slot, previous: old.previous }];
          // Keep the old module while the new one is fetched. If it has not passed the signature policy, keep it only
          // if this very edit changes the policy. Otherwise repeated edits could keep an unverified module running for
          // ever.
          const previous = usableModuleOf(old);
          const keepsPrevious = previous && (old?.policyId !== slot.policyId || passedSignaturePolicy(previous, slot));
          return [key, keepsPrevious ? { ...slot, previous } : slot];
        }),
      );
      // Of the slots that share a job, the first creates it.
      const byJob = new Map<string, ModuleSlot>();
      for (const slot of slots.values()) if (!byJob.has(slot.job)) byJob.set(slot.job, slot);
      store.want(byJob, createJob);
      // An edit triggers another attempt: the author may have corrected the image, its label or its signature.
      for (const [key, { job, wanted: desired }] of slots) {
        const old = before.get(key);
        const isEdited = old?.job === job && old.wanted.edition !== desired.edition;
        if (isEdited && jobs.get(job)?.progress.kind === "failed") store.wake(job);
      }
    },
    state: (key) => {
      const slot = slots.get(key);
      return slot && stateOf(slot);
    },
    onChange: store.onChange,
    close: () => {
      stopPurging();
      return store.close();
    },
  };
}

const toReadyModule = (module: ObtainedModule, { wanted: desired, policyId }: ModuleSlot): ReadyModule => ({
  kind: "ready",
  sha256: module.sha256,
  source: { kind: "file", path: module.path },
  acceptsRouteConfig: module.acceptsRouteConfig,
  ...(module.startsThreads && { startsThreads: true }),
  ...(desired.settings !== undefined && { settings: desired.settings }),
  ...(module.warning !== undefined && { warning: module.warning }),
  ...(policyId !== undefined && { verifiedUnder: policyId }),
});

const passedSignaturePolicy = (
  { verifiedUnder }: Pick<ReadyModule, "verifiedUnder">,
  slot: ModuleSlot | undefined,
): boolean => slot?.policyId === undefined || slot.policyId === verifiedUnder;

/** A key that is equal for requests that can share a download. */
function downloadKey({ request, policy }: WantedModule): string {
  const { requester: _, pullSecret, revision, ...rest } = request;
  // With the pull policy `Always`, each edit (`revision`) causes a new pull, unless a hash pins the content.
  const pullTrigger = request.sha256 === undefined ? revision : undefined;
  const secret = pullSecret && createHash("sha256").update(pullSecret.reveal()).digest("hex");
  return JSON.stringify([{ ...rest, failOpen: undefined }, { ...policy, delivery: undefined }, pullTrigger, secret]);
}

function repeatEvery(clock: Clock, intervalMs: number, action: () => void): () => void {
  let cancel = clock.after(intervalMs, function run() {
    action();
    cancel = clock.after(intervalMs, run);
  });
  return () => cancel();
}
