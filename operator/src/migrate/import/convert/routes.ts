// Packs the rules that were converted from an nginx host into HTTPRoutes: one for each Ingress and listener, and more
// if a route reaches the API's limits.
import type { HTTPRouteMatch, HTTPRouteRule, ParentReference } from "@gatewright/crd-types/gateway/v1";
import { escapeRegex } from "../../../core/regex/index.ts";
import { readObjects } from "../../../cluster/source/index.ts";
import { namespacedName } from "../input/objects.ts";
import { isConfigEnabled } from "../nginx/controller.ts";
import { anyHost, type Ingress } from "../nginx/ingress.ts";
import { findLocation, type HttpScheme } from "../nginx/locations.ts";
import { isPassthrough, type NginxServer } from "../nginx/servers.ts";
import { denyAll } from "./access.ts";
import { toBackendRef } from "./backends.ts";
import { createManifest, ingressFileName, joinObjectName, sourceAnnotation } from "./output.ts";
import { convertServerRules, type PathRules } from "./rules.ts";
import { blockLocation, type ConvertedFilter, type NginxConversion } from "./scope.ts";

export type ListenerParentRefs = { readonly http: ParentReference; readonly https: ParentReference | undefined };

const maxRules = 16;
/** The most matches in one rule, so that 16 rules stay within the 128 matches of a route. */
const maxMatches = 8;

type ListenerRules = PathRules & { readonly listener: HttpScheme; readonly isOffloaded: boolean };

export function addServerRoutes(conversion: NginxConversion, server: NginxServer, parents: ListenerParentRefs): void {
  const { controller, output } = conversion;
  const hasPassthrough = isPassthrough(server);
  if (hasPassthrough) addPassthrough(conversion, server, parents);
  const rulesFor = (scheme: HttpScheme, listener: HttpScheme) =>
    convertServerRules(conversion, server, { scheme, listener }).map(
      (rules): ListenerRules => ({ ...rules, listener, isOffloaded: scheme !== listener }),
    );
  const all = [
    // The HTTPS rules are converted even if the host has no certificate yet, and therefore no HTTPS listener, so that
    // the report already includes their notes.
    ...(hasPassthrough ? [] : rulesFor("https", "https")),
    ...(isConfigEnabled(controller, "use-forwarded-headers") && !hasPassthrough ? rulesFor("https", "http") : []),
    ...rulesFor("http", "http"),
  ];
  for (const rules of all) {
    const problem = ruleRejectionReason(rules);
    if (problem !== undefined)
      blockLocation(rules.scope, "rules", `the rule for ${rules.scope.location.path} would be invalid: ${problem}`, {});
  }
  for (const [ingress, ingressRules] of Map.groupBy(all, ({ scope }) => scope.location.settings.ingress))
    for (const [listener, listenerRules] of Map.groupBy(ingressRules, (rules) => rules.listener)) {
      const parent = parents[listener];
      for (const [index, rules] of (parent === undefined ? [] : packRules(listenerRules)).entries()) {
        const metadata = routeMetadata(ingress, server.host, index === 0 ? listener : `${listener}-${index + 1}`);
        if (listenerRules.every(({ scope }) => !scope.location.settings.isOn("enable-access-log", true)))
          conversion.unlogged.push({ namespace: ingress.namespace, name: metadata.name });
        output.add(
          ingressFileName(ingress),
          createManifest("HTTPRoute", metadata, { parentRefs: [parent], ...hostnamesOf(server), rules }),
        );
      }
    }
}

const hostnamesOf = ({ host }: NginxServer) => (host === anyHost ? {} : { hostnames: [host] });

