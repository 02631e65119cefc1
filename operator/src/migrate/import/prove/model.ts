// Predicts how ingress-nginx responds to a probe (a test request) if its Services are echo servers. This model uses
// only the Ingresses, never the converted objects.
import { BlockList, isIP } from "node:net";
import { posix } from "node:path";
import { escapeRegex } from "../../../core/regex/index.ts";
import { parseCidr } from "../../../core/lib/index.ts";
import { namespacedName } from "../input/objects.ts";
import { hstsOf, isConfigEnabled, type NginxController, realIpRanges, redirectStatusOf } from "../nginx/controller.ts";
import type { IngressBackend } from "../nginx/ingress.ts";
import {
  addressRulesAt,
  conditionHolds,
  findLocation,
  findServer,
  redirectsToHttps,
  skipsAuthentication,
  slashRedirectLocation,
  statementsAt,
} from "../nginx/locations.ts";
import { searchPattern } from "../nginx/patterns.ts";
import {
  errorPageBackendOf,
  isPassthrough,
  type NginxConfig,
  type NginxLocation,
  type NginxServer,
  oldestWithAnnotation,
} from "../nginx/servers.ts";
import { canaryShare, clientVerificationMode, corsSettingsOf, identityHeaders, signInUrl } from "../nginx/settings.ts";
import { type AddressRule, type NginxHeaderEdit, statementsOfKind } from "../nginx/snippet.ts";
import { expandVariables, headerOfVariable, hostVariables, parseList } from "../nginx/values.ts";
import { type Expectation, type Probe, testLogin } from "./proof.ts";

export type Prediction = {
  readonly expected: Expectation;
  readonly server?: NginxServer;
  readonly location?: NginxLocation;
};

type RequestAtLocation = {
  readonly probe: Probe;
  readonly controller: NginxController;
  readonly server: NginxServer;
  readonly location: NginxLocation;
  readonly variable: (name: string) => string | undefined;
};

export const formatBackend = (backend: IngressBackend): string => `${namespacedName(backend)}:${backend.port}`;

/** The path by which nginx selects a location: decoded, and without dot segments and double slashes. */
export const normalizedPath = (path: string): string =>
  posix.normalize(
    path
      .replace(/\?.*/s, "")
      .replaceAll(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16))),
  );

export function predictNginx(nginx: NginxConfig, probe: Probe): Prediction {
  const { controller } = nginx;
  const server = findServer(nginx, probe.host);
  const uri = normalizedPath(probe.path);
  const location = server && findLocation(server, uri);
  if (server === undefined || location === undefined) return { expected: { status: "404" } };
  const root = findLocation(server, "/");
  if (probe.scheme === "https" && isPassthrough(server) && root?.backend)
    return { server, location: root, expected: { service: formatBackend(root.backend) } };
  const request = { probe, controller, server, location, variable: variablesOf(probe, uri, controller) };
  return { server, location, expected: predictEarlyRejection(request) ?? predictResponse(request, uri) };
}

function variablesOf(probe: Probe, uri: string, controller: NginxController): RequestAtLocation["variable"] {
  const { headers, path, scheme, host } = probe;
  const forwarded = (name: string) =>
    isConfigEnabled(controller, "use-forwarded-headers") ? headers[`x-forwarded-${name}`] : undefined;
  const trusted = realIpRanges(controller);
  const hops = [...parseList(headers["x-forwarded-for"]), probe.address];
  const query = /\?(.*)/s.exec(path)?.[1] ?? "";
  const values = new Map(
    Object.entries({
      ...Object.fromEntries(hostVariables.map((name) => [name, host])),
      best_http_host: forwarded("host") ?? host,
      remote_addr: hops.findLast((hop) => !trusted.some((range) => isInRange(hop, range))) ?? hops[0],
      scheme: forwarded("proto") ?? scheme,
      pass_access_scheme: forwarded("proto") ?? scheme,
      request_method: probe.method,
      request_uri: path,
      escaped_request_uri: encodeURIComponent(path),
      uri,
      args: query,
      is_args: query && "?",
    }),
  );
  return (name) => values.get(name) ?? headers[headerOfVariable(name) ?? ""];
}

function isInRange(address: string, range: string): boolean {
  if (range === "all") return true;
  const { address: network, prefixLength } = parseCidr(range);
  const family = (text: string) => (isIP(text) === 6 ? "ipv6" : "ipv4");
  const list = new BlockList();
  list.addSubnet(network, prefixLength, family(network));
  return family(address) === family(network) && list.check(address, family(address));
}

export const isAddressAllowed = (rules: readonly AddressRule[], address: string): boolean =>
  rules.find(({ range }) => isInRange(address, range))?.allows ?? true;

function predictEarlyRejection({ probe, server, location, controller }: RequestAtLocation): Expectation | undefined {
  const verifying = oldestWithAnnotation(server, "auth-tls-secret");
  const needsCertificate = verifying !== undefined && clientVerificationMode(verifying) === "on";
  if (needsCertificate && probe.scheme === "https" && !probe.hasCertificate) return { status: "400" };
  const isLarge = Object.values(probe.headers).some((value) => value.length > 8192);
  if (isLarge && !controller.config.has("large-client-header-buffers")) return { status: "400" };
  return (probe.bodyBytes ?? 0) > (location.settings.maxBodyBytes || Infinity) ? { status: "413" } : undefined;
}

