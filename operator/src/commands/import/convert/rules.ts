// Builds the rules of a host for one `Arrival`: plain HTTP, HTTPS, or HTTPS that a load balancer in front has
// terminated.
import type { HTTPHeaderMatch } from "@gatewright/crd-types/gateway/v1";
import { isOn, redirectStatusOf } from "../nginx/controller.ts";
import { anyHost, type Backend } from "../nginx/ingress.ts";
import { findLocation, holds, redirectsToHttps, slashLocation, statementsAt } from "../nginx/locations.ts";
import { literalStart } from "../nginx/patterns.ts";
import type { Server } from "../nginx/servers.ts";
import { ofKind } from "../nginx/snippet.ts";
import { hostVariables, isName } from "../nginx/values.ts";
import { accessFilters } from "./access.ts";
import { branchesOf } from "./canary.ts";
import { checkGuards, loginFilters } from "./guards.ts";
import { type Arrival, headerFilters, withConstants } from "./headers.ts";
import { exact, keepOrder, locationMatch, type Match, patternMatch } from "./matches.ts";
import { convertRedirect, convertRewrite, isUnconditional, type StatedRewrite, unchanged } from "./rewrite.ts";
import { about, block, type Conversion, type RuleBody, type Filter, type Scope } from "./scope.ts";
import { corsFilters, experimentalFields, trafficFilters } from "./traffic.ts";

type Entry = { readonly scope: Scope; readonly match: Match; readonly redirect?: StatedRewrite };
type Action = RuleBody & { readonly header?: HTTPHeaderMatch };

/**
 * What happens to the requests of one path match. Actions that also match a header, as those of a canary do, come
 * first.
 */
export type PathRules = Entry & { readonly actions: readonly Action[] };

export function rulesOf(conversion: Conversion, server: Server, arrival: Arrival): readonly PathRules[] {
  const entries = server.locations.flatMap((location) => entriesOf({ ...conversion, server, location }, arrival));
  const isOfServer = ({ redirect }: Entry) => Number(redirect !== undefined && server.statements.includes(redirect));
  const ordered = keepOrder(reachable(entries.toSorted((left, right) => isOfServer(right) - isOfServer(left))));
  return ordered.map((entry) => ({ ...entry, actions: actionsOf(entry, arrival) }));
}

/** The rewrites and redirects that can apply to a location, up to the first unconditional one. */
function rewritesAt(scope: Scope, { scheme }: Arrival): readonly StatedRewrite[] {
  const { server, location, controller, notes } = scope;
  const all = ofKind(statementsAt(server, location), "rewrite").filter(({ when, topic }) => {
    if (when?.variable === "scheme" && server.tls === undefined && !isOn(controller, "use-forwarded-headers"))
      notes.confirm(
        about(scope, topic),
        "the redirect depends on the scheme: behind a load balancer that terminates TLS, set clients.trustedProxies to avoid a redirect loop",
      );
    if (when?.variable === "host" && server.host.includes("*"))
      notes.confirm(about(scope, topic, "left-out"), "a redirect for some hosts of a wildcard is not imported");
    return when === undefined || holds(when, when.variable === "host" ? server.host : scheme);
  });
  const last = all.findIndex(isUnconditional);
  return last === -1 ? all : all.slice(0, last + 1);
}

function entriesOf(scope: Scope, arrival: Arrival): readonly Entry[] {
  const { server, location, notes } = scope;
  const entries: Entry[] = [];
  const match = locationMatch(scope);
  const stem = location.path.slice(0, -1);
  if (location.path.endsWith("/") && slashLocation(server, stem) === location) {
    const redirect = {
      kind: "rewrite",
      topic: "rules",
      pattern: "^",
      target: location.path,
      status: 301,
      keepsQuery: true,
    } as const;
    entries.push({ scope, match: exact(stem), redirect });
  }
  for (const redirect of rewritesAt(scope, arrival)) {
    if (redirect.status === undefined || isUnconditional(redirect)) continue;
    const own = patternMatch(redirect.pattern);
    if (findLocation(server, literalStart(redirect.pattern)) === location)
      entries.push({ scope, match: own, redirect });
    else if (own.type !== "Exact" && match.start.startsWith(own.start) && !server.statements.includes(redirect))
      notes.confirm(
        about(scope, redirect.topic, "left-out"),
        `the redirect for ${redirect.pattern} is not imported for the path ${location.path}`,
      );
  }
  return [...entries, { scope, match }];
}

/**
 * Drops the entries that no request reaches. nginx takes the first regular expression that matches, so one can hide
 * later ones.
 */
function reachable(entries: readonly Entry[]): readonly Entry[] {
  const seen = new Set<string>();
  const prefixes: string[] = [];
  return entries.filter(({ scope, match: { type, value, start } }) => {
    const { server, location, notes } = scope;
    const isHidden = seen.has(`${type} ${value}`) || prefixes.some((prefix) => `${start}/`.startsWith(prefix));
    seen.add(`${type} ${value}`);
    if (server.isRegex && type === "PathPrefix") prefixes.push(start.replace(/\/?$/, "/"));
    if (isHidden && !location.isFallback)
      notes.add(
        about(scope, "rules"),
        "not served",
        `path ${location.path}: another path of the host takes all its requests`,
      );
    return !isHidden;
  });
}

