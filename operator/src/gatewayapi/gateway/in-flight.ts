// Enforces each namespace's budget, a quota of concurrent requests and their buffers, by circuit breakers:
// docs/reference/budgets.md
//
// Envoy has one circuit breaker per cluster, which counts requests and not bytes. So a namespace's budget is divided
// among its clusters, whose circuit breakers cost a request nothing, and a request counts as the largest buffer that it
// can fill. Rules whose filters have large buffers use clusters of their own (`routes/forwarding/defaults.ts`), so
// other requests do not count against the buffer budget.
import {
  type Cluster,
  type ClusterBounds,
  filtersOfBackend,
  filtersOfRule,
  gatewayOf,
  type Ir,
  keyOfOrigin,
  parseResourceUseKey,
  type Proxy,
  resourceUseKey,
  type Route,
} from "../../core/ir/index.ts";
import { formatMebibytes } from "../../core/kubernetes-facts/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { traitsOf } from "../../filters/index.ts";
import { clusterBufferBytes, isLargeBuffer, parseClusterVariant } from "../backends/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { defaultBudgetBytes } from "../namespace-budget.ts";
import { type Problem, warningOf } from "../problem.ts";
import { createLoopFinder } from "./loops.ts";

export type InFlightLimits = {
  /** By `resourceUseKey`. */
  readonly bounds: Table<ClusterBounds>;
  /** Warnings about the large buffers of an HTTPFilter or a backend. The argument has the form `Service shop/cart`. */
  readonly warningsOf: (owner: string) => readonly Problem[];
};

const mebibyte = 2 ** 20;
/** Without a budget, buffers beyond `bytes` get a warning if they can exceed `budget`. */
const warningLevels = { bytes: 8 * mebibyte, budget: defaultBudgetBytes("bufferedBytes") };
const maxLoopingConnections = 1_000;

type RequestBuffer = { readonly owner: string; readonly bytes: number };

/** What one proxy's use of a cluster needs. */
type ClusterDemand = {
  /** The `resourceUseKey` of the namespace that is charged. */
  readonly account: string;
  readonly isCounted: boolean;
  /** The buffers that are larger than usual. */
  readonly buffers: readonly RequestBuffer[];
  readonly loop?: ClusterBounds;
  /** Set for a buffer's variant of a cluster that has a circuit breaker. All sizes of one namespace form a `group`. */
  readonly breaker?: { readonly group: string; readonly bytes: number; readonly limit: number };
};

type InFlightSettings = Table<Pick<Proxy, "ports" | "namespaceBudget">>;

/**
 * These settings have their own table, so that other edits of a Gateway recompute neither its clusters nor its rules.
 */
export const createInFlightSettings = (graph: Graph, proxies: Ir["proxies"]): InFlightSettings =>
  graph.map("inFlightSettings", {
    from: proxies,
    compute: ({ ports, namespaceBudget }) => ({ ports, ...(namespaceBudget && { namespaceBudget }) }),
  });

