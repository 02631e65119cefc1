// Models how nginx selects a server and a location for a request, and which directives apply there.
// https://nginx.org/en/docs/http/ngx_http_core_module.html#location
import type { NginxController } from "./controller.ts";
import { anyHost } from "./ingress.ts";
import { searchPattern } from "./patterns.ts";
import { type NginxConfig, type NginxLocation, type NginxServer, usesRegex, wildcardOf } from "./servers.ts";
import {
  type AddressRule,
  type NginxCondition,
  type NginxStatement,
  parseRewrite,
  statementsOfKind,
} from "./snippet.ts";
import { parseList } from "./values.ts";

export type HttpScheme = "http" | "https";

export const findServer = ({ servers }: NginxConfig, host: string): NginxServer | undefined =>
  servers.get(host) ?? servers.get(wildcardOf(host)) ?? servers.get(anyHost);

export function findLocation(server: NginxServer, path: string): NginxLocation | undefined {
  const { locations } = server;
  if (!server.isRegex)
    return (
      locations.find((each) => each.type === "Exact" && each.path === path) ??
      locations.find((each) => locationMatches(server, each, path))
    );
  return locations.find((each) => locationMatches(server, each, path));
}

function locationMatches(server: NginxServer, location: NginxLocation, path: string): boolean {
  if (server.isRegex) return searchPattern(locationRegex(server, location), path) !== undefined;
  if (location.type === "ImplementationSpecific") return path.startsWith(location.path);
  return path === location.path || (location.type === "Prefix" && path.startsWith(location.path.replace(/\/?$/, "/")));
}

/** The regular expression that a location's path becomes on a host whose paths are regular expressions (`isRegex`). */
export function locationRegex({ locations }: NginxServer, location: NginxLocation): string {
  const { path, type } = location;
  const hasExactTwin =
    type === "Prefix" &&
    !usesRegex(location) &&
    locations.some((other) => other.type === "Exact" && other.path === path);
  return `(?i)^${hasExactTwin ? path.replace(/\/?$/, "/") : path}`;
}

/** The location to which nginx redirects a path: `/docs/` for `/docs`, unless `/docs` is a location too. */
export const slashRedirectLocation = ({ isRegex, locations }: NginxServer, path: string): NginxLocation | undefined =>
  isRegex || path === "" || locations.some((each) => each.path === path)
    ? undefined
    : locations.find((each) => each.path === `${path}/`);

const isInLocationList = ({ path }: NginxLocation, { config }: NginxController, key: string): boolean =>
  parseList(config.get(key) ?? "/.well-known/acme-challenge").some((start) => path.startsWith(start));

export const skipsAuthentication = (location: NginxLocation, controller: NginxController): boolean =>
  isInLocationList(location, controller, "no-auth-locations");

export function redirectsToHttps({ tls }: NginxServer, location: NginxLocation, controller: NginxController): boolean {
  const { isOn } = location.settings;
  const isWanted = isOn("force-ssl-redirect") || (tls !== undefined && isOn("ssl-redirect", true));
  return isWanted && !isInLocationList(location, controller, "no-tls-redirect-locations");
}

/** Everything that applies to a location, in the order in which nginx runs it. */
export function statementsAt(server: NginxServer, { path, settings }: NginxLocation): readonly NginxStatement[] {
  const target = settings.get("rewrite-target") ?? path;
  const rewrite = target === path ? [] : [{ ...parseRewrite(`(?i)^${path}`, target), topic: "rewrite-target" }];
  return [...server.statements, ...settings.statements, ...rewrite];
}

/** A location's `allow` and `deny` rules; the first match decides. With any of its own, it inherits none. */
export function addressRulesAt(server: NginxServer, { settings }: NginxLocation): readonly AddressRule[] {
  const locationRules = statementsOfKind(settings.statements, "address");
  return locationRules.length > 0 ? locationRules : statementsOfKind(server.statements, "address");
}

export const conditionHolds = ({ pattern, isNegated = false }: NginxCondition, value: string): boolean =>
  (searchPattern(pattern, value) === undefined) === isNegated;

/** Whether the location refuses every IPv4 client. */
export function deniesEverybody(server: NginxServer, location: NginxLocation): boolean {
  const first = statementsAt(server, location).find(({ kind }) => kind === "denial" || kind === "rewrite");
  if (first?.kind === "denial" && first.when === undefined) return true;
  const rules = addressRulesAt(server, location);
  const deciding = rules.find(({ allows, range }) => allows || range === "all" || range === "0.0.0.0/0");
  return deciding?.allows === false && location.settings.get("satisfy") !== "any";
}

export const isLocationGuarded = ({
  server,
  location,
}: {
  readonly server: NginxServer;
  readonly location: NginxLocation;
}): boolean =>
  ["auth-url", "auth-type", "configuration-snippet", "enable-modsecurity"].some(location.settings.get) ||
  addressRulesAt(server, location).length > 0;
