// Derives the probes (test requests) of `import --prove` from the Ingresses, never from the converted objects.
import { isToken } from "../../../core/envoy-facts/index.ts";
import { isConfigEnabled } from "../nginx/controller.ts";
import { anyHost } from "../nginx/ingress.ts";
import { addressRulesAt, findLocation, redirectsToHttps, statementsAt } from "../nginx/locations.ts";
import { type NginxConfig, type NginxLocation, type NginxServer, oldestWithAnnotation } from "../nginx/servers.ts";
import { corsSettingsOf, identityHeaders, type IngressSettings } from "../nginx/settings.ts";
import { statementsOfKind } from "../nginx/snippet.ts";
import { headerOfVariable, parseList } from "../nginx/values.ts";
import { formatBackend, isAddressAllowed, predictNginx } from "./model.ts";
import { defaultClientAddress, type Probe, testLogin } from "./proof.ts";
import { sampleMatches } from "./samples.ts";

const maxBodyBytes = 32 * 1024 ** 2;
const maxIdleSeconds = 5;
const maxBurstPerSecond = 50;

const uniqueClientAddress = (index: number): string => `198.18.${(index >> 8) & 255}.${index & 255}`;
const firstAddressOf = (range: string): string => range.replace(/\/.*/, "");

/** The headers of a load balancer that has terminated TLS. */
const tlsOffloadHeaders = { "x-forwarded-proto": "https", "x-forwarded-port": "443" };

/** A request that passes the authentication and the IP allowlist of its location. */
export function admittedProbe(
  { controller }: NginxConfig,
  server: NginxServer,
  location: NginxLocation,
  path: string,
): Probe {
  const { get } = location.settings;
  const rules = addressRulesAt(server, location);
  const candidates = [
    defaultClientAddress,
    ...rules.flatMap(({ range }) => (range === "all" ? [] : firstAddressOf(range))),
  ];
  const isOffloaded =
    !server.tls &&
    isConfigEnabled(controller, "use-forwarded-headers") &&
    redirectsToHttps(server, location, controller);
  const url = get("auth-url");
  const cookieParams = {
    path: /\/\/[^/]*(\/[^?$]*)(?:$|\?)/.exec(url ?? "")?.[1] ?? "",
    headers: identityHeaders(location.settings).join(),
  };
  return {
    scheme: server.tls || (redirectsToHttps(server, location, controller) && !isOffloaded) ? "https" : "http",
    host: server.host === anyHost ? "unknown.invalid" : server.host.replace("*", "any"),
    method: "GET",
    path,
    address: candidates.find((address) => isAddressAllowed(rules, address)) ?? defaultClientAddress,
    headers: {
      ...(isOffloaded && tlsOffloadHeaders),
      ...(get("auth-type") && { authorization: testLogin.authorization }),
      ...(url && { cookie: `${testLogin.cookie}=${new URLSearchParams(cookieParams).toString()}` }),
    },
    ...(oldestWithAnnotation(server, "auth-tls-secret") && { hasCertificate: true }),
  };
}

/**
 * Keeps rate limits from affecting other probes: each probe gets its own address, and the probes that need a specific
 * address stay within the burst.
 */
export function fitProbesToRateLimits<T extends { readonly probe: Probe }>(
  nginx: NginxConfig,
  testCases: readonly T[],
): readonly T[] {
  const counts = new Map<IngressSettings, number>();
  return testCases.flatMap((testCase, index) => {
    const { probe } = testCase;
    const { server, location } = predictNginx(nginx, probe);
    if (server === undefined || location === undefined || location.settings.limits.length === 0) return testCase;
    const { settings } = location;
    const address = uniqueClientAddress(index);
    if (probe.address === defaultClientAddress && isAddressAllowed(addressRulesAt(server, location), address))
      return { ...testCase, probe: { ...probe, address } };
    const count = counts.get(settings) ?? 0;
    counts.set(settings, count + 1);
    return probe.burst === undefined && settings.limits.every(({ burst }) => count < burst) ? testCase : [];
  });
}

