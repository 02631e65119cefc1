// Warns of a Gateway whose workers cannot fit into its memory limit: docs/reference/proxies.md#memory
import { concurrencyOf, filtersOfHost, gatewayOf, keyOfOrigin, memoryCosts } from "../../core/ir/index.ts";
import { formatMebibytes, type Graph, parseQuantity } from "../../core/lib/index.ts";
import { storedBytesIn, traitsOf } from "../../filters/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { StatusSources } from "./sources.ts";

type WorkerState = { readonly scripts: number; readonly cacheBytes: number };

/** Returns a function that gives the warning of a Gateway, by its key. */
export function createMemoryWarnings(graph: Graph, { virtualHosts, proxies, classes }: StatusSources) {
  const uses = graph.index("hostsWithWorkerState", virtualHosts, (host) =>
    filtersOfHost(host).flatMap((filter) => {
      const { runsCode, storesResponses } = traitsOf(filter);
      if (storesResponses) return `cache ${gatewayOf(host.proxy)}`;
      return runsCode ? `script ${gatewayOf(host.proxy)}\n${keyOfOrigin(filter.origin)}` : [];
    }),
  );
  const distinct = graph.index("workerState", uses, (_, key) => key.split("\n", 1));
  return (key: string): Problem | undefined => {
    const proxy = proxies.get(key);
    const limit = parseQuantity(proxy?.deployment.resources?.limits?.["memory"] ?? "");
    if (proxy === undefined || limit === undefined) return undefined;
    return memoryWarning(limit, concurrencyOf(proxy.deployment), {
      scripts: distinct.get(`script ${key}`)?.size ?? 0,
      cacheBytes: distinct.get(`cache ${key}`) ? storedBytesIn(classes.get(proxy.className)?.mesh?.spec) : 0,
    });
  };
}

function memoryWarning(limit: number, workers: number, { scripts, cacheBytes }: WorkerState): Problem | undefined {
  const outsideHeap = workers * (scripts * memoryCosts.script + cacheBytes * memoryCosts.cacheFactor);
  // Envoy starts to end streams when its heap has 60 % of the limit, and it needs the rest to get there in time.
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
