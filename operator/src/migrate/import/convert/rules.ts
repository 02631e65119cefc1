// Converts the nginx locations of a host to HTTPRoute rules, for HTTP, HTTPS, or HTTPS that a load balancer has ended.
import type { HTTPHeaderMatch } from "@gatewright/crd-types/gateway/v1";
import { isConfigEnabled, redirectStatusOf } from "../nginx/controller.ts";
import { anyHost, type IngressBackend } from "../nginx/ingress.ts";
import {
  conditionHolds,
  findLocation,
  redirectsToHttps,
  slashRedirectLocation,
  statementsAt,
} from "../nginx/locations.ts";
import { literalPathPrefix } from "../nginx/patterns.ts";
import type { NginxServer } from "../nginx/servers.ts";
import { statementsOfKind } from "../nginx/snippet.ts";
import { hostVariables, isRfc1123Subdomain } from "../nginx/values.ts";
import { accessFilters } from "./access.ts";
import { canaryBranches } from "./canary.ts";
import { checkNginxGuards, nginxAuthFilters } from "./guards.ts";
import { type ClientScheme, expandConstantVariables, headerFilters } from "./headers.ts";
import { exactMatch, locationMatch, type LocationMatch, patternMatch, preserveNginxOrder } from "./matches.ts";
import { convertRedirect, convertRewrite, isUnconditional, noRewrite, type SourceRewrite } from "./rewrite.ts";
import {
  blockLocation,
  type ConvertedFilter,
  type LocationScope,
  type NginxConversion,
  noteSubject,
  type RuleBody,
} from "./scope.ts";
import { corsFilters, experimentalFields, trafficFilters } from "./traffic.ts";

type LocationEntry = {
  readonly scope: LocationScope;
  readonly match: LocationMatch;
  readonly redirect?: SourceRewrite;
};
type RuleAction = RuleBody & { readonly header?: HTTPHeaderMatch };

/**
 * What happens to the requests of one path match. Actions that also match a header, as those of a canary do, come
 * first.
 */
export type PathRules = LocationEntry & { readonly actions: readonly RuleAction[] };

export function convertServerRules(
  conversion: NginxConversion,
  server: NginxServer,
  schemes: ClientScheme,
): readonly PathRules[] {
  const entries = server.locations.flatMap((location) =>
    locationEntriesOf({ ...conversion, server, location }, schemes),
  );
  const isOfServer = ({ redirect }: LocationEntry) =>
    Number(redirect !== undefined && server.statements.includes(redirect));
  const ordered = preserveNginxOrder(
    dropShadowedEntries(entries.toSorted((left, right) => isOfServer(right) - isOfServer(left))),
  );
  return ordered.map((entry) => ({ ...entry, actions: actionsOf(entry, schemes) }));
}

/** The rewrites and redirects that can apply to a location, up to the first unconditional one. */
function rewritesAt(scope: LocationScope, { scheme }: ClientScheme): readonly SourceRewrite[] {
  const { server, location, controller, notes } = scope;
  const all = statementsOfKind(statementsAt(server, location), "rewrite").filter(({ when, topic }) => {
    if (
      when?.variable === "scheme" &&
      server.tls === undefined &&
      !isConfigEnabled(controller, "use-forwarded-headers")
    )
      notes.confirm(
        noteSubject(scope, topic),
        "the redirect depends on the scheme: behind a load balancer that terminates TLS, set clients.trustedProxies to avoid a redirect loop",
      );
    if (when?.variable === "host" && server.host.includes("*"))
      notes.confirm(noteSubject(scope, topic, "left-out"), "a redirect for some hosts of a wildcard is not imported");
    return when === undefined || conditionHolds(when, when.variable === "host" ? server.host : scheme);
  });
  const last = all.findIndex(isUnconditional);
  return last === -1 ? all : all.slice(0, last + 1);
}

function locationEntriesOf(scope: LocationScope, schemes: ClientScheme): readonly LocationEntry[] {
  const { server, location, notes } = scope;
  const entries: LocationEntry[] = [];
  const match = locationMatch(scope);
  const stem = location.path.slice(0, -1);
  if (location.path.endsWith("/") && slashRedirectLocation(server, stem) === location) {
    const redirect = {
      kind: "rewrite",
      topic: "rules",
      pattern: "^",
      target: location.path,
      status: 301,
      keepsQuery: true,
    } as const;
    entries.push({ scope, match: exactMatch(stem), redirect });
  }
  for (const redirect of rewritesAt(scope, schemes)) {
    if (redirect.status === undefined || isUnconditional(redirect)) continue;
    const redirectMatch = patternMatch(redirect.pattern);
    if (findLocation(server, literalPathPrefix(redirect.pattern)) === location)
      entries.push({ scope, match: redirectMatch, redirect });
    else if (
      redirectMatch.type !== "Exact" &&
      match.start.startsWith(redirectMatch.start) &&
      !server.statements.includes(redirect)
    )
      notes.confirm(
        noteSubject(scope, redirect.topic, "left-out"),
        `the redirect for ${redirect.pattern} is not imported for the path ${location.path}`,
      );
  }
  return [...entries, { scope, match }];
}

/**
 * Drops the entries that no request reaches. nginx takes the first regular expression that matches, so one can hide
 * later ones.
 */
