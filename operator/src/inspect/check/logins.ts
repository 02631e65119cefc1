// Warns of OIDC filters that are valid, but whose login nobody can complete.
import {
  configurationTraits,
  filtersOfRoute,
  gatewayOf,
  listenerKey,
  parseRouteTableKey,
  type RequestFilter,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { objectKey } from "../../core/store/index.ts";
import { anyHost, covers, listed } from "../../gatewayapi/index.ts";
import type { Reporter } from "./reporter.ts";
import type { Translated } from "./translate.ts";

const discoveryPath = /\/\.well-known\/openid-configuration\/?$/;

/** Whether browsers treat a host as secure without TLS: https://www.w3.org/TR/secure-contexts/#is-origin-trustworthy */
const isLocal = (host: string): boolean => /(?:^|\.)localhost$/.test(host);

/** Whether a browser accepts a cookie for `cookieDomain` from `host`. For a wildcard, one matching host is enough. */
function mayShare(host: string, cookieDomain: string): boolean {
  const domain = cookieDomain.toLowerCase().replace(/^\./, "");
  return host === anyHost || `.${host}`.endsWith(`.${domain}`) || covers(host, domain);
}

export function tellLogins(translated: Translated, assumed: ReadonlySet<string>, reporter: Reporter): void {
  const { HTTPFilter } = translated.store.objects;
  const tell = (key: string, field: string, message: string, hint: string) =>
    reporter.tell({ kind: "HTTPFilter", key, field, message, hint, severity: "warning", rule: "login" });
  const logins = new Set<string>();

  for (const key of HTTPFilter.keys()) {
    const { oidc, jwt } = HTTPFilter.get(key)?.spec ?? {};
    if (oidc !== undefined) logins.add(key);
    const issuers = [
      ["spec.oidc.issuer", oidc?.issuer],
      ...(jwt?.providers ?? []).map(({ issuer }, index) => [`spec.jwt.providers[${index}].issuer`, issuer] as const),
    ] as const;
    for (const [field, issuer = ""] of issuers)
      if (discoveryPath.test(issuer))
        tell(
          key,
          field,
          "is the URL of the discovery document, not the issuer",
          `write the \`issuer\` that the document names, probably ${issuer.replace(discoveryPath, "")}`,
        );
  }

  for (const [key, hosts] of logins.size === 0 ? [] : hostsByFilter(translated, logins)) {
    const plain = new Set(hosts.flatMap((host) => plainPlaceOf(host, translated, assumed) ?? []));
    if (plain.size > 0)
      tell(
        key,
        "spec.oidc",
        `browsers keep its cookies only over HTTPS or on localhost, so no login finishes at ${listed([...plain].toSorted())}`,
        "use it only on HTTPS listeners; if a proxy in front terminates TLS, trust it in the MeshConfig's spec.clients",
      );
    const tokens = new Set(hosts.flatMap((host) => tokenFiltersBeside(key, host, translated)));
    if (tokens.size > 0)
      tell(
        key,
        "spec.oidc",
        `its requests must also pass the jwt of HTTPFilter ${listed([...tokens].toSorted())}, but browsers have no token and API clients no session`,
        "to admit both, replace the jwt with spec.oidc.bearerTokens; or use two rules, one of which matches the header Authorization",
      );
    const domain = HTTPFilter.get(key)?.spec.oidc?.cookieDomain;
    const outside = new Set(hosts.flatMap(({ host }) => (domain === undefined || mayShare(host, domain) ? [] : host)));
    if (outside.size > 0)
      tell(
        key,
        "spec.oidc.cookieDomain",
        `does not cover ${listed([...outside].toSorted())}, so browsers drop the cookies and no login finishes there`,
        "remove it, or give those hosts an HTTPFilter of their own",
      );
  }
}

const keyOf = ({ origin }: RequestFilter): string => objectKey(origin?.namespace ?? "", origin?.name ?? "");

/** The keys of the HTTPFilters that require a JWT on routes that also have the OIDC filter `login`. */
function tokenFiltersBeside(login: string, { filters = [], routes }: VirtualHost, { store }: Translated): string[] {
  const requiresToken = (key: string) => {
    const { jwt } = store.objects.HTTPFilter.get(key)?.spec ?? {};
    return jwt !== undefined && jwt.optional !== true;
  };
  if (store.objects.HTTPFilter.get(login)?.spec.oidc?.forwardAccessToken === true) return [];
  return routes
    .map((route) => [...filters, ...filtersOfRoute(route)].map(keyOf))
    .flatMap((keys) => (keys.includes(login) ? keys.filter(requiresToken) : []));
}

function hostsByFilter(
  { ir: { virtualHosts } }: Translated,
  keys: ReadonlySet<string>,
): ReadonlyMap<string, readonly VirtualHost[]> {
  const found = new Map<string, VirtualHost[]>();
  for (const host of [...virtualHosts.keys()].flatMap((key) => virtualHosts.get(key) ?? [])) {
    // A listener's filters also see the hosts without routes, where nobody logs in.
    const filters = host.routes.length === 0 ? [] : [...(host.filters ?? []), ...host.routes.flatMap(filtersOfRoute)];
    for (const key of new Set(filters.map(keyOf)))
      if (keys.has(key)) (found.get(key) ?? found.set(key, []).get(key))?.push(host);
  }
  return found;
}

/** Describes the host for a message, if browsers reach it without TLS. */
function plainPlaceOf(
  { host, routeTable }: VirtualHost,
  { ir }: Translated,
  assumed: ReadonlySet<string>,
): string | undefined {
  const { proxy, port, httpsListener } = parseRouteTableKey(routeTable);
  if (httpsListener !== undefined || !configurationTraits(proxy).isAtEdge || isLocal(host)) return undefined;
  const gateway = `Gateway ${gatewayOf(proxy)}`;
  if (assumed.has(gateway) || ir.listeners.get(listenerKey(proxy, port))?.clients?.trustedProxies) return undefined;
  return `${host === anyHost ? "" : `${host} on `}port ${port} of ${gateway}`;
}
