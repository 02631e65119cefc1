// Downloads and refreshes the GeoIP databases of GatewayClasses. After a failure, the last good one stays in use.
import { hash } from "node:crypto";
import { rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createFetchStore, type FetchJob, messageOf, type Sensitive, systemClock } from "../../core/lib/index.ts";
import type { DatabaseKind } from "../../core/envoy-facts/index.ts";
import { createModuleCache, type ModuleCache } from "../cache/module-cache.ts";
import type { ModuleStoreOptions } from "../create-store.ts";
import { ModuleFault } from "../fault.ts";
import { createFetcher } from "../fetcher.ts";
import type { HttpClient, HttpResponse } from "../http/index.ts";
import type { ObtainedModule } from "../obtain-module.ts";
import type { FetchPolicy, FileRequest, ModulePolicy } from "../types.ts";

/** A GeoIP database that the settings of a GatewayClass name. */
export type WantedDatabase = {
  readonly className: string;
  readonly kind: DatabaseKind;
  /** Keys of the class's Gateways. Only their agents may download it. */
  readonly gateways: readonly string[];
  /** Where to fetch the database. A string says why it cannot be fetched. */
  readonly source: DatabaseSource | string;
};

export type DatabaseSource = Pick<FileRequest, "url" | "sha256" | "pullSecret"> & {
  /** The value of the header `Authorization`, for an http or https URL. */
  readonly authorization?: Sensitive;
  readonly refreshMs: number;
  readonly fetch?: FetchPolicy;
};

/** The hash of the last good database, and why the last fetch failed. Neither is set during the first download. */
export type DatabaseState = { readonly sha256?: string; readonly failure?: string };

/**
 * A database that an operator replica can give to the Envoys' sidecars (agents). Replicas fetch at different times, so
 * `fetchedAtMs` tells which has the later one. It is 0 for a copy from a cache.
 */
export type DatabaseOffer = { readonly sha256: string; readonly fetchedAtMs: number };

export type DatabaseStore = {
  /** Replaces the set of wanted databases. */
  readonly want: (all: readonly WantedDatabase[]) => void;
  readonly state: (wanted: Pick<WantedDatabase, "className" | "kind">) => DatabaseState;
  /** Returns a function that unsubscribes. */
  readonly onChange: (listener: () => void) => () => void;
};

/** A verified database on disk. The file at `offerPath` holds its `DatabaseOffer` as JSON. */
type StoredDatabase = DatabaseOffer & { readonly path: string; readonly offerPath: string };

export type RunningDatabaseStore = DatabaseStore & {
  readonly cache: ModuleCache;
  readonly find: (gateway: string, kind: DatabaseKind) => StoredDatabase | undefined;
  readonly hasFailed: (gateway: string, kind: DatabaseKind) => boolean;
  readonly close: () => Promise<void>;
};

/** The largest database that is accepted: twice the size of a City database. The operator reads it into memory. */
export const maxDatabaseBytes = 256 * 1024 * 1024;

const attemptTimeoutMs = 600_000;
const transientBackoff = { firstMs: 2_000, maxMs: 300_000 };
/** The delays between failed fetches are long, because providers allow only a few downloads a day. */
const downloadBackoff = { firstMs: 60_000, maxMs: 7_200_000 };
const purgeAfterUnusedMs = 3_600_000;

type DatabaseSlot = {
  wanted: WantedDatabase;
  good?: StoredDatabase;
  failure?: string | undefined;
};

export const databaseKey = ({ className, kind }: Pick<WantedDatabase, "className" | "kind">): string =>
  `${className} ${kind}`;