const isSendable = (path: string): boolean => /^\/(?:[\w./~!$&'()*+,;=:@?-]|%[\da-f]{2})*$/i.test(path);

export function deriveProbes(nginx: NginxConfig, server: NginxServer): readonly Probe[] {
  const seen = new Set<IngressSettings>();
  const probes = server.locations.flatMap((location) => {
    const samples = (server.isRegex ? sampleMatches(location.path) : [location.path]).filter(isSendable);
    const paths = [...samples.flatMap(pathVariantsOf), ...statementPaths(server, location)].filter(isSendable);
    const byPath = paths.map((path) => admittedProbe(nginx, server, findLocation(server, path) ?? location, path));
    const locationProbes = byPath.filter((probe) => predictNginx(nginx, probe).location === location);
    const served = locationProbes.find((probe) => predictNginx(nginx, probe).expected["status"] === "200");
    const base = served ?? locationProbes[0];
    if (base === undefined) return byPath;
    const isFirst = served !== undefined && !seen.has(location.settings);
    if (isFirst) seen.add(location.settings);
    return [
      ...guardProbes(server, location, base),
      ...byPath,
      ...(server.host.startsWith("*.") ? [{ ...base, host: `deep.${base.host}` }] : []),
      ...[base.path, base.path.replace(/\/?$/, "/x/")].map(
        (path) => ({ ...base, path, scheme: base.scheme === "http" ? "https" : "http" }) as const,
      ),
      ...(isConfigEnabled(nginx.controller, "use-forwarded-headers")
        ? [{ ...withHeaders(base, tlsOffloadHeaders), scheme: "http" } as const]
        : []),
      ...(served ? [...headerProbes(location, base), ...canaryProbes(location, base)] : []),
      ...(isFirst ? [...limitProbes(location.settings, base), ...sessionProbes(location, base)] : []),
    ];
  });
  return [...new Map(probes.map((probe) => [JSON.stringify(probe), probe])).values()];
}

function pathVariantsOf(path: string): readonly string[] {
  const stem = path.replace(/\/$/, "");
  return [
    path,
    stem,
    `${stem}/`,
    `${path}s`,
    path.toUpperCase(),
    ...["/x/y?q=1", "//x", "/x/../y", "/a%2Fb", "/a%40b"].map((end) => stem + end),
  ];
}

const statementPaths = (server: NginxServer, location: NginxLocation): readonly string[] =>
  statementsAt(server, location)
    .flatMap((each) =>
      each.kind === "rewrite"
        ? each.pattern
        : each.kind === "denial" && each.when?.variable.endsWith("uri")
          ? each.when.pattern
          : [],
    )
    .flatMap(sampleMatches)
    .map((path) => path.replace(/^\/?/, "/"));

const withHeaders = (probe: Probe, headers: Probe["headers"]): Probe => ({
  ...probe,
  headers: {
    ...probe.headers,
    ...Object.fromEntries(Object.entries(headers).filter(([name, value]) => isToken(name) && /^[ -~]*$/.test(value))),
  },
});

function guardProbes(server: NginxServer, location: NginxLocation, base: Probe): readonly Probe[] {
  const ranges = addressRulesAt(server, location).map(({ range }) =>
    range === "all" ? "203.0.113.9" : firstAddressOf(range),
  );
  const conditions = statementsOfKind(statementsAt(server, location), "denial").flatMap(({ when }) => when ?? []);
  return [
    { ...base, headers: {} },
    ...(base.hasCertificate ? [{ ...base, hasCertificate: false }] : []),
    ...ranges
      .slice(-8)
      .flatMap((address) => [
        { ...base, address },
        withHeaders({ ...base, address }, { "x-forwarded-for": base.address }),
        withHeaders(base, { "x-forwarded-for": address }),
      ]),
    ...conditions.flatMap(({ variable, pattern }) =>
      variable === "request_method"
        ? ["POST", "PUT", "DELETE", "PATCH"].map((method) => ({ ...base, method }))
        : sampleMatches(pattern).map((value) => withHeaders(base, { [headerOfVariable(variable) ?? ""]: value })),
    ),
  ];
}

function headerProbes({ settings }: NginxLocation, base: Probe): readonly Probe[] {
  const listed = corsSettingsOf(settings)?.allowOrigins.filter((origin) => origin !== "*") ?? [];
  const origins = ["https://stranger.invalid", ...listed.slice(0, 4).map((origin) => origin.replace("*", "any"))];
  const identity = Object.fromEntries(identityHeaders(settings).map((name) => [name, "forged"]));
  return [
    withHeaders(base, {
      "x-forwarded-for": "203.0.113.7",
      "x-real-ip": "203.0.113.7",
      "x-forwarded-host": "forged.invalid",
    }),
    withHeaders(base, { x_user: "forged", proxy: "forged.invalid", "x-request-id": "from-client", ...identity }),
    ...origins.flatMap((origin) => [
      withHeaders(base, { origin }),
      withHeaders({ ...base, method: "OPTIONS" }, { origin, "access-control-request-method": "GET" }),
    ]),
  ];
}

function canaryProbes({ canary }: NginxLocation, base: Probe): readonly Probe[] {
  if (canary === undefined) return [];
  const { get } = canary.settings;
  const values = [
    "always",
    "never",
    get("canary-by-header-value") ?? "yes",
    ...sampleMatches(get("canary-by-header-pattern") ?? "yes"),
  ];
  return values.flatMap((value) =>
    ["always", "never", "yes"].map((cookieValue) =>
      withHeaders(base, {
        [get("canary-by-header")?.toLowerCase() ?? ""]: value,
        cookie: `${base.headers["cookie"] ?? "a=1"}; ${get("canary-by-cookie") ?? "b"}=${cookieValue}`,
      }),
    ),
  );
}

function limitProbes(settings: IngressSettings, base: Probe): readonly Probe[] {
  const { idleSeconds, limits, get, maxBodyBytes: limit } = settings;
  const sizes = limit > 0 && limit <= maxBodyBytes ? [limit, limit + 1] : [3 * 1024 ** 2];
  const isExempt = parseList(get("limit-allowlist") ?? get("limit-whitelist")).includes("0.0.0.0/0");
  const bursts = limits.map(({ burst, requests, per }) => ({
    size: burst + 1,
    perSecond: per === "1s" ? requests : requests / 60,
  }));
  const waits = idleSeconds > 0 && idleSeconds <= maxIdleSeconds ? ["x-probe-silence-ms", "x-probe-stream-ms"] : [];
  return [
    withHeaders(base, { "x-large": "x".repeat(10_000) }),
    ...sizes.map((bodyBytes) => ({ ...base, method: "POST", bodyBytes })),
    ...waits.map((name) => withHeaders(base, { [name]: String((idleSeconds + 1) * 1000) })),
    ...bursts
      .filter(
        ({ size, perSecond }) => bursts.length === 1 && !isExempt && size <= 1000 && perSecond <= maxBurstPerSecond,
      )
      .map((burst) => ({ ...base, burst })),
    ...parseList(get("custom-http-errors"))
      .filter((code) => /^[45]\d\d$/.test(code) && !settings.isOn("disable-proxy-intercept-errors"))
      .slice(0, 2)
      .map((code) => withHeaders(base, { "x-probe-status": code })),
  ];
}

const sessionProbes = ({ settings, backend }: NginxLocation, base: Probe): readonly Probe[] =>
  backend &&
  settings.get("affinity") === "cookie" &&
  settings.limits.length === 0 &&
  base.path.startsWith(settings.get("session-cookie-path") ?? "/")
    ? [{ ...base, session: formatBackend(backend) }]
    : [];

/** The probes that test an outage of one Service: eight while one of its pods is down, and one while all are. */
export function outageProbes(
  nginx: NginxConfig,
  probes: readonly Probe[],
  closed: ReadonlySet<NginxLocation>,
): readonly Probe[] {
  for (const probe of probes) {
    const { expected, location } = predictNginx(nginx, probe);
    if (expected["status"] !== "200" || location?.backend === undefined || location.canary || closed.has(location))
      continue;
    if (probe.scheme === "https" && !predictNginx(nginx, probe).server?.tls?.secret) continue;
    if (
      ["auth-url", "custom-http-errors", "proxy-next-upstream", "proxy-next-upstream-tries", "upstream-hash-by"].some(
        location.settings.get,
      )
    )
      continue;
    const service = formatBackend(location.backend);
    return Array.from({ length: 9 }, (_, index) => ({ ...probe, outage: { service, isTotal: index === 8 } }));
  }
  return [];
}