const metadataOf = (ingress: Ingress, host: string, purpose: string) => ({
  name: joinObjectName(ingress.name, host, purpose),
  namespace: ingress.namespace,
  annotations: { [sourceAnnotation]: `Ingress ${namespacedName(ingress)}` },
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

type MatchingRule = Omit<HTTPRouteRule, "matches"> & { readonly matches: HTTPRouteMatch[] };

/**
 * Packs rules into routes. Rules for the same path stay in one route, where their order counts. Paths with the same
 * action share a rule.
 */
function packRules(listenerRules: readonly ListenerRules[]): readonly (readonly MatchingRule[])[] {
  const routes: MatchingRule[][] = [];
  const byAction = new Map<string, MatchingRule>();
  for (const group of Map.groupBy(listenerRules, ({ match }) => `${match.type} ${match.value}`).values()) {
    const rules = group.flatMap(toRouteRules);
    const [first] = rules;
    if (first === undefined) continue;
    const action = JSON.stringify({ ...first, matches: undefined });
    const mayShare = rules.length === 1 && !action.includes("ReplacePrefixMatch");
    const sameActionRule = mayShare ? byAction.get(action) : undefined;
    if (sameActionRule !== undefined && sameActionRule.matches.length < maxMatches) {
      sameActionRule.matches.push(...first.matches);
      continue;
    }
    if (mayShare) byAction.set(action, first);
    const last = routes.at(-1);
    if (last !== undefined && last.length + rules.length <= maxRules) last.push(...rules);
    else routes.push(rules);
  }
  return routes;
}

function toRouteRules(listenerRules: ListenerRules): MatchingRule[] {
  const {
    scope: { closed, location, server, output },
    match: { type, value, start },
    isOffloaded,
  } = listenerRules;
  const { ingress } = location.settings;
  const path = isPathTooLong(listenerRules)
    ? ({ type: "RegularExpression", value: `(?i)${escapeRegex(start.slice(0, 256))}.*` } as const)
    : { type, value };
  const actions: ListenerRules["actions"] = closed.has(location) ? [{ filters: [denyAll] }] : listenerRules.actions;
  return actions.map(({ header, filters, ...rest }) => {
    const headers = [
      ...(isOffloaded ? [{ name: "x-forwarded-proto", value: "https" }] : []),
      ...(header ? [header] : []),
    ];
    return {
      matches: [{ path, ...(headers.length > 0 && { headers }) }],
      filters: sortInExecutionOrder(filters).map((filter) =>
        "spec" in filter
          ? output.addFilter(ingressFileName(ingress), metadataOf(ingress, server.host, filter.purpose), filter.spec)
          : filter,
      ),
      ...rest,
    };
  });
}

function addPassthrough(conversion: NginxConversion, server: NginxServer, { https }: ListenerParentRefs): void {
  const location = findLocation(server, "/");
  if (location?.backend === undefined) return;
  const { ingress } = location.settings;
  const rules = [{ backendRefs: [toBackendRef({ ...conversion, server, location }, location.backend, "TLSRoute")] }];
  if (conversion.closed.has(location)) return;
  conversion.output.add(
    ingressFileName(ingress),
    createManifest("TLSRoute", routeMetadata(ingress, server.host, "tls"), {
      parentRefs: [https],
      ...hostnamesOf(server),
      rules,
    }),
  );
}

/** The purposes of HTTPFilters, in the order in which they must run. The filter for `access` is an `rbac`. */
const filterOrder = ["errors", "geoip", "auth", "rate", "access", "blocked", "login", "body", "not-found", "headers"];

function filterRank(filter: ConvertedFilter): number {
  const rank = "spec" in filter ? filterOrder.indexOf(filter.purpose) : -1;
  if (rank >= 0) return rank;
  return "type" in filter && filter.type === "CORS" ? -1 : filterOrder.length;
}

/** A rule runs its filters as they are written, so this decides their order. */
const sortInExecutionOrder = (filters: readonly ConvertedFilter[]): readonly ConvertedFilter[] =>
  filters.toSorted((left, right) => filterRank(left) - filterRank(right));

// Annotations can have values that the Gateway API does not allow. An API server would then reject the whole route, and
// its requests would reach other routes of the host, and bypass this route's guards.

const maxPathLength = 1024;
const maxWeight = 1_000_000;

/** Caches the results of `schemaRejection`, since most rules have the same filters. */
const rejectionCache = new Map<string, string | undefined>();

function schemaRejection(kind: string, spec: object): string | undefined {
  const key = JSON.stringify(spec);
  if (!rejectionCache.has(key))
    rejectionCache.set(
      key,
      readObjects(createManifest(kind, { name: "imported" }, structuredClone(spec))).problems[0]?.message,
    );
  return rejectionCache.get(key);
}

const isPathTooLong = ({ match }: PathRules): boolean => match.value.length > maxPathLength;

/** Why an API server would reject the rules. */
function ruleRejectionReason(rules: PathRules): string | undefined {
  if (isPathTooLong(rules)) return `its path needs more than ${maxPathLength} characters`;
  return rules.actions
    .flatMap(({ filters, header, backendRefs = [], ...rest }) => [
      backendRefs.some(({ weight = 0, port = 0 }) => weight > maxWeight || port > 65_535)
        ? "a weight or a port is too large"
        : undefined,
      schemaRejection("HTTPRoute", { rules: [{ ...rest, ...(header && { matches: [{ headers: [header] }] }) }] }),
      ...filters.map((filter) =>
        "spec" in filter
          ? schemaRejection("HTTPFilter", filter.spec)
          : schemaRejection("HTTPRoute", { rules: [{ filters: [filter] }] }),
      ),
    ])
    .find((problem) => problem !== undefined);
}
