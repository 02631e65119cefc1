// Warns a TCP, TLS or UDP route if another route has precedence for its host, and so gets all of its traffic.
import { virtualHostKey } from "../../core/ir/index.ts";
import type { Graph } from "../../core/lib/index.ts";
import { anyHost, normalizeHostname } from "../attach/index.ts";
import { compareL4Routes } from "../gateway/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import { parseRouteKey } from "../route-objects.ts";
import type { ParentView } from "../views.ts";
import type { WarningSources } from "./sources.ts";

const hostsAt = ({ listeners }: ParentView) =>
  listeners.flatMap(({ listener, routeTable, hosts, statedHosts }) =>
    hosts.map((host, index) => ({
      listener,
      host,
      stated: statedHosts[index] ?? host,
      virtualHost: virtualHostKey(routeTable, host),
    })),
  );

const isForRequests = (route: string): boolean => ["HTTPRoute", "GRPCRoute"].includes(parseRouteKey(route).kind);

export function createConnectionWarnings(graph: Graph, { attachments, rules }: WarningSources) {
  const routesOf = graph.index("connectionRoutesOfHost", attachments, ({ parents }, route) =>
    isForRequests(route) ? [] : parents.flatMap(hostsAt).map(({ virtualHost }) => virtualHost),
  );
  const winners = graph.map("winnersOfConnections", {
    from: routesOf,
    compute: (routes, at): string | undefined => {
      if (routes.size < 2) return undefined;
      const candidates = [...routes].flatMap((key) => {
        const { tcp, udp, createdAt = "" } = rules.get(key) ?? {};
        const hosts = (tcp ?? udp) ? (attachments.get(key)?.parents.flatMap(hostsAt) ?? []) : [];
        return hosts.flatMap(({ virtualHost, stated }) => (virtualHost === at ? { key, stated, createdAt } : []));
      });
      return candidates.toSorted(compareL4Routes)[0]?.key;
    },
  });

  return (route: string, parent: ParentView, hostnames: readonly string[]): readonly Problem[] =>
    (isForRequests(route) ? [] : hostsAt(parent)).flatMap(({ listener, host, stated, virtualHost }) => {
      const winner = winners.get(virtualHost);
      if (winner === undefined || winner === route) return [];
      const { kind, key } = parseRouteKey(winner);
      const index = hostnames.map(normalizeHostname).indexOf(stated);
      const what = kind === "UDPRoute" ? "datagrams" : "connections";
      const where = host === anyHost ? `listener ${listener}` : `${host} at listener ${listener}`;
      const field = index === -1 ? "spec.parentRefs" : `spec.hostnames[${index}]`;
      return warningOf("duplicate-match", `${what} to ${where} go to ${kind} ${key}`, field);
    });
}