function predictResponse(request: RequestAtLocation, uri: string): Expectation {
  const { probe, server, location, controller, variable } = request;
  if (slashRedirectLocation(server, uri))
    return expectedRedirect(301, `${uri}/${expandVariables("$is_args$args", variable)}`, request);
  const cors = corsHeaders(request);
  if (probe.method === "OPTIONS" && cors["response access-control-allow-origin"])
    return { status: "204", service: "", ...cors };
  const rewritten = rewrite(request, uri);
  if (typeof rewritten !== "string") return rewritten;
  if (variable("scheme") === "http" && redirectsToHttps(server, location, controller)) {
    const path = location.settings.isOn("preserve-trailing-slash") ? probe.path : probe.path.replace(/\/$/, "");
    return expectedRedirect(redirectStatusOf(controller), `https://${probe.host}${path}`, request);
  }
  return predictDenial(request) ?? predictForwarding(request, rewritten);
}

const expectedRedirect = (status: number, url: string, { probe, variable }: RequestAtLocation): Expectation => ({
  status: String(status),
  location: URL.parse(url, `${variable("scheme")}://${probe.host}`)?.href ?? url,
});

/**
 * Runs the location's `return` and `rewrite` statements. Returns nginx's own response if one of them gives it, and
 * otherwise the path that the Service gets.
 */
function rewrite(request: RequestAtLocation, uri: string): Expectation | string {
  const { server, location, variable, probe } = request;
  for (const statement of statementsAt(server, location)) {
    if (statement.kind !== "denial" && statement.kind !== "rewrite") continue;
    const { when, status } = statement;
    if (when && !conditionHolds(when, variable(when.variable) ?? "")) continue;
    if (statement.kind === "denial") return { status: String(status) };
    const groups = searchPattern(statement.pattern, uri);
    if (groups === undefined) continue;
    if (statement.content !== undefined) return { status: String(status), service: "" };
    const target = expandVariables(statement.target, (name) =>
      /^\d$/.test(name) ? encodePath(groups[Number(name)] ?? "") : variable(name),
    );
    const query = statement.keepsQuery ? variable("args") : "";
    const url = query ? `${target}${target.includes("?") ? "&" : "?"}${query}` : target;
    return status === undefined ? url : expectedRedirect(status, url, request);
  }
  return probe.path;
}

