// What each route asks of the budget of its namespace, at each of its Gateways.
import { takesAll } from "../../access/index.ts";
import { parseVirtualHostKey, virtualHostKey } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { widerHostnames } from "../attach/index.ts";
import { hostKeysOf } from "../routes/index.ts";
import type { AttachmentView, GatewaySide, RulesView } from "../views.ts";
import { sumOf, type Weight, weigh } from "./weight.ts";

export type Claim = {
  readonly gateway: string;
  readonly weight: Weight;
  /** The number of virtual hosts that the route is attached to. */
  readonly hosts: number;
  /** The number of narrower hosts that get a copy, for the requests that their own rules do not match. */
  readonly copies: number;
};

export type ClaimSources = Pick<GatewaySide, "attachments" | "reservedHosts"> & {
  readonly rules: Table<RulesView>;
  /** The keys of the routes that are attached to each virtual host. */
  readonly routesOfHost: Table<ReadonlySet<string>>;
};

export const hostsAt = (gateway: string, { parents }: AttachmentView = { parents: [] }): readonly string[] => [
  ...new Set(hostKeysOf({ parents: parents.filter((parent) => parent.gateway === gateway) })),
];

/** Keyed by `routeKey`. */
export function createClaims(graph: Graph, sources: ClaimSources): Table<readonly Claim[]> {
  const borrowers = indexBorrowers(graph, sources);
  return graph.map("budgetClaims", {
    sharesParts: true,
    from: sources.rules,
    compute: ({ rules }, key) => {
      const attachment = sources.attachments.get(key);
      const weight = weigh(rules.flatMap(({ routes }) => routes));
      return [...new Set(attachment?.parents.map(({ gateway }) => gateway))].flatMap((gateway) => {
        const hosts = hostsAt(gateway, attachment);
        const copies = sumOf(hosts, (host) => (host.includes("*") ? (borrowers.get(host)?.size ?? 0) : 0));
        return weight.bytes > 0 && hosts.length > 0 ? { gateway, weight, hosts: hosts.length, copies } : [];
      });
    },
  });
}

/** The hosts that may fall back to the rules of each wildcard host: see `routes/virtual-hosts.ts`. */
function indexBorrowers(graph: Graph, { routesOfHost, reservedHosts, rules }: ClaimSources) {
  const isComplete = (route: string) =>
    rules.get(route)?.rules.some(({ routes }) => routes.some((each) => takesAll(each.route.match)));
  const lenders = graph.map("widerHosts", {
    sharesParts: true,
    from: routesOfHost,
    compute: (routes, key) => {
      if (routes.values().some(isComplete)) return undefined;
      const { routeTable, host } = parseVirtualHostKey(key);
      const keys = [key, ...widerHostnames(host).map((wider) => virtualHostKey(routeTable, wider))];
      const last = keys.findIndex((each) => reservedHosts.get(each) !== undefined);
      return keys.slice(1, last === -1 ? undefined : last + 1);
    },
  });
  return graph.index("narrowerHosts", lenders, (keys) => keys);
}