export function createInFlightLimits(
  graph: Graph,
  inputs: TranslationInputs,
  proxies: InFlightSettings,
  ir: Pick<Ir, "listeners" | "clusters" | "endpoints" | "virtualHosts" | "clusterUses">,
): InFlightLimits {
  const budgetAt = (use: string) => proxies.get(gatewayOf(parseResourceUseKey(use).proxy))?.namespaceBudget ?? {};
  const mayLoop = createLoopFinder(inputs, { ...ir, proxies });

  // The keys contain everything that matters, so another host for the same backend changes no demand.
  const ruleBuffers = graph.index("ruleBuffers", ir.virtualHosts, ({ proxy, routes }) =>
    routes
      .flatMap(forwardedClustersOf)
      .flatMap(({ cluster, buffers }) =>
        buffers.map(({ owner, bytes }) => [resourceUseKey(proxy, cluster), owner, bytes].join("\n")),
      ),
  );
  const ruleBuffersAt = graph.index("ruleBuffersAt", ruleBuffers, (_, key) => key.split("\n", 1));
  /** A rule's buffer must not limit a cluster that other rules share. Without a budget, it only gets a warning. */
  function buffersOfRules(use: string, hasOwnCluster: boolean): readonly RequestBuffer[] {
    if (!hasOwnCluster && budgetAt(use).bufferedBytes !== undefined) return [];
    return [...(ruleBuffersAt.get(use) ?? [])].toSorted().map((key) => {
      const [, owner = "", bytes] = key.split("\n");
      return { owner, bytes: Number(bytes) };
    });
  }
  /** The servers that filters call get no share of a budget, since they may serve all namespaces. */
  const isBackend = (name: string, hosts: ReadonlySet<string>) =>
    hosts.values().some((key) =>
      ir.virtualHosts
        .get(key)
        ?.routes.flatMap(forwardedClustersOf)
        .some(({ cluster }) => cluster === name),
    );

  const demands = graph.map("inFlightDemands", {
    from: ir.clusterUses,
    compute: (users, use): ClusterDemand | undefined => {
      const { proxy, name } = parseResourceUseKey(use);
      const cluster = ir.clusters.get(name);
      if (cluster === undefined || cluster.protocol === "udp") return undefined;
      const isTcp = cluster.protocol === "tcp";
      const { buffer, namespace = cluster.origin.namespace } = parseClusterVariant(name);
      const connects = cluster.endpoints.kind === "eds" || cluster.endpoints.kind === "dns";
      const buffers = connects ? [bufferOf(cluster), ...buffersOfRules(use, buffer !== undefined)].filter(isLarge) : [];
      const isCounted = connects && budgetAt(use).requests !== undefined && (isTcp || isBackend(name, users));
      const loops = mayLoop(gatewayOf(proxy), cluster, users) && (isTcp || isBackend(name, users));
      if (!isCounted && !loops && buffers.length === 0) return undefined;
      const account = resourceUseKey(proxy, buffer?.namespace ?? namespace);
      return {
        account,
        isCounted,
        buffers,
        ...circuitBreakerOf(cluster, account),
        ...(loops && { loop: isTcp ? { maxInFlight: maxLoopingConnections } : { countsRounds: true } }),
      };
    },
  });

  /**
   * The number of shares into which each namespace's budget is divided. It is rounded, so that a new backend does not
   * change all the others.
   */
  const createShareCounts = (name: string, takesShare: (demand: ClusterDemand) => boolean) =>
    graph.map(`${name}Shares`, {
      from: graph.index(`${name}Takers`, demands, (demand) => (takesShare(demand) ? [demand.account] : [])),
      compute: ({ size }) => (size <= 8 ? size : 2 ** Math.ceil(Math.log2(size))),
    });
  const requestShares = createShareCounts("request", ({ isCounted }) => isCounted);
  const bufferShares = createShareCounts("buffer", ({ buffers }) => buffers.length > 0);

  // Using several buffer sizes must not give a namespace more requests than the backend's owner allows.
  const sizes = graph.index("bufferSizes", demands, ({ breaker }) =>
    breaker ? [`${breaker.group}\n${breaker.bytes}`] : [],
  );
  const sizesOf = graph.index("bufferSizesOf", sizes, (_, key) => key.split("\n", 1));
  const breakerLimit = ({ breaker }: ClusterDemand) =>
    breaker ? atLeastOne(breaker.limit / (sizesOf.get(breaker.group)?.size ?? 1)) : Infinity;

  const bufferLimit = (budget: number, { account, buffers }: ClusterDemand) =>
    atLeastOne(budget / (bufferShares.get(account) ?? 1) / largestBufferBytes(buffers));

  const bounds = graph.map("clusterBounds", {
    from: demands,
    compute: (demand, use): ClusterBounds | undefined => {
      const { requests = Infinity, bufferedBytes = Infinity } = budgetAt(use);
      const share = demand.isCounted ? atLeastOne(requests / (requestShares.get(demand.account) ?? 1)) : Infinity;
      const maxInFlight = Math.min(
        share,
        bufferLimit(bufferedBytes, demand),
        breakerLimit(demand),
        demand.loop?.maxInFlight ?? Infinity,
      );
      return maxInFlight < 2 ** 32 ? { ...demand.loop, maxInFlight } : demand.loop;
    },
  });

  function bufferWarningsAt(use: string): readonly string[] {
    const { proxy, name } = parseResourceUseKey(use);
    const [demand, cluster, { bufferedBytes }] = [demands.get(use), ir.clusters.get(name), budgetAt(use)];
    if (demand === undefined || cluster === undefined) return [];
    const [bytes, budget] = [largestBufferBytes(demand.buffers), bufferedBytes ?? warningLevels.budget];
    const maxConcurrent = bufferLimit(budget, demand);
    const field = cluster.protocol === "tcp" ? "maxConnections" : "maxRequests";
    if (
      (cluster.traffic?.limits?.[field] ?? Infinity) <= maxConcurrent ||
      (!bufferedBytes && bytes <= warningLevels.bytes)
    )
      return [];
    const { buffer } = parseClusterVariant(name);
    const which = buffer ? ` with this buffer from a rule of ${buffer.namespace}` : "";
    const cost = `at ${proxy}, each request${which} to ${bufferOf(cluster).owner} can buffer ${formatMebibytes(bytes)}`;
    const effect = bufferedBytes
      ? "further requests get 503"
      : "the class sets no budget, so further requests can overload Envoy for all namespaces";
    const remedy = `use a smaller buffer, set circuitBreaker.${field} in a ServicePolicy, or change spec.namespaceBudget.bufferedBytes of the class`;
    return [
      `${cost}, so ${maxConcurrent} at a time fit into a namespace's budget of ${formatMebibytes(budget)}; ${effect}; ${remedy}`,
    ];
  }

  const usesOf = graph.index("usesOfBuffer", demands, ({ buffers }) => buffers.map(({ owner }) => owner));
  const warningsOf = (owner: string) =>
    [...new Set([...(usesOf.get(owner) ?? [])].flatMap(bufferWarningsAt))]
      .toSorted()
      .map((message) => warningOf("large-buffer", message));
  return { bounds, warningsOf };
}

