// Keeps the GeoIP databases (MaxMind files) on one Envoy's disk up to date, by polling the operator.
import { existsSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import {
  createFetchStore,
  type FetchJob,
  type Logger,
  messageOf,
  sleep,
  systemClock,
} from "../../../core/lib/index.ts";
import type { DatabaseKind } from "../../../core/envoy-facts/index.ts";
import type { DatabaseOffer } from "../../../modules/index.ts";
import type { EnvoyDatabases } from "../../relay/index.ts";

/** Gets the databases of one Gateway from the operator. */
export type DatabaseSupply = {
  /**
   * Returns the hash and fetch time (an offer) of the operator's current database of this kind. Undefined while it has
   * none.
   */
  readonly offer: (kind: DatabaseKind, signal: AbortSignal) => Promise<DatabaseOffer | undefined>;
  /** Whether the operator's fetch has failed, so that there is no point in waiting for the first database. */
  readonly hasFailed?: (kind: DatabaseKind) => boolean;
  /** Saves the offered database at `path`. Throws unless the file has the hash of the offer. */
  readonly save: (kind: DatabaseKind, offer: DatabaseOffer, path: string, signal: AbortSignal) => Promise<void>;
};

export type LocalDatabases = EnvoyDatabases & { readonly close: () => Promise<void> };

/** How long routes wait for the first download. */
const firstDownloadWaitMs = 10_000;
const firstPollMs = 250;

/**
 * A newer database is moved onto the same path, which Envoy watches, so no route changes. A file is never removed:
 * Envoy may still have routes that name it.
 */
export function createLocalDatabases(options: {
  readonly folder: string;
  readonly supply: DatabaseSupply;
  readonly pollMs: number;
  readonly logger: Logger;
}): LocalDatabases {
  const { folder, supply, pollMs, logger } = options;
  const closed = new AbortController();
  const { signal } = closed;
  const store = createFetchStore(systemClock);
  const requestedKinds = new Map<string, DatabaseKind>();
  /** The waits for first downloads. Each ends when its file has arrived. */
  const firstDownloadWaits = new Map<DatabaseKind, { readonly end: () => void; readonly over: Promise<unknown> }>();
  const fileOf = (kind: DatabaseKind) => join(folder, `${kind}.mmdb`);

  async function install(kind: DatabaseKind, offer: DatabaseOffer): Promise<void> {
    const [path, tempPath] = [fileOf(kind), `${fileOf(kind)}.part`];
    await mkdir(folder, { recursive: true });
    try {
      await supply.save(kind, offer, tempPath, signal);
      await rename(tempPath, path);
    } finally {
      await rm(tempPath, { force: true });
    }
    logger.debug({ database: kind, sha256: offer.sha256 }, "Envoy has the database");
    firstDownloadWaits.get(kind)?.end();
    store.notify();
  }

  function createJob(kind: DatabaseKind): FetchJob {
    let installed: DatabaseOffer | undefined;
    let lastProblem = "";
    const attempt = async () => {
      try {
        const offer = await supply.offer(kind, signal);
        const isFileMissing = !existsSync(fileOf(kind));
        if (offer !== undefined && (isFileMissing || offer.fetchedAtMs > (installed?.fetchedAtMs ?? 0))) {
          if (isFileMissing || offer.sha256 !== installed?.sha256) await install(kind, offer);
          installed = offer;
        }
        if (supply.hasFailed?.(kind)) firstDownloadWaits.get(kind)?.end();
        lastProblem = "";
      } catch (error) {
        const problem = messageOf(error);
        if (problem !== lastProblem && !signal.aborted)
          logger.warn({ database: kind, problem }, "the database cannot be delivered to Envoy");
        lastProblem = problem;
      }
      return { withinMs: firstDownloadWaits.has(kind) ? firstPollMs : pollMs };
    };
    return { attempt };
  }

  function pathOf(kind: DatabaseKind): string | undefined {
    const path = existsSync(fileOf(kind)) ? fileOf(kind) : undefined;
    if (requestedKinds.has(kind) || signal.aborted) return path;
    if (path === undefined) {
      const arrived = new AbortController();
      const over = sleep(firstDownloadWaitMs, AbortSignal.any([signal, arrived.signal])).then(() =>
        firstDownloadWaits.delete(kind),
      );
      firstDownloadWaits.set(kind, { end: () => arrived.abort(), over });
    }
    store.want(requestedKinds.set(kind, kind), createJob);
    return path;
  }

  return {
    pathOf,
    arrival: (kind) => firstDownloadWaits.get(kind)?.over,
    onArrival: store.onChange,
    close: () => {
      closed.abort();
      return store.close();
    },
  };
}
