// How nginx selects a server and a location, and what applies there.
// https://nginx.org/en/docs/http/ngx_http_core_module.html#location
import type { Controller } from "./controller.ts";
import { anyHost } from "./ingress.ts";
import { search } from "./patterns.ts";
import { type Location, type Server, type Site, usesRegex, wildcardOf } from "./servers.ts";
import { type AddressRule, type Condition, ofKind, rewriteOf, type Statement } from "./snippet.ts";
import { parseList } from "./values.ts";

export type Scheme = "http" | "https";

export const findServer = ({ servers }: Site, host: string): Server | undefined =>
  servers.get(host) ?? servers.get(wildcardOf(host)) ?? servers.get(anyHost);

export function findLocation(server: Server, path: string): Location | undefined {
  const { locations } = server;
  if (!server.isRegex)
    return (
      locations.find((each) => each.type === "Exact" && each.path === path) ??
      locations.find((each) => takes(server, each, path))
    );
  return locations.find((each) => takes(server, each, path));
}

export function takes(server: Server, location: Location, path: string): boolean {
  if (server.isRegex) return search(regexOf(server, location), path) !== undefined;
  if (location.type === "ImplementationSpecific") return path.startsWith(location.path);
  return path === location.path || (location.type === "Prefix" && path.startsWith(location.path.replace(/\/?$/, "/")));
}

/** The regular expression that a location's path becomes on a host whose paths are regular expressions (`isRegex`). */
export function regexOf({ locations }: Server, location: Location): string {
  const { path, type } = location;
  const hasExactTwin =
    type === "Prefix" &&
    !usesRegex(location) &&
    locations.some((other) => other.type === "Exact" && other.path === path);
  return `(?i)^${hasExactTwin ? path.replace(/\/?$/, "/") : path}`;
}

/** The location to which nginx redirects a path: `/docs/` for `/docs`, unless `/docs` is a location too. */
export const slashLocation = ({ isRegex, locations }: Server, path: string): Location | undefined =>
  isRegex || path === "" || locations.some((each) => each.path === path)
    ? undefined
    : locations.find((each) => each.path === `${path}/`);

const isListed = ({ path }: Location, { config }: Controller, key: string): boolean =>
  parseList(config.get(key) ?? "/.well-known/acme-challenge").some((start) => path.startsWith(start));

export const skipsLogin = (location: Location, controller: Controller): boolean =>
  isListed(location, controller, "no-auth-locations");

export function redirectsToHttps({ tls }: Server, location: Location, controller: Controller): boolean {
  const { isOn } = location.settings;
  const isWanted = isOn("force-ssl-redirect") || (tls !== undefined && isOn("ssl-redirect", true));
  return isWanted && !isListed(location, controller, "no-tls-redirect-locations");
}

/** Everything that applies to a location, in the order in which nginx runs it. */
export function statementsAt(server: Server, { path, settings }: Location): readonly Statement[] {
  const target = settings.get("rewrite-target") ?? path;
  const rewrite = target === path ? [] : [{ ...rewriteOf(`(?i)^${path}`, target), topic: "rewrite-target" }];
  return [...server.statements, ...settings.statements, ...rewrite];
}

/**
 * The `allow` and `deny` rules of a location, of which the first match decides. A location with rules of its own
 * inherits none from its server.
 */
export function addressRulesAt(server: Server, { settings }: Location): readonly AddressRule[] {
  const own = ofKind(settings.statements, "address");
  return own.length > 0 ? own : ofKind(server.statements, "address");
}

export const holds = ({ pattern, isNegated = false }: Condition, value: string): boolean =>
  (search(pattern, value) === undefined) === isNegated;

/** Whether the location refuses every IPv4 client. */
export function deniesEverybody(server: Server, location: Location): boolean {
  const first = statementsAt(server, location).find(({ kind }) => kind === "denial" || kind === "rewrite");
  if (first?.kind === "denial" && first.when === undefined) return true;
  const rules = addressRulesAt(server, location);
  const deciding = rules.find(({ allows, range }) => allows || range === "all" || range === "0.0.0.0/0");
  return deciding?.allows === false && location.settings.get("satisfy") !== "any";
}

export const isGuarded = ({ server, location }: { readonly server: Server; readonly location: Location }): boolean =>
  ["auth-url", "auth-type", "configuration-snippet", "enable-modsecurity"].some(location.settings.get) ||
  addressRulesAt(server, location).length > 0;
