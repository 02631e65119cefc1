// Distributes the rules of a host over routes: one route for each Ingress and listener, and more if a route reaches the
// API's limits.
import type { HTTPRouteMatch, HTTPRouteRule, ParentReference } from "@gatewright/crd-types/gateway/v1";
import { keyOf } from "../input/objects.ts";
import { isOn } from "../nginx/controller.ts";
import { anyHost, type Ingress } from "../nginx/ingress.ts";
import { findLocation, type Scheme } from "../nginx/locations.ts";
import { escapeRegex } from "../nginx/patterns.ts";
import { isPassthrough, type Server } from "../nginx/servers.ts";
import { inRunningOrder } from "./filter-order.ts";
import { denyAll } from "./access.ts";
import { backendRef } from "./backends.ts";
import { fileOf, manifest, nameOf, sourceAnnotation } from "./output.ts";
import { type PathRules, rulesOf } from "./rules.ts";
import { block, type Conversion } from "./scope.ts";
import { findProblem, isTooLong } from "./validate.ts";

export type Parents = { readonly http: ParentReference; readonly https: ParentReference | undefined };

const maxRules = 16;
/** The most matches in one rule, so that 16 rules stay within the 128 matches of a route. */
const maxMatches = 8;

type Placed = PathRules & { readonly listener: Scheme; readonly isOffloaded: boolean };

export function addRoutes(conversion: Conversion, server: Server, parents: Parents): void {
  const { controller, output } = conversion;
  const passes = isPassthrough(server);
  if (passes) addPassthrough(conversion, server, parents);
  const arriving = (scheme: Scheme, listener: Scheme) =>
    rulesOf(conversion, server, { scheme, listener }).map(
      (rules): Placed => ({ ...rules, listener, isOffloaded: scheme !== listener }),
    );
  const all = [
    // The HTTPS rules are converted even if the host has no certificate yet, and therefore no HTTPS listener, so that
    // the report already includes their notes.
    ...(passes ? [] : arriving("https", "https")),
    ...(isOn(controller, "use-forwarded-headers") && !passes ? arriving("https", "http") : []),
    ...arriving("http", "http"),
  ];
  for (const rules of all) {
    const problem = findProblem(rules);
    if (problem !== undefined)
      block(rules.scope, "rules", `the rule for ${rules.scope.location.path} would be invalid: ${problem}`, {});
  }
  for (const [ingress, own] of Map.groupBy(all, ({ scope }) => scope.location.settings.ingress))
    for (const [listener, placed] of Map.groupBy(own, (rules) => rules.listener)) {
      const parent = parents[listener];
      for (const [index, rules] of (parent === undefined ? [] : pack(placed)).entries()) {
        const metadata = routeMetadata(ingress, server.host, index === 0 ? listener : `${listener}-${index + 1}`);
        if (placed.every(({ scope }) => !scope.location.settings.isOn("enable-access-log", true)))
          conversion.unlogged.push({ namespace: ingress.namespace, name: metadata.name });
        output.add(
          fileOf(ingress),
          manifest("HTTPRoute", metadata, { parentRefs: [parent], ...hostnamesOf(server), rules }),
        );
      }
    }
}

const hostnamesOf = ({ host }: Server) => (host === anyHost ? {} : { hostnames: [host] });

const metadataOf = (ingress: Ingress, host: string, purpose: string) => ({
  name: nameOf(ingress.name, host, purpose),
  namespace: ingress.namespace,
  annotations: { [sourceAnnotation]: `Ingress ${keyOf(ingress)}` },
});

/**
 * The metadata of a route, with the Ingress's annotations for external-dns. `target` is left out, because external-dns
 * reads it from the Gateway.
 */
function routeMetadata(ingress: Ingress, host: string, purpose: string) {
  const metadata = metadataOf(ingress, host, purpose);
  const dns = [...ingress.annotations].filter(
    ([name]) => name.startsWith("external-dns.") && !name.endsWith("/target"),
  );
  return { ...metadata, annotations: { ...metadata.annotations, ...Object.fromEntries(dns) } };
}

type Rule = Omit<HTTPRouteRule, "matches"> & { readonly matches: HTTPRouteMatch[] };

/**
 * Packs rules into routes. Rules for the same path stay in one route, where their order counts. Paths with the same
 * action share a rule.
 */
function pack(placed: readonly Placed[]): readonly (readonly Rule[])[] {
  const routes: Rule[][] = [];
  const byAction = new Map<string, Rule>();
  for (const group of Map.groupBy(placed, ({ match }) => `${match.type} ${match.value}`).values()) {
    const rules = group.flatMap(finish);
    const [first] = rules;
    if (first === undefined) continue;
    const action = JSON.stringify({ ...first, matches: undefined });
    const mayShare = rules.length === 1 && !action.includes("ReplacePrefixMatch");
    const twin = mayShare ? byAction.get(action) : undefined;
    if (twin !== undefined && twin.matches.length < maxMatches) {
      twin.matches.push(...first.matches);
      continue;
    }
    if (mayShare) byAction.set(action, first);
    const last = routes.at(-1);
    if (last !== undefined && last.length + rules.length <= maxRules) last.push(...rules);
    else routes.push(rules);
  }
  return routes;
}

function finish(placed: Placed): Rule[] {
  const {
    scope: { closed, location, server, output },
    match: { type, value, start },
    isOffloaded,
  } = placed;
  const { ingress } = location.settings;
  const path = isTooLong(placed)
    ? ({ type: "RegularExpression", value: `(?i)${escapeRegex(start.slice(0, 256))}.*` } as const)
    : { type, value };
  const actions: Placed["actions"] = closed.has(location) ? [{ filters: [denyAll] }] : placed.actions;
  return actions.map(({ header, filters, ...rest }) => {
    const headers = [
      ...(isOffloaded ? [{ name: "x-forwarded-proto", value: "https" }] : []),
      ...(header ? [header] : []),
    ];
    return {
      matches: [{ path, ...(headers.length > 0 && { headers }) }],
      filters: inRunningOrder(filters).map((filter) =>
        "spec" in filter
          ? output.addFilter(fileOf(ingress), metadataOf(ingress, server.host, filter.purpose), filter.spec)
          : filter,
      ),
      ...rest,
    };
  });
}

function addPassthrough(conversion: Conversion, server: Server, { https }: Parents): void {
  const location = findLocation(server, "/");
  if (location?.backend === undefined) return;
  const { ingress } = location.settings;
  const rules = [{ backendRefs: [backendRef({ ...conversion, server, location }, location.backend, "TLSRoute")] }];
  if (conversion.closed.has(location)) return;
  conversion.output.add(
    fileOf(ingress),
    manifest("TLSRoute", routeMetadata(ingress, server.host, "tls"), {
      parentRefs: [https],
      ...hostnamesOf(server),
      rules,
    }),
  );
}