function dropShadowedEntries(entries: readonly LocationEntry[]): readonly LocationEntry[] {
  const seen = new Set<string>();
  const prefixes: string[] = [];
  return entries.filter(({ scope, match: { type, value, start } }) => {
    const { server, location, notes } = scope;
    const isShadowed = seen.has(`${type} ${value}`) || prefixes.some((prefix) => `${start}/`.startsWith(prefix));
    seen.add(`${type} ${value}`);
    if (server.isRegex && type === "PathPrefix") prefixes.push(start.replace(/\/?$/, "/"));
    if (isShadowed && !location.isFallback)
      notes.add(
        noteSubject(scope, "rules"),
        "not served",
        `path ${location.path}: another path of the host takes all its requests`,
      );
    return !isShadowed;
  });
}

function actionsOf(entry: LocationEntry, schemes: ClientScheme): readonly RuleAction[] {
  const { scope, match } = entry;
  const { server, location, controller } = scope;
  checkNginxGuards(scope);
  const statements = statementsAt(server, location);
  const rewrites = rewritesAt(scope, schemes);
  const nginxRedirect = entry.redirect ?? rewrites.find((each) => each.status !== undefined && isUnconditional(each));
  const redirect = nginxRedirect && convertRedirect(scope, nginxRedirect, match, schemes.scheme);
  if (nginxRedirect && redirect) {
    if (entry.redirect === undefined && !server.statements.includes(nginxRedirect) && !nginxRedirect.when)
      confirmCatchAllLocation(scope, nginxRedirect.content ? "answer" : "redirect");
    const access = accessFilters(
      scope,
      statements.includes(nginxRedirect) ? statements.slice(0, statements.indexOf(nginxRedirect)) : statements,
      schemes.scheme,
      false,
    );
    return [
      {
        filters: [
          ...redirect.filters,
          ...access,
          ...corsFilters(scope),
          ...headerFilters(scope, schemes, { isForwarding: false, location: redirect.location }),
        ],
      },
    ];
  }
  if (schemes.scheme === "http" && redirectsToHttps(server, location, controller)) return [httpsRedirectAction(scope)];
  const logins = nginxAuthFilters(scope);
  if (logins.length > 0) confirmCatchAllLocation(scope, "login");
  const guards = [...accessFilters(scope, statements, schemes.scheme, true), ...logins];
  if (location.backend === undefined) return notFoundActions(scope, guards);
  const actions = forwardingActions(
    entry,
    schemes,
    location.backend,
    rewrites.filter(({ status }) => status === undefined),
  );
  return actions.map((action) => ({ ...action, filters: [...guards, ...action.filters] }));
}

function confirmCatchAllLocation(scope: LocationScope, what: string): void {
  if (scope.location.isFallback)
    scope.notes.confirm(
      noteSubject(scope, "other-paths"),
      `as in nginx, its ${what} applies to all other paths of the host too, because no Ingress has the path /`,
    );
}

function httpsRedirectAction({ notes, controller }: LocationScope): RuleAction {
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

const coveringWildcards = (host: string): readonly string[] =>
  host
    .split(".")
    .map((_, index, labels) => [anyHost, ...labels.slice(index + 1)].join("."))
    .filter((wider) => wider !== host);

/**
 * A rule that returns 404. Without it, unmatched requests would fall through to the rules of wildcard hostnames, which
 * does not happen in nginx.
 */
function notFoundActions(
  { server, servers, needs }: LocationScope,
  guards: readonly ConvertedFilter[],
): readonly RuleAction[] {
  if (guards.length === 0 && !coveringWildcards(server.host).some((host) => servers.has(host))) return [];
  needs.add("fault");
  const typedConfig = {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault",
    abort: { httpStatus: 404, percentage: { numerator: 100 } },
  };
  return [
    { filters: [...guards, { purpose: "not-found", spec: { filter: "envoy.filters.http.fault", typedConfig } }] },
  ];
}

function forwardingActions(
  { scope, match }: LocationEntry,
  schemes: ClientScheme,
  backend: IngressBackend,
  [rewrite, second]: readonly SourceRewrite[],
): readonly RuleAction[] {
  if (rewrite && second)
    blockLocation(scope, rewrite.topic, "a rule can have only one rewrite: give each rewrite its own path", {
      open: "use only the first",
    });
  if (rewrite && scope.server.statements.includes(rewrite))
    blockLocation(
      scope,
      rewrite.topic,
      "nginx selects the location after this rewrite, but Envoy selects the route before it",
      {},
    );
  const { path, filters: rewriting } = rewrite ? convertRewrite(scope, rewrite, match) : noRewrite;
  const host = upstreamHost(scope);
  // URLRewrite takes no port, so a host with one is set by `headerFilters` instead.
  const hostname = host !== undefined && isRfc1123Subdomain(host) ? host : undefined;
  const filters: readonly ConvertedFilter[] = [
    ...(path || hostname
      ? [{ type: "URLRewrite", urlRewrite: { ...(hostname && { hostname }), ...(path && { path }) } } as const]
      : []),
    ...rewriting,
    ...corsFilters(scope),
    ...trafficFilters(scope),
    ...headerFilters(scope, schemes, { isForwarding: true, host: hostname ? undefined : host }),
  ];
  const fields = experimentalFields(scope);
  return canaryBranches(scope, backend).map((branch) => ({ filters, ...branch, ...fields }));
}

function upstreamHost(scope: LocationScope): string | undefined {
  const host = expandConstantVariables(scope, scope.location.settings.get("upstream-vhost") ?? "$host");
  if (/^[\w.-]+(?::\d{1,5})?$/.test(host)) return host;
  if (!hostVariables.includes(host.slice(1)))
    scope.notes.confirm(
      noteSubject(scope, "upstream-vhost"),
      `${host} is not a hostname, so the Service gets the Host of the request`,
    );
  return undefined;
}
