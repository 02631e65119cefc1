// Warns if a Gateway's settings need more memory than Envoy's container has, and warns the HTTPFilters whose rate
// limits cause that: docs/reference/proxies.md#memory
import {
  concurrencyOf,
  filtersOfHost,
  gatewayOf,
  heapLimitOf,
  heapShare,
  keyOfOrigin,
  memoryCosts,
  type Proxy,
} from "../../core/ir/index.ts";
import { formatMebibytes, parseQuantity } from "../../core/kubernetes-facts/index.ts";
import { type Graph, sumOf } from "../../core/lib/index.ts";
import { connectionBufferBytes, storedBytesIn, trackedClientCountsOf, traitsOf } from "../../filters/index.ts";
import { whyNoCgroupWatch } from "../gateway/index.ts";
import { formatList } from "../messages.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { FilterView } from "../views.ts";
import { createBucketTableLookup, type FilterMemoryShare, memorySharesOf } from "./limit-tables.ts";
import type { StatusSources } from "./sources.ts";

type WorkerState = { readonly scripts: number; readonly cacheBytes: number };

/** Both functions take the key of the object. */
export type MemoryWarnings = Record<"ofGateway" | "ofFilter", (key: string) => readonly Problem[]>;

export function createMemoryWarnings(graph: Graph, sources: StatusSources): MemoryWarnings {
  const { virtualHosts, proxies, classes, clientSettings, filters } = sources;
  const uses = graph.index("hostsWithState", virtualHosts, (host) =>
    filtersOfHost(host).flatMap((filter) => {
      const { runsCode, storesResponses } = traitsOf(filter);
      if (storesResponses) return `cache ${gatewayOf(host.proxy)}`;
      return runsCode ? `script ${gatewayOf(host.proxy)}\n${keyOfOrigin(filter.origin)}` : [];
    }),
  );
  const distinct = graph.index("proxyState", uses, (_, key) => key.split("\n", 1));
  const tablesOf = createBucketTableLookup(graph, sources);
  const overruns = graph.map("excessOfLimitTables", {
    from: proxies,
    compute: (proxy, key) => bucketTableOverrunOf(proxy, memorySharesOf(tablesOf(key))),
  });
  const gatewaysByFilter = graph.index("excessesOfFilters", overruns, ({ causes }) =>
    causes.map(({ filter }) => filter),
  );
  function settingsWarnings(key: string): readonly (Problem | undefined)[] {
    const proxy = proxies.get(key);
    const limit = proxy && memoryLimitOf(proxy);
    if (proxy === undefined || limit === undefined) return [];
    const workerWarning = workersWarning(limit, concurrencyOf(proxy.deployment), {
      scripts: distinct.get(`script ${key}`)?.size ?? 0,
      cacheBytes: distinct.get(`cache ${key}`) ? storedBytesIn(classes.get(proxy.className)?.mesh?.spec) : 0,
    });
    return [workerWarning, bufferWarning(limit, clientSettings.get(key)?.buffers?.connectionBytes)];
  }
  function cgroupWarning(key: string): Problem | undefined {
    const proxy = proxies.get(key);
    if (!proxy?.deployment.watchContainerMemory || proxy.watchesCgroup) return undefined;
    const obstacle = whyNoCgroupWatch(proxy.deployment, classes.get(proxy.className)?.mesh);
    const effect = "so paused downloads can get Envoy killed";
    return warningOf("futile-setting", `proxy.watchContainerMemory has no effect ${obstacle}, ${effect}`);
  }
  return {
    ofGateway: (key) =>
      [...settingsWarnings(key), cgroupWarning(key), bucketTablesWarning(overruns.get(key))].filter(
        (each) => each !== undefined,
      ),
    ofFilter: (key) =>
      [...(gatewaysByFilter.get(key) ?? [])].toSorted().flatMap((gateway) => {
        const share = overruns.get(gateway)?.causes.find(({ filter }) => filter === key);
        return share ? filterMemoryWarning(gateway, share, filters.get(key)) : [];
      }),
  };
}

const memoryLimitOf = ({ deployment }: Proxy) => parseQuantity(deployment.resources?.limits?.["memory"] ?? "");

/** Envoy starts to end streams when its heap has this share of the limit, and it needs the rest to get there in time. */
const safeHeapShare = 0.6;

const memoryLimitForHeap = (heapBytes: number): number => memoryCosts.envoy + heapBytes / safeHeapShare;

const describeNeed = (needed: number, limit: number): string =>
  `a memory limit of ${Math.ceil(needed / 2 ** 20)} MiB, but Envoy has ${formatMebibytes(limit)}`;

type MemoryOverrun = {
  /** What the tables need, and what Envoy has, as part of a sentence. */
  readonly need: string;
  /** The largest filters, without which the others would fit. Filters of the same size are treated alike. */
  readonly causes: readonly FilterMemoryShare[];
};