export function createDatabaseStore(options: ModuleStoreOptions): RunningDatabaseStore {
  const { logger, clock = systemClock } = options;
  const folder = join(options.cacheFolder, "databases");
  const cache = createModuleCache(folder);
  const { obtain } = createFetcher(cache, clock, options);
  const store = createFetchStore(clock);
  let slots: ReadonlyMap<string, DatabaseSlot> = new Map();
  let byGateway: ReadonlyMap<string, DatabaseSlot> = new Map();

  function recordResult(slot: DatabaseSlot, failure: string | undefined): void {
    const { className, kind } = slot.wanted;
    if (failure !== undefined && failure !== slot.failure)
      logger.warn({ class: className, database: kind, problem: failure }, "the database cannot be fetched");
    slot.failure = failure;
    store.notify();
  }

  async function storeGoodDatabase(
    slot: DatabaseSlot,
    { sha256, path }: ObtainedModule,
    fetchedAtMs: number,
    signal: AbortSignal,
  ) {
    const { className, kind } = slot.wanted;
    const offerPath = join(folder, `${hash("sha256", databaseKey(slot.wanted))}.offer`);
    await cache.inWorkFolder(async (work) => {
      await writeFile(join(work, "offer"), JSON.stringify({ sha256, fetchedAtMs } satisfies DatabaseOffer));
      signal.throwIfAborted();
      await rename(join(work, "offer"), offerPath);
    });
    if (slot.good?.sha256 !== sha256)
      logger.info({ class: className, database: kind, sha256 }, "the database is ready");
    slot.good = { sha256, fetchedAtMs, path, offerPath };
  }

  async function attempt(
    slot: DatabaseSlot,
    databaseSource: DatabaseSource,
    stopped: AbortSignal,
    wrapClient: ReturnType<typeof skipUnchangedDownloads>,
  ) {
    const { refreshMs: _, fetch, ...source } = databaseSource;
    const { className, kind } = slot.wanted;
    const request: FileRequest = { ...source, kind, use: "http", pullPolicy: "Always", requester: className };
    const policy: ModulePolicy = { ...versionAgnosticPolicy, maxBytes: maxDatabaseBytes, ...(fetch && { fetch }) };
    let cached: Promise<void> | undefined;
    const signal = AbortSignal.any([stopped, AbortSignal.timeout(attemptTimeoutMs)]);
    // A cached download is used while the source is asked for a newer one.
    const wanted = { request, policy, ...(/^https?:/i.test(source.url) && { wrapClient }) };
    const obtained = await obtain(wanted, signal, (earlier) => {
      if (earlier === undefined || slot.good !== undefined) return;
      cached = storeGoodDatabase(slot, earlier, 0, stopped).then(
        () => recordResult(slot, slot.failure),
        () => undefined,
      );
    }).finally(() => cached);
    if (obtained.warning !== undefined)
      throw new Error(obtained.warning.replace(/^an earlier download is in use: /, ""));
    await storeGoodDatabase(slot, obtained, Date.now(), stopped);
    await cache.purge(new Set(slots.values().flatMap(({ good }) => (good ? [good.sha256] : []))), purgeAfterUnusedMs);
  }

  /** Returns a function that makes an attempt, but repeats the last outcome if the source still has that version. */
  function createRefresh(slot: DatabaseSlot, source: DatabaseSource, signal: AbortSignal): () => Promise<void> {
    let last: { readonly version: string | undefined; readonly refusal?: ModuleFault } | undefined;
    return async () => {
      if (last?.refusal === undefined && cache.intactPath(slot.good?.sha256 ?? "") === undefined) last = undefined;
      let version: string | undefined;
      const wrapClient = skipUnchangedDownloads(last?.version, (downloaded) => (version = downloaded));
      try {
        await attempt(slot, source, signal, wrapClient);
        last = { version };
      } catch (error) {
        if (error instanceof ModuleFault && !error.isPassing && version !== undefined)
          last = { version, refusal: error };
        if (!(error instanceof UnchangedError)) throw error;
        if (last?.refusal) throw last.refusal;
      }
    };
  }

  function createJob(slot: DatabaseSlot, stopped: AbortSignal): FetchJob {
    const { source } = slot.wanted;
    if (typeof source === "string") {
      recordResult(slot, source);
      return { attempt: async () => ({}) };
    }
    slot.failure = undefined;
    const refresh = createRefresh(slot, source, stopped);
    return {
      attempt: async () => {
        try {
          await refresh();
          if (!stopped.aborted) recordResult(slot, undefined);
          return { withinMs: source.refreshMs };
        } catch (error) {
          if (!stopped.aborted) recordResult(slot, messageOf(error).replace(/^the module\b/, "it"));
          const { isPassing = false, retryAfterMs = 0 } = error instanceof ModuleFault ? error : {};
          const backoff = isPassing && slot.good === undefined ? transientBackoff : downloadBackoff;
          return { withinMs: source.refreshMs, retry: { ...backoff, minPauseMs: retryAfterMs } };
        }
      },
    };
  }

  /** A slot keeps its last good database when its source changes, and only gets a new job. */
  function want(all: readonly WantedDatabase[]): void {
    const before = slots;
    slots = new Map(
      all.map((wanted) => [databaseKey(wanted), Object.assign(before.get(databaseKey(wanted)) ?? {}, { wanted })]),
    );
    const kept = [...slots.values()];
    byGateway = new Map(
      kept.flatMap((slot) => slot.wanted.gateways.map((each) => [`${each} ${slot.wanted.kind}`, slot])),
    );
    store.want(new Map(kept.map((slot) => [downloadKey(slot.wanted), slot])), createJob);
  }

  return {
    cache,
    want,
    find: (gateway, kind) => byGateway.get(`${gateway} ${kind}`)?.good,
    hasFailed: (gateway, kind) => byGateway.get(`${gateway} ${kind}`)?.failure !== undefined,
    state: (wanted) => {
      const { good, failure } = slots.get(databaseKey(wanted)) ?? {};
      return { ...(good && { sha256: good.sha256 }), ...(failure !== undefined && { failure }) };
    },
    onChange: store.onChange,
    close: () => {
      want([]);
      return store.close();
    },
  };
}

const versionAgnosticPolicy = { delivery: "Mirror", enforceEnvoyVersion: false, envoyVersion: "" } as const;

const downloadKey = ({ className, kind, source }: WantedDatabase): string =>
  JSON.stringify([
    className,
    kind,
    typeof source === "string" ? source : [source, source.pullSecret?.reveal(), source.authorization?.reveal()],
  ]);

/** Thrown instead of a download, if the server still has the version that the caller knows. */
class UnchangedError extends Error {}

/** What a server's headers say about the version of a file. Undefined if they say nothing. */
const httpVersionTagOf = ({
  status,
  headers: { etag, "last-modified": modified },
}: HttpResponse): string | undefined =>
  status === 200 && (etag ?? modified) !== undefined ? JSON.stringify([etag, modified]) : undefined;

/**
 * Wraps a client so that it downloads a file only if its version is not `known`, and passes the downloaded version to
 * `onVersion`. It asks with HEAD instead of a conditional GET, because MaxMind counts no HEAD against its limit of
 * downloads.
 */
const skipUnchangedDownloads =
  (known: string | undefined, onVersion: (version: string | undefined) => void) =>
  (client: HttpClient): HttpClient => ({
    ...client,
    get: async (url, options) => {
      if (known !== undefined) {
        const head = await client.get(url, { ...options, method: "HEAD" });
        head.body.destroy();
        if (httpVersionTagOf(head) === known) throw new UnchangedError();
      }
      const response = await client.get(url, options);
      onVersion(httpVersionTagOf(response));
      return response;
    },
  });
