import { parseRouteKey, type RankedRoute } from "../../gatewayapi/index.ts";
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
 * Reports unreachable matches. Equal matches are ordered by route age, name and rule index. Regular expressions precede all prefixes, so a
 * catch-all expression shadows them.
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
      ranked.map(({ route, rank }) => ({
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
  const takingAll = contenders.filter(({ match }) => match.path.kind === "regex" && everything.has(match.path.value));
  for (const contender of contenders) {
    const { kind, key, field, match } = contender;
    const id = `${contender.takesAnyCall} ${identityOf(match)}`;
    const other = first.get(id);
    const shadow = other ?? takingAll.find((wider) => wider !== contender && shadows(wider.match, match));
    if (other === undefined) first.set(id, contender);
    if (shadow === undefined) continue;
    const place = `${kind} ${key} ${field}`;
    if (told.has(place)) continue;
    told.add(place);
    const where =
      shadow.kind === kind && shadow.key === key ? shadow.field : `${shadow.kind} ${shadow.key} ${shadow.field}`;
    const severity = "warning";
    if (other === undefined)
      reporter.tell({
        kind,
        key,
        field,
        severity,
        rule: "shadowed-rule",
        message: `it never applies: ${where} takes all its requests`,
      });
    else
      reporter.tell({
        kind,
        key,
        field,
        severity,
        rule: "duplicate-match",
        message: `duplicate of the match in ${where}, which takes precedence`,
      });
  }
}

const everything: ReadonlySet<string> = new Set([".*", "/.*", ".+", "/.*$", "^/.*", "^.*$", "^/.*$"]);

/** Whether a catch-all path expression precedes a match and has no additional conditions. */
function shadows(wider: Match, match: Match): boolean {
  if (match.path.kind !== "prefix") return false;
  if (wider.method !== undefined && wider.method !== match.method) return false;
  if (wider.marks?.some((mark) => !match.marks?.includes(mark))) return false;
  const has = (all: Match["headers"]) => {
    const texts = new Set(all.map((each) => JSON.stringify(each)));
    return (each: Match["headers"][number]) => texts.has(JSON.stringify(each));
  };
  return wider.headers.every(has(match.headers)) && wider.queryParams.every(has(match.queryParams));
}

const identityOf = ({ path, method = "", headers, queryParams, marks = [] }: Match): string =>
  JSON.stringify([path, method, inOrder(headers), inOrder(queryParams), marks.toSorted()]);

const inOrder = (values: Match["headers"]): readonly string[] =>
  values.map(({ name, kind, value }) => JSON.stringify([name, kind, value])).toSorted();