/** Envoy frees no table of clients under pressure, so only a restart would end the overload. */
function bucketTableOverrunOf(proxy: Proxy, shares: readonly FilterMemoryShare[]): MemoryOverrun | undefined {
  const [containerLimit, heapLimit] = [memoryLimitOf(proxy), heapLimitOf(proxy.deployment)];
  const fits = (bytes: number) => memoryLimitForHeap(bytes) <= (containerLimit ?? heapLimit / heapShare);
  const total = sumOf(shares, ({ bytes }) => bytes);
  if (total === 0 || fits(total)) return undefined;
  let rest = total;
  const smallest = shares.find(({ bytes }) => fits((rest -= bytes)))?.bytes ?? 0;
  return {
    need:
      containerLimit === undefined
        ? `${formatMebibytes(total)} of Envoy's heap, which is limited to ${formatMebibytes(heapLimit)}`
        : describeNeed(memoryLimitForHeap(total), containerLimit),
    causes: shares.filter(({ bytes }) => bytes >= smallest),
  };
}

function bucketTablesWarning(excess: MemoryOverrun | undefined): Problem | undefined {
  if (excess === undefined) return undefined;
  const need = `the clients that localRateLimit remembers can need ${excess.need}, so it can stay overloaded`;
  const causes = formatList(excess.causes.map(({ filter }) => `HTTPFilter ${filter}`));
  return warningOf("memory-limit", `${need}; raise proxy.resources.limits.memory, or change ${causes}`);
}

/** Says nothing of other filters, which may belong to other teams. */
function filterMemoryWarning(gateway: string, { bytes }: FilterMemoryShare, view: FilterView | undefined): Problem {
  const need = `the clients that this limit remembers can take ${formatMebibytes(Math.max(bytes, 2 ** 20))} in each Envoy of Gateway ${gateway}`;
  const effect = "whose limits together do not fit into its memory, so all its routes can stop serving";
  const [field, remedy] = remedyFor(view);
  return warningOf("memory-limit", `${need}, ${effect}; ${remedy}, or have its memory limit raised`, field);
}

function remedyFor(view: FilterView | undefined): readonly [field: string, remedy: string] {
  if (view?.kind !== "valid" || view.typed)
    return [
      "spec.localRateLimit",
      "let it target whole routes instead of single rules, give all limits one fill time (such as 1m), use globalRateLimit",
    ];
  return [
    "spec.typedConfig",
    trackedClientCountsOf({ filter: view.filter, config: view.config }).rawClients > 0
      ? "Envoy keeps each key at its full length, so use localRateLimit, which keeps only a digest, lower maxDynamicDescriptors"
      : "lower maxDynamicDescriptors",
  ];
}

/** The number of downloads that we assume to begin at once, before Envoy notices that its memory runs short. */
const pausedDownloads = 1_000;

/** Envoy cannot reset a stream of HTTP/1.1 for what it holds, so a download that has begun fills its whole buffer. */
function bufferWarning(limit: number, bufferBytes = connectionBufferBytes): Problem | undefined {
  const needed = memoryLimitForHeap(pausedDownloads * (bufferBytes + memoryCosts.download));
  if (bufferBytes <= connectionBufferBytes || needed <= limit) return undefined;
  const need = `${pausedDownloads} paused downloads need ${describeNeed(needed, limit)}, so clients can get it killed`;
  const remedy = "raise proxy.resources.limits.memory, or lower clients.bufferSize";
  return warningOf("memory-limit", `with this clients.bufferSize, ${need}; ${remedy}`);
}

function workersWarning(limit: number, workers: number, { scripts, cacheBytes }: WorkerState): Problem | undefined {
  const outsideHeap = workers * (scripts * memoryCosts.script + cacheBytes * memoryCosts.cacheFactor);
  // What is outside of the heap must fit into the part of the limit above `safeHeapShare`.
  const needed = Math.max(memoryCosts.envoy + workers * memoryCosts.worker + outsideHeap, 3 * outsideHeap);
  if (needed <= limit) return undefined;
  const held = [
    cacheBytes > 0 && `a cache of ${formatMebibytes(cacheBytes)}`,
    scripts > 0 && `${scripts} Lua script${scripts > 1 ? "s" : ""}`,
  ];
  const each = outsideHeap > 0 ? `, each with ${held.filter(Boolean).join(" and ")},` : "";
  const need = `Envoy with ${workers} workers${each} needs a memory limit of ${Math.ceil(needed / 2 ** 20)} MiB`;
  const remedy = `raise proxy.resources.limits.memory, or lower proxy.concurrency${cacheBytes > 0 ? " or cache.maxSize" : ""}`;
  return warningOf("memory-limit", `${need}, but has ${formatMebibytes(limit)}, so it can be killed; ${remedy}`);
}