function circuitBreakerOf({ name, protocol, traffic }: Cluster, account: string): Pick<ClusterDemand, "breaker"> {
  const { base, buffer } = parseClusterVariant(name);
  const { maxRequests = Infinity, maxConnections = Infinity } = traffic?.limits ?? {};
  const limit = Math.min(maxRequests, protocol === "http2" ? Infinity : maxConnections);
  return buffer && limit < Infinity ? { breaker: { group: `${account} ${base}`, bytes: buffer.bytes, limit } } : {};
}

const isLarge = ({ bytes }: RequestBuffer): boolean => isLargeBuffer(bytes);
const largestBufferBytes = (buffers: readonly RequestBuffer[]): number =>
  Math.max(0, ...buffers.map(({ bytes }) => bytes));
const atLeastOne = (count: number): number => Math.max(1, Math.floor(count));
const bufferOf = (cluster: Cluster): RequestBuffer => ({
  owner: `${cluster.origin.kind} ${keyOfOrigin(cluster.origin)}`,
  bytes: clusterBufferBytes(cluster),
});

/** The clusters that get a route's requests, each with the large buffers of the filters that they pass. */
function forwardedClustersOf(
  route: Route,
): readonly { readonly cluster: string; readonly buffers: readonly RequestBuffer[] }[] {
  if (route.action.kind !== "forward") return [];
  const { backends, mirrors } = route.action;
  const ofBackends = backends.flatMap(({ cluster, members = [], upgradeClusters = [], filters }) => {
    const buffers = [...filtersOfRule(route), ...filtersOfBackend(filters)]
      .map((filter) => ({
        owner: filter.origin ? `HTTPFilter ${keyOfOrigin(filter.origin)}` : "",
        bytes: traitsOf(filter).bufferBytes ?? 0,
      }))
      .filter(isLarge);
    return [cluster, ...members, ...upgradeClusters].map((each) => ({ cluster: each, buffers }));
  });
  return [...ofBackends, ...mirrors.map(({ cluster }) => ({ cluster, buffers: [] }))];
}
