// Converts the global settings of ingress-nginx. They go into a new GatewayClass, so that other Gateways do not change.
import type { ClientPolicy, MeshConfigSpec, ProxyService } from "@gatewright/crd-types/config/v1";
import { listOf, textOf } from "../../../core/lib/index.ts";
import { defaultExtensionFilters } from "../../../filters/index.ts";
import { dig, stringMapOf } from "../input/objects.ts";
import { isConfigEnabled, type NginxController, realIpRanges } from "../nginx/controller.ts";
import { defaultIdleSeconds } from "../nginx/settings.ts";
import { parseCount, parseFlag } from "../nginx/values.ts";
import { convertAccessLog } from "./access-log.ts";
import { geoIPDatabases } from "./geoip.ts";
import { configGroup, createManifest, gatewayFile, joinObjectName } from "./output.ts";
import { formatSeconds, type NginxConversion } from "./scope.ts";

const maxTrustedRanges = 64;

/** Adds the GatewayClass and its MeshConfig. Returns the name of the class. */
export function addNginxGatewayClass(conversion: NginxConversion): string {
  const { controller, options, output, notes, needs } = conversion;
  const service = convertLoadBalancer(conversion);
  const slashes = notes.ask(
    { topic: "escaped-slashes", difference: "escaped-slashes" },
    "nginx passes %2F in paths on, which GitLab and npm registries need; until you decide, the class redirects to the path with %2F decoded to /",
    {
      redirect: "redirect",
      keep: "pass it on; /api%2Fx then matches the rule for /api only if that has guards",
      "keep-all": "the same for // too, which S3 needs",
    },
  );
  noteDifferences(conversion, slashes === "keep-all");
  const accessLog = convertAccessLog(conversion);
  const geoIP = geoIPDatabases(conversion);
  const spec: MeshConfigSpec = {
    clients: { ...convertClientPolicy(controller), ...sessionCookiesOf(conversion) },
    ...(needs.has("fault") && {
      extensionFilters: { allowed: [...defaultExtensionFilters, "envoy.filters.http.fault"] },
    }),
    paths: {
      escapedSlashes: slashes === "keep" || slashes === "keep-all" ? "KeepUnchanged" : "UnescapeAndRedirect",
      ...(slashes === "keep-all" && { repeatedSlashes: "KeepUnchanged" }),
    },
    ...(needs.has("unverified TLS") && { backends: { unverifiedTLS: "Allow" } }),
    ...(service && { proxy: { service } }),
    ...(geoIP && { geoIP }),
    telemetry: { accessLog },
  };
  const metadata = { name: joinObjectName(`gatewright-${controller.className}`), namespace: options.rootNamespace };
  const parametersRef = { group: configGroup, kind: "MeshConfig", ...metadata };
  output.add(gatewayFile, createManifest("MeshConfig", metadata, spec));
  output.add(
    gatewayFile,
    createManifest("GatewayClass", { name: metadata.name }, { controllerName: options.controllerName, parametersRef }),
  );
  return metadata.name;
}

const knownCiphers = (["ECDSA", "RSA"] as const).flatMap((key) =>
  (["AES128-GCM-SHA256", "AES256-GCM-SHA384", "CHACHA20-POLY1305"] as const).map(
    (cipher) => `ECDHE-${key}-${cipher}` as const,
  ),
);

export const convertCiphers = (list = "") =>
  [...new Set(list.split(":"))].flatMap((name) => knownCiphers.filter((known) => known === name.trim()));

/**
 * The upgrade protocols of Tailscale and Docker. nginx passes on every protocol, but Envoy only those that are listed.
 */
const knownUpgrades = ["DERP", "tailscale-control-protocol", "tcp"];

/**
 * The attributes of session cookies. A Gateway has one setting for all cookies, so it gets what all Ingresses with
 * sessions agree on.
 */
