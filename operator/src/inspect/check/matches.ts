import { identityOfMatch, parseRouteKey, type RankedRoute } from "../../gatewayapi/index.ts";
import { compareText } from "../../core/lib/index.ts";
import type { Reporter } from "./reporter.ts";
import type { Translated } from "./translate.ts";

type Match = RankedRoute["route"]["match"];

/** A match of a route. It competes with the other matches of the same virtual host. */
type Contender = {
  readonly kind: ReturnType<typeof parseRouteKey>["kind"];
  readonly key: string;
  readonly field: string;
  readonly match: Match;
  /**
   * Set for a GRPCRoute's match of all methods. An equal match of an HTTPRoute still gets the requests that are not
   * gRPC calls.
   */
  readonly takesAnyCall: boolean;
};

/**
 * Reports identical matches, whose precedence depends only on route age, name and rule index. Translation finds the
 * other shadowed rules.
 */
export function tellMatches({ attachments, rules }: Translated, reporter: Reporter): void {
  const hosts = new Map<string, Contender[]>();
  const routes = [...attachments.keys()].toSorted(
    (left, right) =>
      compareText(ageOf(left), ageOf(right)) ||
      compareText(parseRouteKey(left).key, parseRouteKey(right).key) ||
      compareText(left, right),
  );

  function ageOf(key: string): string {
    return rules.get(key)?.createdAt ?? "";
  }

  for (const routeKey of routes) {
    const { kind, key } = parseRouteKey(routeKey);
    const contenders = (rules.get(routeKey)?.rules ?? []).flatMap(({ routes: ranked }) =>
      ranked
        .filter(({ route }) => !route.match.isWidened)
        .map(({ route, rank }) => ({
          kind,
          key,
          field: `spec.rules[${rank.rule}].matches[${rank.match}]`,
          match: route.match,
          takesAnyCall: rank.takesAnyCall === true,
        })),
    );
    if (contenders.length === 0) continue;
    const places = new Set(
      (attachments.get(routeKey)?.parents ?? []).flatMap(({ listeners }) =>
        listeners.flatMap(({ routeTable, hosts: own }) => own.map((host) => `${routeTable} ${host}`)),
      ),
    );
    for (const place of places) {
      const known = hosts.get(place);
      if (known === undefined) hosts.set(place, [...contenders]);
      else known.push(...contenders);
    }
  }
  const told = new Set<string>();
  for (const contenders of hosts.values()) if (contenders.length > 1) tellHost(contenders, reporter, told);
}

function tellHost(contenders: readonly Contender[], reporter: Reporter, told: Set<string>): void {
  const first = new Map<string, Contender>();
  for (const contender of contenders) {
    const { kind, key, field, match } = contender;
    const id = `${contender.takesAnyCall} ${identityOfMatch(match)}`;
    const other = first.get(id);
    if (other === undefined) first.set(id, contender);
    const place = `${kind} ${key} ${field}`;
    if (other === undefined || told.has(place)) continue;
    told.add(place);
    const where = other.kind === kind && other.key === key ? other.field : `${other.kind} ${other.key} ${other.field}`;
    const message = `duplicate of the match in ${where}, which takes precedence`;
    reporter.tell({ kind, key, field, severity: "warning", rule: "duplicate-match", message });
  }
}
