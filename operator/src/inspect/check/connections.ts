import { compareSpecificity, parseRouteKey } from "../../gatewayapi/index.ts";
import { compareText } from "../../core/lib/index.ts";
import type { Reporter } from "./reporter.ts";
import type { Translated } from "./translate.ts";

/** A TCP, TLS or UDP route's claim to all traffic for one host of a listener. */
type Claim = {
  readonly routeKey: string;
  readonly createdAt: string;
  readonly listener: string;
  readonly place: string;
  readonly host: string;
  readonly stated: string;
};

/**
 * Reports routes that lose their connections to another route. For each host, the most specific hostname wins, then the oldest route, then
 * the first by name.
 */
export function tellConnections(translated: Translated, reporter: Reporter): void {
  const winners = new Map<string, Claim>();
  const told = new Set<string>();
  for (const claim of claimsOf(translated).toSorted(compareClaims)) {
    const winner = winners.get(claim.place);
    if (winner === undefined) winners.set(claim.place, claim);
    else if (winner.routeKey !== claim.routeKey) tellClaim(claim, winner);
  }

  function tellClaim({ routeKey, listener, host, stated }: Claim, winner: Claim): void {
    const { kind, key } = parseRouteKey(routeKey);
    const spec = translated.store.objects[kind].get(key)?.spec ?? {};
    const hostnames = "hostnames" in spec ? (spec.hostnames ?? []) : [];
    const index = hostnames.findIndex((hostname) => hostname.toLowerCase() === stated);
    const field = index === -1 ? "spec.parentRefs" : `spec.hostnames[${index}]`;
    if (told.has(`${routeKey} ${field}`)) return;
    told.add(`${routeKey} ${field}`);
    const other = parseRouteKey(winner.routeKey);
    const what = kind === "UDPRoute" ? "datagrams" : "connections";
    const where = host === "*" ? `listener ${listener}` : `${host} at listener ${listener}`;
    reporter.tell({
      kind,
      key,
      field,
      rule: "duplicate-match",
      severity: "warning",
      message: `${what} to ${where} go to ${other.kind} ${other.key}`,
    });
  }
}

const claimsOf = ({ attachments, rules }: Translated): readonly Claim[] =>
  [...attachments.keys()].flatMap((routeKey) => {
    const view = rules.get(routeKey);
    if (view?.tcp === undefined && view?.udp === undefined) return [];
    const { createdAt } = view;
    return (attachments.get(routeKey)?.parents ?? []).flatMap(({ listeners }) =>
      listeners.flatMap(({ listener, routeTable, hosts, statedHosts }) =>
        hosts.map((host, index) => {
          const stated = statedHosts[index] ?? host;
          return { routeKey, createdAt, listener, place: `${routeTable} ${host}`, host, stated };
        }),
      ),
    );
  });

const compareClaims = (left: Claim, right: Claim): number =>
  compareSpecificity(left.stated, right.stated) ||
  compareText(left.createdAt, right.createdAt) ||
  compareText(left.routeKey, right.routeKey);
