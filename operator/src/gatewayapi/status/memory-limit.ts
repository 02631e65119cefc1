// Warns of a Gateway whose settings cannot fit into its memory limit: docs/reference/proxies.md#memory
import { concurrencyOf, filtersOfHost, gatewayOf, keyOfOrigin, memoryCosts } from "../../core/ir/index.ts";
import { formatMebibytes, type Graph, parseQuantity, sumOf } from "../../core/lib/index.ts";
import { connectionBufferBytes, storedBytesIn, traitsOf } from "../../filters/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import { limitTablesOf } from "./limit-tables.ts";
import type { StatusSources } from "./sources.ts";

type WorkerState = { readonly scripts: number; readonly cacheBytes: number };

/** Returns a function that gives the warnings of a Gateway, by its key. */
export function createMemoryWarnings(graph: Graph, sources: StatusSources) {
  const { virtualHosts, proxies, classes, clientSettings } = sources;
  const uses = graph.index("hostsWithState", virtualHosts, (host) => [
    ...limitTablesOf(host).map(({ clients, name }) => `table ${gatewayOf(host.proxy)}\n${clients}\n${name}`),
    ...filtersOfHost(host).flatMap((filter) => {
      const { runsCode, storesResponses } = traitsOf(filter);
      if (storesResponses) return `cache ${gatewayOf(host.proxy)}`;
      return runsCode ? `script ${gatewayOf(host.proxy)}\n${keyOfOrigin(filter.origin)}` : [];
    }),
  ]);
  const distinct = graph.index("proxyState", uses, (_, key) => key.split("\n", 1));
  return (key: string): readonly Problem[] => {
    const proxy = proxies.get(key);
    const limit = parseQuantity(proxy?.deployment.resources?.limits?.["memory"] ?? "");
    if (proxy === undefined || limit === undefined) return [];
    const ofWorkers = workersWarning(limit, concurrencyOf(proxy.deployment), {
      scripts: distinct.get(`script ${key}`)?.size ?? 0,
      cacheBytes: distinct.get(`cache ${key}`) ? storedBytesIn(classes.get(proxy.className)?.mesh?.spec) : 0,
    });
    const tables = [...(distinct.get(`table ${key}`) ?? [])];
    const clients = sumOf(tables, (table) => Number(table.split("\n", 2)[1]));
    return [
      ofWorkers,
      bufferWarning(limit, clientSettings?.get(key)?.buffers?.connectionBytes),
      tablesWarning(limit, clients),
    ].filter((warning) => warning !== undefined);
  };
}

/** Envoy starts to end streams when its heap has this share of the limit, and it needs the rest to get there in time. */
const calmShare = 0.6;

const limitFor = (heapBytes: number): number => memoryCosts.envoy + heapBytes / calmShare;

const needing = (needed: number, limit: number): string =>
  `a memory limit of ${Math.ceil(needed / 2 ** 20)} MiB, but Envoy has ${formatMebibytes(limit)}`;

/** Envoy frees no such table under pressure, so only a restart would end the overload. */
function tablesWarning(limit: number, clients: number): Problem | undefined {
  const needed = limitFor(clients * memoryCosts.limitedClient);
  if (clients === 0 || needed <= limit) return undefined;
  const need = `the clients that localRateLimit remembers can need ${needing(needed, limit)}, so it can stay overloaded`;
  const cure =
    "raise proxy.resources.limits.memory, use fewer limits, give them all the same fill time (such as 1s), or use globalRateLimit";
  return warningOf("memory-limit", `${need}; ${cure}`);
}

/** So many downloads can begin at once, before Envoy notices that its memory runs short. */
const pausedDownloads = 1_000;

/** Envoy cannot reset a stream of HTTP/1.1 for what it holds, so a download that has begun fills its whole buffer. */
function bufferWarning(limit: number, bufferBytes = connectionBufferBytes): Problem | undefined {
  const needed = limitFor(pausedDownloads * (bufferBytes + memoryCosts.download));
  if (bufferBytes <= connectionBufferBytes || needed <= limit) return undefined;
  const need = `${pausedDownloads} paused downloads need ${needing(needed, limit)}, so clients can get it killed`;
  const cure = "raise proxy.resources.limits.memory, or lower clients.bufferSize";
  return warningOf("memory-limit", `with this clients.bufferSize, ${need}; ${cure}`);
}

function workersWarning(limit: number, workers: number, { scripts, cacheBytes }: WorkerState): Problem | undefined {
  const outsideHeap = workers * (scripts * memoryCosts.script + cacheBytes * memoryCosts.cacheFactor);
  // What is outside of the heap must fit into the part of the limit above `calmShare`.
  const needed = Math.max(memoryCosts.envoy + workers * memoryCosts.worker + outsideHeap, 3 * outsideHeap);
  if (needed <= limit) return undefined;
  const held = [
    cacheBytes > 0 && `a cache of ${formatMebibytes(cacheBytes)}`,
    scripts > 0 && `${scripts} Lua script${scripts > 1 ? "s" : ""}`,
  ];
  const each = outsideHeap > 0 ? `, each with ${held.filter(Boolean).join(" and ")},` : "";
  const need = `Envoy with ${workers} workers${each} needs a memory limit of ${Math.ceil(needed / 2 ** 20)} MiB`;
  const cure = `raise proxy.resources.limits.memory, or lower proxy.concurrency${cacheBytes > 0 ? " or cache.maxSize" : ""}`;
  return warningOf("memory-limit", `${need}, but has ${formatMebibytes(limit)}, so it can be killed; ${cure}`);
}