const encodePath = (path: string): string =>
  path.replaceAll(/[^!-~]|[#%?]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`);

function predictDenial(request: RequestAtLocation): Expectation | undefined {
  const { probe, server, location, controller, variable } = request;
  const { get } = location.settings;
  const rules = addressRulesAt(server, location);
  const signIn = signInUrl(location.settings);
  const guards: [boolean, Expectation][] = [];
  if (rules.length > 0) guards.push([isAddressAllowed(rules, variable("remote_addr") ?? ""), { status: "403" }]);
  if (get("auth-type") && !skipsAuthentication(location, controller)) {
    const realm = get("auth-realm");
    guards.push([
      probe.headers["authorization"] === testLogin.authorization,
      { status: "401", ...(realm && { "response www-authenticate": `Basic realm="${realm}"` }) },
    ]);
  }
  if (get("auth-url") && !skipsAuthentication(location, controller))
    guards.push([
      cookieOf(probe, testLogin.cookie) !== undefined,
      signIn ? expectedRedirect(302, expandVariables(signIn, variable), request) : { status: "401" },
    ]);
  if (get("satisfy") !== "any") return guards.find(([passes]) => !passes)?.[1];
  return guards.some(([passes]) => passes) ? undefined : guards.at(-1)?.[1];
}

const cookieOf = ({ headers }: Probe, name: string): string | undefined =>
  new RegExp(`(?:^|; *)${escapeRegex(name)}=([^;]*)`).exec(headers["cookie"] ?? "")?.[1];

function corsHeaders({ probe, location }: RequestAtLocation): Expectation {
  const { origin } = probe.headers;
  if (origin === undefined) return {};
  const { allowOrigins = [], allowCredentials = false } = corsSettingsOf(location.settings) ?? {};
  const isListed = allowOrigins.some((each) =>
    searchPattern(`(?i)${escapeRegex(each).replace("\\*", "[a-z0-9-]+")}$`, origin),
  );
  const allowed = allowOrigins.includes("*") ? "*" : isListed ? origin : "";
  // Credentials count as allowed only if the response names the origin, because browsers do not accept them with `*`.
  return {
    "response access-control-allow-origin": allowed,
    credentials: allowCredentials && allowed === origin ? "allowed" : "",
  };
}

/** The response if the Service fails, or the rate limit applies. */
function predictFailure({ probe, location: { settings }, controller }: RequestAtLocation): Expectation | undefined {
  if (probe.burst) return { status: controller.config.get("limit-req-status-code") ?? "503", burst: "limited" };
  if (probe.outage?.isTotal) return { status: "502" };
  if (Number(probe.headers["x-probe-silence-ms"]) > settings.idleSeconds * 1000) return { status: "504" };
  const status = probe.headers["x-probe-status"];
  const pages = errorPageBackendOf(settings, controller);
  return status === undefined
    ? undefined
    : { status, ...(pages && { service: formatBackend(pages), "request x-code": status }) };
}

function predictForwarding(request: RequestAtLocation, path: string): Expectation {
  const { probe, location, controller } = request;
  const { backend, settings } = location;
  if (backend === undefined) return { status: "404" };
  const hsts = probe.scheme === "https" ? hstsOf(controller) : undefined;
  return (
    predictFailure(request) ?? {
      status: "200",
      service: chooseBackends(request, backend).map(formatBackend),
      path,
      protocol: protocolOf(request),
      body: "complete",
      ...(probe.session && { pods: "1" }),
      cookie:
        settings.get("affinity") === "cookie"
          ? `${settings.get("session-cookie-name") ?? "INGRESSCOOKIE"}; HttpOnly`
          : "",
      ...requestHeaders(request),
      ...corsHeaders(request),
      ...expectedHeaders(request, "response", {
        "strict-transport-security": hsts ?? "",
        server: isConfigEnabled(controller, "allow-backend-server-header") ? "echo" : "",
      }),
      ...(hsts && { "response strict-transport-security": hsts }),
    }
  );
}

function protocolOf({ probe, location }: RequestAtLocation): string {
  const backendProtocol = location.settings.get("backend-protocol")?.toUpperCase() ?? "";
  return { HTTPS: "https", GRPC: "h2c", GRPCS: "h2", AUTO_HTTP: probe.scheme }[backendProtocol] ?? "http";
}

function chooseBackends(
  { probe, location: { canary } }: RequestAtLocation,
  main: IngressBackend,
): readonly IngressBackend[] {
  if (canary === undefined) return [main];
  const { get } = canary.settings;
  const header = probe.headers[get("canary-by-header")?.toLowerCase() ?? ""];
  const [value, pattern] = [get("canary-by-header-value"), get("canary-by-header-pattern")];
  if (header !== undefined && (value === undefined ? pattern && searchPattern(pattern, header) : value === header))
    return [canary.backend];
  const requested = [value || pattern ? undefined : header, cookieOf(probe, get("canary-by-cookie") ?? "")].find(
    (each) => each === "always" || each === "never",
  );
  if (requested !== undefined) return [requested === "always" ? canary.backend : main];
  const { weight, total } = canaryShare(canary.settings);
  return [...(weight < total ? [main] : []), ...(weight > 0 ? [canary.backend] : [])];
}

function requestHeaders(request: RequestAtLocation): Expectation {
  const {
    probe: { headers, address },
    location,
    controller,
    variable,
  } = request;
  const { get } = location.settings;
  const hasLogin = !skipsAuthentication(location, controller);
  const isChained =
    isConfigEnabled(controller, "use-forwarded-headers") && isConfigEnabled(controller, "compute-full-forwarded-for");
  const fromServer = hasLogin && get("auth-url") ? identityHeaders(location.settings) : [];
  return expectedHeaders(request, "request", {
    host: get("upstream-vhost") ?? "$best_http_host",
    "x-real-ip": "$remote_addr",
    "x-forwarded-for": isChained ? [...parseList(headers["x-forwarded-for"]), address].join(",") : "$remote_addr",
    "x-forwarded-host": "$best_http_host",
    "x-forwarded-proto": "$scheme",
    "x-forwarded-port": variable("scheme") === "https" ? "443" : "80",
    "x-forwarded-prefix":
      (get("rewrite-target") ?? location.path) === location.path ? undefined : get("x-forwarded-prefix"),
    "x-request-id": headers["x-request-id"],
    proxy: "",
    x_user: isConfigEnabled(controller, "enable-underscores-in-headers") ? headers["x_user"] : "",
    authorization: hasLogin && get("auth-type") ? "" : headers["authorization"],
    ...Object.fromEntries(fromServer.map((name) => [name, testLogin.user])),
  });
}

/** Applies the header statements. Values with variables that the model lacks are not compared. */
function expectedHeaders(
  { server, location, variable }: RequestAtLocation,
  of: NginxHeaderEdit["of"],
  defaultHeaders: Readonly<Record<string, string | undefined>>,
): Expectation {
  const headers = new Map(Object.entries(defaultHeaders));
  const isOfCors = (name: string) => name.startsWith("access-control-") && location.settings.isOn("enable-cors");
  for (const { name, value, isAdded } of statementsOfKind(statementsAt(server, location), "header").filter(
    (edit) => edit.of === of,
  ))
    if (!isOfCors(name)) headers.set(name, isAdded && headers.get(name) ? undefined : value);
  const expanded = [...headers].map(
    ([name, value = "$unknown"]) => [`${of} ${name}`, expandVariables(value, variable)] as const,
  );
  return Object.fromEntries(expanded.filter(([, value]) => !value.includes("$")));
}
