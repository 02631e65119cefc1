// Warns of OIDC filters that are valid, but whose login nobody can complete.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import {
  configurationTraits,
  filtersOfRoute,
  gatewayOf,
  keyOfOrigin,
  parseRouteTableKey,
  type RequestFilter,
  type VirtualHost,
} from "../../core/ir/index.ts";
import type { Graph } from "../../core/lib/index.ts";
import { type Store, storeKeyOf } from "../../core/store/index.ts";
import { shortNameOf } from "../../filters/index.ts";
import { anyHost, coversHostname } from "../attach/index.ts";
import { formatList } from "../messages.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { WarningSources } from "./sources.ts";

const discoveryPath = /\/\.well-known\/openid-configuration\/?$/;

/** Whether browsers treat a host as secure without TLS: https://www.w3.org/TR/secure-contexts/#is-origin-trustworthy */
const isLocal = (host: string): boolean => /(?:^|\.)localhost$/.test(host);

/** Whether a browser accepts a cookie for `cookieDomain` from `host`. For a wildcard, one matching host is enough. */
function acceptsCookie(host: string, cookieDomain: string): boolean {
  const domain = cookieDomain.toLowerCase().replace(/^\./, "");
  return host === anyHost || `.${host}`.endsWith(`.${domain}`) || coversHostname(host, domain);
}

const warning = (field: string, message: string, hint: string): Problem => ({
  ...warningOf("login", message, field),
  hint,
});

function wrongIssuerWarnings({ spec: { oidc, jwt } }: HTTPFilter): readonly Problem[] {
  const issuers = [
    ["spec.oidc.issuer", oidc?.issuer],
    ...(jwt?.providers ?? []).map(({ issuer }, index) => [`spec.jwt.providers[${index}].issuer`, issuer] as const),
  ] as const;
  return issuers.flatMap(([field, issuer = ""]) =>
    discoveryPath.test(issuer)
      ? warning(
          field,
          "is the URL of the discovery document, not the issuer",
          `write the \`issuer\` that the document names, probably ${issuer.replace(discoveryPath, "")}`,
        )
      : [],
  );
}

/** What keeps the login of one HTTPFilter from finishing on one virtual host. */
type LoginProblems = {
  readonly filter: string;
  readonly gateway: string;
  /** The host and port, if browsers reach them without TLS. */
  readonly plain: readonly string[];
  /** The HTTPFilters that require a JWT on the same routes. */
  readonly tokens: readonly string[];
  /** The host, if it is outside of the cookies' domain. */
  readonly outside: readonly string[];
};

const keyOfFilter = ({ origin }: RequestFilter): string => keyOfOrigin(origin);
const isOidcFilter = (filter: RequestFilter): boolean => shortNameOf(filter.filter) === "oidc";

/** A listener's filters also see the hosts without routes, where nobody logs in. */
const oidcFiltersOn = ({ filters = [], routes }: VirtualHost): readonly RequestFilter[] =>
  routes.length === 0 ? [] : [...filters, ...routes.flatMap(filtersOfRoute)].filter(isOidcFilter);

/** Returns the warnings of an HTTPFilter. An edit of a host without problems recomputes no status. */
export function createLoginWarnings(graph: Graph, store: Store, { virtualHosts, clientSettings }: WarningSources) {
  const specOf = (key: string) => store.objects.HTTPFilter.get(key)?.spec ?? {};

  function jwtFiltersBeside(login: string, { filters = [], routes }: VirtualHost): readonly string[] {
    const requiresToken = (filter: RequestFilter) =>
      shortNameOf(filter.filter) === "jwt" && specOf(keyOfFilter(filter)).jwt?.optional !== true;
    if (specOf(login).oidc?.forwardAccessToken === true) return [];
    const beside = routes
      .map((route) => [...filters, ...filtersOfRoute(route)])
      .flatMap((own) => (own.map(keyOfFilter).includes(login) ? own.filter(requiresToken) : []));
    return [...new Set(beside.map(keyOfFilter))];
  }

  function plaintextAddressesOf({ host, routeTable }: VirtualHost): readonly string[] {
    const { proxy, port, httpsListener } = parseRouteTableKey(routeTable);
    if (httpsListener !== undefined || !configurationTraits(proxy).isAtEdge || isLocal(host)) return [];
    if (clientSettings.get(gatewayOf(proxy))?.trustedProxies) return [];
    return [`${host === anyHost ? "" : `${host} on `}port ${port} of Gateway ${gatewayOf(proxy)}`];
  }

  const problemsOn = (host: VirtualHost): readonly LoginProblems[] =>
    [...new Set(oidcFiltersOn(host).map(keyOfFilter))].flatMap((filter) => {
      const domain = specOf(filter).oidc?.cookieDomain;
      const outside = domain === undefined || acceptsCookie(host.host, domain) ? [] : [host.host];
      const found = { plain: plaintextAddressesOf(host), tokens: jwtFiltersBeside(filter, host), outside };
      return Object.values(found).flat().length === 0 ? [] : { filter, gateway: gatewayOf(host.proxy), ...found };
    });

  const byHost = graph.join<readonly LoginProblems[]>("obstaclesToLogins", {
    keysOf: [
      graph.index("hostsWithLogins", virtualHosts, (host, key) => (oidcFiltersOn(host).length > 0 ? [key] : [])),
    ],
    compute: (key) => {
      const host = virtualHosts.get(key);
      const found = host ? problemsOn(host) : [];
      return found.length === 0 ? undefined : found;
    },
  });
  const hostsOf = graph.index("hostsObstructingLogin", byHost, (found) => found.map(({ filter }) => filter));

  return (filter: HTTPFilter): readonly Problem[] => {
    const key = storeKeyOf(filter);
    const all = [...(hostsOf.get(key) ?? [])]
      .toSorted()
      .flatMap((host) => byHost.get(host)?.filter((each) => each.filter === key) ?? []);
    return [...wrongIssuerWarnings(filter), ...(all.length === 0 ? [] : loginWarnings(all))];
  };
}

function* loginWarnings(all: readonly LoginProblems[]): Generator<Problem> {
  const named = (some: readonly LoginProblems[], part: "plain" | "tokens" | "outside") =>
    formatList([...new Set(some.flatMap((each) => each[part]))].toSorted());
  for (const [gateway, own] of Map.groupBy(all, (each) => each.gateway)) {
    const plain = named(own, "plain");
    const message = `browsers keep its cookies only over HTTPS or on localhost, so no login finishes at ${plain}`;
    const hint =
      "use it only on HTTPS listeners; if a proxy in front terminates TLS, trust it in the MeshConfig's spec.clients";
    if (plain) yield { ...warning("spec.oidc", message, hint), dependsOn: [`Gateway ${gateway}`] };
  }
  const [tokens, outside] = [named(all, "tokens"), named(all, "outside")];
  if (tokens)
    yield warning(
      "spec.oidc",
      `its requests must also pass the jwt of HTTPFilter ${tokens}, but browsers have no token and API clients no session`,
      "to admit both, replace the jwt with spec.oidc.bearerTokens; or use two rules, one of which matches the header Authorization",
    );
  if (outside)
    yield warning(
      "spec.oidc.cookieDomain",
      `does not cover ${outside}, so browsers drop the cookies and no login finishes there`,
      "remove it, or give those hosts an HTTPFilter of their own",
    );
}