function sessionCookiesOf({ servers }: NginxConversion): ClientPolicy {
  const sticky = [...servers.values()]
    .flatMap(({ locations }) => locations)
    .filter(({ settings }) => settings.get("affinity") === "cookie");
  const allHave = (name: string, value: string) =>
    sticky.length > 0 && sticky.every(({ settings }) => settings.get(`session-cookie-${name}`) === value);
  const sameSite = (["Strict", "Lax", "None"] as const).find((value) => allHave("samesite", value));
  const secure = allHave("secure", "true") ? "Always" : undefined;
  return (sameSite ?? secure) ? { sessionCookies: { ...(secure && { secure }), ...(sameSite && { sameSite }) } } : {};
}

/** The settings for TLS session resumption. By default, ingress-nginx has a session cache, and no session tickets. */
const sessionResumptionOf = (controller: NginxController): ClientPolicy["tls"] =>
  parseFlag(controller.config.get("ssl-session-cache")) === false && !isConfigEnabled(controller, "ssl-session-tickets")
    ? { sessionResumption: "Disabled" }
    : {};

function convertClientPolicy(controller: NginxController): ClientPolicy {
  const { config } = controller;
  const addresses = realIpRanges(controller).slice(0, maxTrustedRanges);
  const versions = (["1.2", "1.3"] as const).filter((version) =>
    config.get("ssl-protocols")?.includes(`TLSv${version}`),
  );
  const [minVersion, maxVersion] = [versions[0], versions.at(-1)];
  const ciphers = minVersion === "1.3" ? [] : convertCiphers(config.get("ssl-ciphers"));
  const tls = {
    ...(minVersion && maxVersion && { minVersion, maxVersion }),
    ...(ciphers.length > 0 && { ciphers }),
    ...sessionResumptionOf(controller),
  };
  const keepAlive = parseCount(config.get("keep-alive"));
  return {
    streamIdleTimeout: formatSeconds(defaultIdleSeconds(controller)),
    requestID: "Preserve",
    upgrades: knownUpgrades,
    customMethods: "Allow",
    // The host for HTTP/1.0 requests without a Host header. No Ingress has it, so they reach the rules that name no
    // host, which are nginx's default server.
    defaultHost: "default.invalid",
    headerCase: "Preserve",
    ...(keepAlive && { idleTimeout: formatSeconds(keepAlive) }),
    ...(!isConfigEnabled(controller, "enable-underscores-in-headers") && { headersWithUnderscores: "Drop" }),
    ...(addresses.length > 0 && { trustedProxies: { addresses } }),
    ...(isConfigEnabled(controller, "use-proxy-protocol") && { proxyProtocol: "Required" }),
    ...(Object.keys(tls).length > 0 && { tls }),
  };
}

/** The differences from nginx that concern all hosts, and that `--prove` does not test. */
const untestedDifferences = {
  "chunked-uploads":
    "an upload without Content-Length reaches the Service chunked, which some PHP and WSGI servers read as empty; nginx adds the length",
  upgrades:
    "upgrades other than WebSocket, SPDY and those of Tailscale and Docker get 403 until you add them to clients.upgrades; nginx passes all on",
  methods: "TRACE is passed on; nginx returns 405",
  "unencoded-url": "a URL with non-ASCII characters that are not percent-encoded gets 400; nginx passes it on",
  "forwarding-headers":
    "Services get no X-Original-Forwarded-For or -Host, but X-Envoy-External-Address; X-Request-ID is a UUID, and the names of headers that the Gateway sets are in lower case",
  "own-answers":
    "the Gateway's own errors and redirects have a short text or no body, not the HTML page of nginx; browsers get Gatewright's page for errors",
};

