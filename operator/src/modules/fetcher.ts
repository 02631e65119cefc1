// Makes single attempts to get a wasm or dynamic module, with a limit on parallel downloads, and counts them.
import type { Clock, Sensitive } from "../core/lib/index.ts";
import { namespaceOf } from "../core/kubernetes-facts/index.ts";
import type { ModuleCache } from "./cache/module-cache.ts";
import type { PeerCache } from "./cache/peer-cache.ts";
import { ModuleFault } from "./fault.ts";
import { createHttpClient, type HttpClient } from "./http/index.ts";
import type { ObtainContext, ObtainedModule } from "./obtain-module.ts";
import { Semaphore } from "./semaphore.ts";
import type { FetchPolicy, FileRequest, ModuleFailureReason, ModulePolicy } from "./types.ts";

export type FetcherOptions = {
  readonly allowsLoopback?: boolean;
  /** The processor architecture, as OCI names it. Default: that of the policy, else that of this machine. */
  readonly architecture?: string;
  /** Credentials for requests without a pull secret. */
  readonly defaultCredentials?: () => Promise<Sensitive | undefined>;
  /** Returns a client for URLs that the usual one cannot reach. */
  readonly clientFor?: (url: string) => HttpClient | undefined;
  /** Returns the cache of another operator replica to try before the module's source, if any. */
  readonly peer?: () => PeerCache | undefined;
};

/** Totals since the start, for metrics. */
export type ModuleCounters = {
  /** Cache hits. */
  hits: number;
  /** Lookups that went to the module's source. */
  fetches: number;
  fetchSeconds: number;
  readonly results: Map<"Success" | ModuleFailureReason, number>;
};

type WantedFile = {
  readonly request: FileRequest;
  readonly policy: ModulePolicy;
  readonly isFallback?: boolean;
  readonly wrapClient?: (client: HttpClient) => HttpClient;
};

export type Fetcher = {
  readonly obtain: (
    wanted: WantedFile,
    signal: AbortSignal,
    onFetch: ObtainContext["onFetch"],
  ) => Promise<ObtainedModule>;
  readonly counters: ModuleCounters;
};

/** The limit is for each host and namespace, so that downloads that hang do not delay the modules of others. */
const maxParallelDownloads = 4;

export const hostArchitecture: string = process.arch === "x64" ? "amd64" : process.arch;

export function createFetcher(cache: ModuleCache, clock: Clock, options: FetcherOptions): Fetcher {
  const counters: ModuleCounters = { hits: 0, fetches: 0, fetchSeconds: 0, results: new Map() };
  const semaphores = new Map<string, Semaphore>();
  let cachedClient: { readonly key: string; readonly client: HttpClient } | undefined;

  /**
   * The HTTP client for a policy. It is reused, since loading the CAs is slow, and most installations have one policy.
   */
  function clientOf(policy: FetchPolicy = {}): HttpClient {
    const key = JSON.stringify(policy);
    if (cachedClient?.key === key) return cachedClient.client;
    const { caCertificates, insecureHosts = [], proxiedHosts = [] } = policy;
    const { allowedCIDRs: allowed = [], blockedCIDRs: refused = [] } = policy;
    const addresses = { allowed, refused, allowsLoopback: options.allowsLoopback === true };
    cachedClient = {
      key,
      client: createHttpClient({ addresses, insecureHosts, proxiedHosts, authorities: [caCertificates ?? []].flat() }),
    };
    return cachedClient.client;
  }

  async function runThrottledDownload<T>({ url, requester }: FileRequest, download: () => Promise<T>): Promise<T> {
    const [host = ""] = url.replace(/^\w+:\/\//, "").split("/");
    const key = `${host} ${namespaceOf(requester)}`;
    const semaphore = semaphores.getOrInsertComputed(key, () => new Semaphore(maxParallelDownloads));
    const count = (result: "Success" | ModuleFailureReason) =>
      counters.results.set(result, (counters.results.get(result) ?? 0) + 1);
    const started = performance.now();
    counters.fetches++;
    try {
      const result = await semaphore.run(download);
      count("Success");
      return result;
    } catch (error) {
      count(error instanceof ModuleFault ? error.reason : "FetchFailed");
      throw error;
    } finally {
      counters.fetchSeconds += (performance.now() - started) / 1000;
      if (semaphore.isIdle) semaphores.delete(key);
    }
  }

  async function obtain(
    { request, policy, isFallback = false, wrapClient = (client) => client }: WantedFile,
    signal: AbortSignal,
    onFetch: ObtainContext["onFetch"],
  ): Promise<ObtainedModule> {
    // Imported late, so that a process without modules never loads the readers of images, archives and ELF files.
    const { obtainModule } = await import("./obtain-module.ts");
    const pullSecret = request.pullSecret ?? (await options.defaultCredentials?.());
    let isHit = true;
    const context: ObtainContext = {
      cache,
      clock,
      signal,
      onFetch,
      isFallback,
      client: wrapClient(options.clientFor?.(request.url) ?? clientOf(policy.fetch)),
      architecture: options.architecture ?? policy.architecture ?? hostArchitecture,
      peer: options.peer?.(),
      throttle: (download) => {
        isHit = false;
        return runThrottledDownload(request, download);
      },
    };
    const module = await obtainModule({ ...request, ...(pullSecret && { pullSecret }) }, policy, context);
    if (isHit) counters.hits++;
    return module;
  }

  return { obtain, counters };
}
