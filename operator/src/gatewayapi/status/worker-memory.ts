// Warns of a Gateway whose workers cannot fit into its memory limit: docs/reference/proxies.md#memory
import { concurrencyOf, filtersOfHost, gatewayOf, keyOfOrigin, memoryCosts, type Proxy } from "../../core/ir/index.ts";
import { formatMebibytes, type Graph, parseQuantity, type Table } from "../../core/lib/index.ts";
import { cacheBytesIn, traitsOf } from "../../filters/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { StatusSources } from "./sources.ts";

type WorkerState = { readonly scripts: number; readonly cacheBytes: number };

/** Keyed by Gateway key. Only the Gateways that have the warning have a value. */
export function createMemoryWarnings(graph: Graph, { virtualHosts, proxies, classes }: StatusSources): Table<Problem> {
  const uses = graph.index("hostsWithWorkerState", virtualHosts, (host) =>
    filtersOfHost(host).flatMap((filter) => {
      const { runsCode, storesResponses } = traitsOf(filter);
      if (storesResponses) return `cache ${gatewayOf(host.proxy)}`;
      return runsCode ? `script ${gatewayOf(host.proxy)}\n${keyOfOrigin(filter.origin)}` : [];
    }),
  );
  const distinct = graph.index("workerState", uses, (_, key) => key.split("\n", 1));
  return graph.map("memoryWarnings", {
    from: proxies,
    compute: (proxy, key) =>
      memoryWarning(proxy, {
        scripts: distinct.get(`script ${key}`)?.size ?? 0,
        cacheBytes: distinct.get(`cache ${key}`) ? cacheBytesIn(classes.get(proxy.className)?.mesh?.spec ?? {}) : 0,
      }),
  });
}

function memoryWarning(proxy: Proxy, { scripts, cacheBytes }: WorkerState): Problem | undefined {
  const limit = parseQuantity(proxy.deployment.resources?.limits?.["memory"] ?? "");
  if (limit === undefined) return undefined;
  const workers = concurrencyOf(proxy.deployment);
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