function noteDifferences({ notes, controller }: NginxConversion, keepsSlashes: boolean): void {
  const { configMap: source, config } = controller;
  const always = [
    [
      "normalized-path",
      `Services get paths with ${keepsSlashes ? "" : "// and "}.. resolved, and with ~ for %7E and the like; nginx passes them on as they came. /Admin must pass the guards of /admin`,
    ],
    ["refused-connection", "if all pods refuse connections, clients get 503, not 502"],
    ["large-headers", "a request header above 8 KB is passed on; nginx returns 400"],
  ] as const;
  for (const [topic, message] of always) notes.add({ topic, difference: topic }, "differs", message);
  for (const [topic, message] of Object.entries(untestedDifferences)) notes.add({ topic }, "differs", message);
  if (source === undefined)
    notes.add(
      { topic: "configmap" },
      "differs",
      "the controller's ConfigMap is not in the input, so its defaults are assumed; the real ConfigMap may have guards for all hosts",
    );
  const ranges = realIpRanges(controller);
  if (isConfigEnabled(controller, "use-forwarded-headers"))
    notes.add(
      { source, topic: "use-forwarded-headers", difference: "forwarded-host" },
      "differs",
      "X-Forwarded-Host is passed on, but does not replace Host",
    );
  if (ranges.includes("0.0.0.0/0"))
    notes.add(
      { source, topic: "proxy-real-ip-cidr" },
      "same",
      "every client can forge its address by X-Forwarded-For, as in nginx: list your load balancers",
    );
  if (ranges.length > maxTrustedRanges)
    notes.confirm({ source, topic: "proxy-real-ip-cidr" }, `only the first ${maxTrustedRanges} ranges are trusted`);
  if (/TLSv1(?!\.[23])/.test(config.get("ssl-protocols") ?? ""))
    notes.confirm({ source, topic: "ssl-protocols" }, "versions below TLS 1.2 are left out");
}

// The Gateway gets a new load balancer, which must not expose hosts that were private. So its Service copies the
// settings that keep the controller's Service private. Other annotations are not copied, since they may name an address
// or a DNS record that is still in use.

/** The cloud providers' annotations that make a load balancer internal, or restrict its clients. */
const restrictingAnnotations =
  /[-/](internal(-subnet|-load-balancer)?|(load-?balancer|lb)-(scheme|type|address-type|private|source-ranges)|ip-type|disable-public-network|allowed-(ip-ranges|service-tags))$/;

/** The settings of the Gateway's Service. The user must confirm the loss of those that are left out. */
function convertLoadBalancer({ notes, controller: { service } }: NginxConversion): ProxyService | undefined {
  if (service === undefined) return undefined;
  const { spec, metadata } = service.value;
  const { kept, lost } = Object.groupBy(stringMapOf(dig(metadata, "annotations")), ([name]) => {
    if (/helm\.sh|kubectl\.|argoproj|prometheus/.test(name)) return "unrelated";
    return restrictingAnnotations.test(name) ? "kept" : "lost";
  });
  const ranges = listOf(dig(spec, "loadBalancerSourceRanges")).map((range) => textOf(range).trim());
  const loadBalancerClass = textOf(dig(spec, "loadBalancerClass"));
  const type = (["ClusterIP", "NodePort"] as const).find((each) => each === (dig(spec, "type") ?? "ClusterIP"));
  const topic = { source: service, topic: "load-balancer" };
  const warnings = [
    type && `the Gateway gets a new Service of type ${type}, so point your DNS records or clients to it`,
    lost &&
      `these annotations of the controller's Service are not imported, so the Gateway may be public: ${lost.map(([name]) => name).join(", ")}`,
  ].filter((doubt) => doubt !== undefined);
  if (warnings.length > 0) notes.confirm(topic, warnings.join("; "));
  const settings = {
    ...(type && { type }),
    ...(kept && { annotations: Object.fromEntries(kept) }),
    ...(!type && loadBalancerClass !== "" && { loadBalancerClass }),
    ...(!type && ranges.length > 0 && { loadBalancerSourceRanges: [...new Set(ranges)] }),
  };
  return Object.keys(settings).length === 0 ? undefined : settings;
}
