// The objects of a state.
import { makeCertificate } from "../../../support/certificates.ts";
import { root } from "../../../support/extension-manifests.ts";
import { filterRef, type Manifest, manifest, opaque } from "../../../support/manifest.ts";
import { scriptOf } from "./code.ts";
import { doors, type Holder, type Place, places, traitsOf } from "./places.ts";
import type { Servers } from "./servers.ts";
import { type Extension, type ExtensionName, extensionNames, type State } from "./states.ts";

export const host = "shop.example.com";

export const authority = makeCertificate({ dnsNames: ["authority"], authority: true });
const certificates = [0, 1].map(() => makeCertificate({ dnsNames: [host], issuer: authority }));

/** The shortest time for which Envoy can keep an idle gRPC client. The operator keeps an unused cluster as long. */
export const timerSeconds = 5;

export type Setting = {
  readonly defaults: "0.8" | "none";
  readonly ports: { readonly plain: number; readonly tls: number; readonly other: number };
  readonly servers: Servers;
};

const api = "gateway.networking.k8s.io";
const annotations = { "io.envoyproxy.envoy.version": "1.40" };
const backends = ["app", "twin"];
const toGateway = { targetRefs: [{ group: api, kind: "Gateway", name: "gw" }] };
const toBackends = { targetRefs: backends.map((name) => ({ group: "", kind: "Service", name })) };
const exceptOpen = { except: places.map((place) => ({ path: { type: "PathPrefix", value: `/${place}/open` } })) };

const when = <T>(isThere: boolean | number, ...items: readonly T[]) => (isThere ? items : []);
const filter = (name: string, spec: object) => manifest("HTTPFilter", name, { spec });
const limit = (version: number) => ({ localRateLimit: { requests: 100_000 + version, per: "1s" } });
const delay = (seconds: number) =>
  opaque("fault", "HTTPFault", { delay: { fixedDelay: `${seconds}s`, percentage: { numerator: 100 } } });
const needs = (header: string, version: number) => ({
  rbac: { policies: [{ name: `v${version}`, permissions: [{ header: { name: header, value: "1" } }] }] },
});

const service = (name: string, port: number, namespace = "team-a", own = 80) => [
  manifest("Service", name, { spec: { ports: [{ name: "http", port: own }] } }, { namespace }),
  manifest(
    "EndpointSlice",
    name,
    { addressType: "IPv4", ports: [{ name: "http", port }], endpoints: [{ addresses: ["127.0.0.1"] }] },
    { namespace, labels: { "kubernetes.io/service-name": name } },
  ),
];

function platformOf(state: State, { defaults, ports, servers }: Setting): readonly Manifest[] {
  const { certificate, privateKey } = certificates[state.certificate % certificates.length] ?? {};
  const registered = extensionNames.map((name) => ({
    name,
    ...servers.sourceOf(`/native/${name}`),
    filterName: "hello",
    namespaces: ["team-a"],
  }));
  const settings = {
    modules: { enabled: true, fetch: { insecureHosts: [servers.codeHost] }, registered },
    extensionFilters: { alsoAllowed: ["envoy.filters.http.buffer", "envoy.filters.http.fault"] },
    trafficExtensions: { luaNamespaces: ["team-a"], wasmNamespaces: ["team-a"] },
    ...(state.idleTimeout > 0 && { clients: { idleTimeout: `${10 + state.idleTimeout}m` } }),
    ...(state.splitTables > 0 && { proxy: { splitRouteTables: { minHosts: 1 } } }),
  };
  const listeners = [
    ...when<object>(
      state.lost !== "listeners",
      { name: "plain", port: ports.plain, protocol: "HTTP" },
      { name: "tls", port: ports.tls, protocol: "HTTPS", tls: { certificateRefs: [{ name: "tls" }] } },
    ),
    ...when(state.otherListener, {
      name: "sibling",
      port: ports.tls,
      protocol: "HTTPS",
      hostname: `v${state.otherListener}.example.org`,
      tls: { certificateRefs: [{ name: "tls" }] },
    }),
    { name: "other", port: ports.other, protocol: "HTTP" },
  ];
  const parametersRef = { group: "config.aether.io", kind: "MeshConfig", name: "settings", namespace: root };
  return [
    manifest(
      "GatewayClass",
      { name: "gatewright", annotations: { "gatewright.dev/defaults": defaults } },
      { spec: { controllerName: "gatewright.dev/gateway-controller", parametersRef } },
    ),
    manifest("MeshConfig", "settings", { spec: settings }, { namespace: root, annotations }),
    manifest("Gateway", "gw", { spec: { gatewayClassName: "gatewright", listeners } }),
    manifest("Secret", "tls", {
      type: "kubernetes.io/tls",
      data: { "tls.crt": btoa(certificate ?? ""), "tls.key": btoa(privateKey ?? "") },
    }),
    manifest("ReferenceGrant", "calls", {
      spec: {
        from: [{ group: "extensions.istio.io", kind: "TrafficExtension", namespace: root }],
        to: [{ group: "", kind: "Service" }],
      },
    }),
  ];
}

