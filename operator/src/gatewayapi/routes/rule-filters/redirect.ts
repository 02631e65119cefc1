import type { HTTPPathModifier, HTTPRequestRedirectFilter, HTTPRouteMatch } from "@gatewright/crd-types/gateway/v1";
import type { ClientSettings, RedirectAction, Route } from "../../../core/ir/index.ts";
import { isHeaderValue, isPreciseHostname } from "../../../core/envoy-facts/index.ts";
import { encodedForUrl, translatePathChange } from "./path-change.ts";
import type { RuleReport } from "../report.ts";

type Scheme = "http" | "https";

const defaultPorts: Readonly<Record<Scheme, number>> = { http: 80, https: 443 };

const isScheme = (text: string): text is Scheme => text === "http" || text === "https";

type RedirectStatus = RedirectAction["status"];
const statuses: readonly RedirectStatus[] = [301, 302, 303, 307, 308];

/** Translates a redirect as written. `resolveRedirectPort` fills in a missing port once the listener is known. */
export function translateRedirect(
  filter: HTTPRequestRedirectFilter,
  matches: readonly HTTPRouteMatch[],
  field: string,
  report: RuleReport,
): RedirectAction {
  const { scheme, hostname, port, statusCode = 302 } = filter;
  const target = filter.path && translateRedirectPath(filter.path, matches, `${field}.path`, report);
  const status = statuses.find((known) => known === statusCode);
  if (status === undefined) report.refuse(`${field}.statusCode`, `${statusCode} is not supported`);
  if (scheme !== undefined && !isScheme(scheme))
    report.refuse(`${field}.scheme`, `${JSON.stringify(scheme)} is not supported`);
  if (hostname !== undefined && !isPreciseHostname(hostname))
    report.refuse(`${field}.hostname`, `${JSON.stringify(hostname)} must be a valid hostname without a wildcard`);
  if (port !== undefined && !isPort(port)) report.refuse(`${field}.port`, `${port} is not a port`);
  return {
    kind: "redirect",
    ...(scheme !== undefined && { scheme }),
    ...(hostname !== undefined && { host: hostname }),
    ...(port !== undefined && { port }),
    ...target,
    status: status ?? 302,
  };
}

/** Translates the path of a redirect, which may end in a query and a fragment. */
function translateRedirectPath(
  modifier: HTTPPathModifier,
  matches: readonly HTTPRouteMatch[],
  field: string,
  report: RuleReport,
): Pick<RedirectAction, "path" | "query" | "fragment"> {
  const name = modifier.type === "ReplacePrefixMatch" ? "replacePrefixMatch" : "replaceFullPath";
  const written = modifier[name];
  const [, pathOnly = "", query, fragment] = /^([^?#]*)(?:\?([^#]*))?(?:#(.*))?$/s.exec(written ?? "") ?? [];
  const path = translatePathChange(
    written === undefined ? modifier : { ...modifier, [name]: encodedForLocation(pathOnly) },
    matches,
    field,
    report,
  );
  if (!isHeaderValue(`${query}${fragment}`) || `${query}${fragment}`.includes("\t"))
    report.refuse(`${field}.${name}`, `${JSON.stringify(written)} has a control character`);
  return {
    ...(path && { path }),
    ...(query !== undefined && { query: encodedForLocation(query) }),
    ...(fragment !== undefined && { fragment: encodedForLocation(fragment) }),
  };
}

/**
 * Also encodes the ASCII characters that no part of a URL may have, and a `%` that starts no escape. Clients differ in
 * how they interpret these. https://www.rfc-editor.org/rfc/rfc3986#appendix-A
 */
const encodedForLocation = (text: string): string =>
  encodedForUrl(text.replaceAll(/["#<>\\^`{|}]|%(?![\da-f]{2})/gi, encodeURIComponent));

const isPort = (port: number): boolean => Number.isInteger(port) && port >= 1 && port <= 65_535;

/** The properties of a listener that a redirect depends on. */
export type RedirectListener = {
  readonly port: number;
  readonly scheme: Scheme;
  /**
   * Set if clients are pods. Their `x-forwarded-proto` may describe a request to a proxy in front of them, but the
   * redirect is for the pod, which has used `scheme`.
   */
  readonly hasForwardingClients?: boolean;
};

/** A listener for plain HTTP as its clients see it, if a load balancer may terminate their TLS. */
export function httpListenerAsSeen(port: number, { httpsPorts, proxyProtocol }: ClientSettings = {}): RedirectListener {
  if (httpsPorts?.includes(port)) return { port, scheme: "https" };
  // Each PROXY header may name another port. With the scheme's default port, a redirect keeps the scheme and port of
  // its request.
  return { port: httpsPorts && proxyProtocol ? defaultPorts.http : port, scheme: "http" };
}

/**
 * Resolves a redirect's port as Gateway API specifies: the explicit port, else the default of an explicit scheme, else
 * the listener's. Rules are independent of listeners, so this runs last, for each virtual host.
 */
export function resolveRedirectPort(route: Route, listener: RedirectListener): Route {
  if (route.action.kind !== "redirect") return route;
  const { port: written, ...action } = route.action;
  const scheme = action.scheme ?? listener.scheme;
  const port = written ?? (action.scheme === undefined ? listener.port : defaultPorts[scheme]);
  const isDefaultPort = port === defaultPorts[scheme];
  // Set if the redirect sets neither port nor scheme. On a default port it then names no port, so that a client that
  // reached the listener through port translation keeps the port that it used.
  const keepsRequestPort = written === undefined && action.scheme === undefined;
  const resolved = listener.hasForwardingClients ? { ...action, scheme } : action;
  return isDefaultPort && (action.host !== undefined || keepsRequestPort)
    ? { ...route, action: resolved }
    : { ...route, action: { ...resolved, port } };
}