function actionsOf(entry: Entry, arrival: Arrival): readonly Action[] {
  const { scope, match } = entry;
  const { server, location, controller } = scope;
  checkGuards(scope);
  const statements = statementsAt(server, location);
  const rewrites = rewritesAt(scope, arrival);
  const stated = entry.redirect ?? rewrites.find((each) => each.status !== undefined && isUnconditional(each));
  const redirect = stated && convertRedirect(scope, stated, match, arrival.scheme);
  if (stated && redirect) {
    if (entry.redirect === undefined && !server.statements.includes(stated) && !stated.when)
      confirmFallback(scope, stated.content ? "answer" : "redirect");
    const access = accessFilters(
      scope,
      statements.includes(stated) ? statements.slice(0, statements.indexOf(stated)) : statements,
      arrival.scheme,
      false,
    );
    return [
      {
        filters: [
          ...redirect.filters,
          ...access,
          ...corsFilters(scope),
          ...headerFilters(scope, arrival, { isForwarding: false, location: redirect.location }),
        ],
      },
    ];
  }
  if (arrival.scheme === "http" && redirectsToHttps(server, location, controller)) return [httpsRedirect(scope)];
  const logins = loginFilters(scope);
  if (logins.length > 0) confirmFallback(scope, "login");
  const guards = [...accessFilters(scope, statements, arrival.scheme, true), ...logins];
  if (location.backend === undefined) return notFound(scope, guards);
  const actions = forward(
    entry,
    arrival,
    location.backend,
    rewrites.filter(({ status }) => status === undefined),
  );
  return actions.map((action) => ({ ...action, filters: [...guards, ...action.filters] }));
}

function confirmFallback(scope: Scope, what: string): void {
  if (scope.location.isFallback)
    scope.notes.confirm(
      about(scope, "other-paths"),
      `as in nginx, its ${what} applies to all other paths of the host too, because no Ingress has the path /`,
    );
}

function httpsRedirect({ notes, controller }: Scope): Action {
  notes.add(
    { topic: "ssl-redirect", difference: "https-redirect" },
    "differs",
    "the redirect to HTTPS keeps a trailing slash, which nginx drops, and takes precedence over other responses",
  );
  return {
    filters: [
      { type: "RequestRedirect", requestRedirect: { scheme: "https", statusCode: redirectStatusOf(controller) } },
    ],
  };
}

export const widerHosts = (host: string): readonly string[] =>
  host
    .split(".")
    .map((_, index, labels) => [anyHost, ...labels.slice(index + 1)].join("."))
    .filter((wider) => wider !== host);

/**
 * A rule that returns 404. Without it, unmatched requests would fall through to the rules of wildcard hostnames, which
 * does not happen in nginx.
 */
function notFound({ server, servers, needs }: Scope, guards: readonly Filter[]): readonly Action[] {
  if (guards.length === 0 && !widerHosts(server.host).some((host) => servers.has(host))) return [];
  needs.add("fault");
  const typedConfig = {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault",
    abort: { httpStatus: 404, percentage: { numerator: 100 } },
  };
  return [
    { filters: [...guards, { purpose: "not-found", spec: { filter: "envoy.filters.http.fault", typedConfig } }] },
  ];
}

function forward(
  { scope, match }: Entry,
  arrival: Arrival,
  backend: Backend,
  [rewrite, second]: readonly StatedRewrite[],
): readonly Action[] {
  if (rewrite && second)
    block(scope, rewrite.topic, "a rule can have only one rewrite: give each rewrite its own path", {
      open: "use only the first",
    });
  if (rewrite && scope.server.statements.includes(rewrite))
    block(
      scope,
      rewrite.topic,
      "nginx selects the location after this rewrite, but Envoy selects the route before it",
      {},
    );
  const { path, filters: rewriting } = rewrite ? convertRewrite(scope, rewrite, match) : unchanged;
  const host = upstreamHost(scope);
  // URLRewrite takes no port, so a host with one is set by `headerFilters` instead.
  const hostname = host !== undefined && isName(host) ? host : undefined;
  const filters: readonly Filter[] = [
    ...(path || hostname
      ? [{ type: "URLRewrite", urlRewrite: { ...(hostname && { hostname }), ...(path && { path }) } } as const]
      : []),
    ...rewriting,
    ...corsFilters(scope),
    ...trafficFilters(scope),
    ...headerFilters(scope, arrival, { isForwarding: true, host: hostname ? undefined : host }),
  ];
  const fields = experimentalFields(scope);
  return branchesOf(scope, backend).map((branch) => ({ filters, ...branch, ...fields }));
}

function upstreamHost(scope: Scope): string | undefined {
  const host = withConstants(scope, scope.location.settings.get("upstream-vhost") ?? "$host");
  if (/^[\w.-]+(?::\d{1,5})?$/.test(host)) return host;
  if (!hostVariables.includes(host.slice(1)))
    scope.notes.confirm(
      about(scope, "upstream-vhost"),
      `${host} is not a hostname, so the Service gets the Host of the request`,
    );
  return undefined;
}