function servicesOf(state: State, { servers: { ports } }: Setting): readonly Manifest[] {
  const holders: readonly Holder[] = ["auth", "listener", "processor", "callee"];
  const policy = { spec: { ...toBackends, connectTimeout: `${10 + state.servicePolicy}s` } };
  return [
    ...when(state.lost !== "backends", ...backends.flatMap((name) => service(name, ports.backend))),
    ...when(
      state.lost !== "servers",
      ...holders.flatMap((name) => service(name, ports[name])),
      ...service("gatewright-ratelimit", ports.limits, root, 8_081),
    ),
    ...service("clock", ports.backend),
    ...when(state.servicePolicy, manifest("ServicePolicy", "backends", policy)),
  ];
}

function filtersOf(state: State, { servers }: Setting): readonly Manifest[] {
  const timeout = `${300 + state.filters}s`;
  const at = (name: string) => ({ backendRef: { name, port: 80 }, timeout });
  return [
    ...when(
      state.lost !== "filters",
      filter("auth", { forwardAuth: at("auth") }),
      filter("processor", { externalProcessor: at("processor") }),
      filter("quota", { globalRateLimit: { requests: 1_000 + state.filters, failureMode: "Closed", timeout: "1m" } }),
      filter("login", { oidc: { issuer: servers.issuer, clientID: "app", scopes: ["openid", `v${state.filters}`] } }),
      filter("buffer", opaque("buffer", "Buffer", { maxRequestBytes: 1_000 + state.filters })),
      filter("delay", delay(1)),
      filter("cache", { cache: {} }),
      filter("plain-guard", needs("x-pass", state.filters)),
      filter("guard", { ...needs("x-pass", state.filters), ...exceptOpen }),
    ),
    filter("clock", delay(timerSeconds + 1)),
    filter("limit", limit(state.ruleLimit)),
    filter("last", { headerMutation: { request: { set: [{ name: "x-last", value: `v${state.lastFilter}` }] } } }),
    ...when(state.listenerLimit, filter("listener-limit", { ...toGateway, ...limit(state.listenerLimit) })),
    ...when(
      state.listenerAuth,
      filter("listener-auth", {
        ...toGateway,
        forwardAuth: { ...at("listener"), timeout: `${300 + state.listenerAuth}s` },
      }),
    ),
    ...when(
      state.listenerGuard,
      filter("listener-guard", { ...toGateway, ...needs("x-known", state.listenerGuard), ...exceptOpen }),
    ),
    ...when(
      state.serviceGuard,
      filter("service-guard", { ...toBackends, ...needs("x-known", state.serviceGuard), ...exceptOpen }),
    ),
  ];
}

function routesOf(state: State): readonly Manifest[] {
  const route = (name: string, rules: readonly object[], hostname = host) =>
    manifest("HTTPRoute", name, { spec: { parentRefs: [{ name: "gw" }], hostnames: [hostname], rules } });
  const rule = (paths: readonly string[], filters: readonly string[], backend: string = state.backend) => ({
    matches: paths.map((value) => ({ path: { type: "PathPrefix", value } })),
    filters: filters.map(filterRef),
    timeouts: { request: "0s" },
    backendRefs: [{ name: backend, port: 80 }],
  });
  const filtersAt = (place: Place, guard: string) => [
    ...when(state.ruleLimit, "limit"),
    ...traitsOf(place).filters,
    guard,
    ...when(state.lastFilter, "last"),
    ...when(traitsOf(place).isShared ?? false, "cache"),
  ];
  const rulesAt = (place: Place) => {
    const [plain = "", ...others] = doors.map((door) => `/${place}/${door}`);
    return [rule([plain], filtersAt(place, "plain-guard")), rule(others, filtersAt(place, "guard"))];
  };
  return [
    ...places.filter((place) => place !== state.lost).map((place) => route(place, rulesAt(place))),
    route("own", [rule(["/quick"], [], "clock"), rule(["/clock"], ["clock"], "clock")]),
    ...when(state.otherRoute, route("other", [rule([`/v${state.otherRoute}`], ["guard"])], "other.example.com")),
  ];
}

function extensionOf(name: ExtensionName, { kind, reach, phase, version }: Extension, { servers }: Setting): Manifest {
  const backendRefs = [{ namespace: "team-a", name: "callee", port: 80 }];
  const code = {
    lua: { backendRefs, lua: { inlineCode: scriptOf(name, version) } },
    wasm: {
      // Only the root namespace may let a plugin make calls.
      ...(reach !== "service" && { backendRefs }),
      wasm: { ...servers.sourceOf(`/wasm/${name}`), pluginConfig: { version } },
    },
    native: { dynamicModule: { name, filterConfig: { version } } },
  };
  const where = { all: {}, except: exceptOpen, service: { ...toBackends, atGateways: true } };
  const metadata = { namespace: reach === "service" ? "team-a" : root, annotations };
  return manifest("TrafficExtension", name, { spec: { ...code[kind], ...where[reach], phase } }, metadata);
}

export const objectsOf = (state: State, setting: Setting): readonly Manifest[] => [
  ...platformOf(state, setting),
  ...servicesOf(state, setting),
  ...filtersOf(state, setting),
  ...routesOf(state),
  ...extensionNames.flatMap((name) => (state[name] ? [extensionOf(name, state[name], setting)] : [])),
];
