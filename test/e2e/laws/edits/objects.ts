// The routes, filters, Services and extensions of a state.
import { root } from "../../../support/extension-manifests.ts";
import { filterRef, type Manifest, manifest, opaque } from "../../../support/manifest.ts";
import { scriptOf } from "./code.ts";
import { doors, type Holder, type Place, places, traitsOf } from "./places.ts";
import { annotations, entranceOf, host, platformOf, service, type Setting, when } from "./platform.ts";
import { type Extension, type ExtensionName, extensionNames, type State } from "./states.ts";

/** The shortest time for which Envoy can keep an idle gRPC client. The operator keeps an unused cluster as long. */
export const timerSeconds = 5;

const backends = ["app", "twin"];
const toBackends = { targetRefs: backends.map((name) => ({ group: "", kind: "Service", name })) };
const exceptOpen = { except: places.map((place) => ({ path: { type: "PathPrefix", value: `/${place}/open` } })) };

const filter = (name: string, spec: object) => manifest("HTTPFilter", name, { spec });
const limit = (version: number) => ({ localRateLimit: { requests: 100_000 + version, per: "1s" } });
const delay = (seconds: number) =>
  opaque("fault", "HTTPFault", { delay: { fixedDelay: `${seconds}s`, percentage: { numerator: 100 } } });
const needs = (header: string, version: number) => ({
  rbac: { policies: [{ name: `v${version}`, permissions: [{ header: { name: header, value: "1" } }] }] },
});

function servicesOf(state: State, { servers: { ports }, address }: Setting): readonly Manifest[] {
  const holders: readonly Holder[] = ["auth", "listener", "processor", "callee"];
  const policy = { spec: { ...toBackends, connectTimeout: `${10 + state.servicePolicy}s` } };
  return [
    ...when(state.lost !== "backends", ...backends.flatMap((name) => service(name, address, ports.backend))),
    ...when(
      state.lost !== "servers",
      ...holders.flatMap((name) => service(name, address, ports[name])),
      ...service("other-processor", address, ports.processor),
      ...service("gatewright-ratelimit", address, ports.limits, { namespace: root, port: 8_081 }),
    ),
    ...service("clock", address, ports.backend),
    ...when(state.servicePolicy, manifest("ServicePolicy", "backends", policy)),
  ];
}

function filtersOf(state: State, setting: Setting): readonly Manifest[] {
  const { servers } = setting;
  const toEntrance = { targetRefs: [entranceOf(setting)] };
  const timeout = `${300 + state.filters}s`;
  const at = (name: string) => ({ backendRef: { name, port: 80 }, timeout });
  return [
    ...when(
      state.lost !== "filters",
      filter("auth", { forwardAuth: at("auth") }),
      filter("processor", { externalProcessor: at(state.otherProcessor ? "other-processor" : "processor") }),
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
    ...when(state.listenerLimit, filter("listener-limit", { ...toEntrance, ...limit(state.listenerLimit) })),
    ...when(
      state.listenerAuth,
      filter("listener-auth", {
        ...toEntrance,
        forwardAuth: { ...at("listener"), timeout: `${300 + state.listenerAuth}s` },
      }),
    ),
    ...when(
      state.listenerGuard,
      filter("listener-guard", { ...toEntrance, ...needs("x-known", state.listenerGuard), ...exceptOpen }),
    ),
    ...when(
      state.serviceGuard,
      filter("service-guard", { ...toBackends, ...needs("x-known", state.serviceGuard), ...exceptOpen }),
    ),
  ];
}

function routesOf(state: State, setting: Setting): readonly Manifest[] {
  const route = (name: string, rules: readonly object[], hostname = host) =>
    manifest("HTTPRoute", name, { spec: { parentRefs: [entranceOf(setting)], hostnames: [hostname], rules } });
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

function extensionOf(name: ExtensionName, { kind, reach, phase, version }: Extension, setting: Setting): Manifest {
  const { servers, entrance } = setting;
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
  const ofService = entrance.kind === "mesh" ? { targetRefs: [entranceOf(setting)] } : toBackends;
  const where = { all: {}, except: exceptOpen, service: ofService };
  const metadata = { namespace: reach === "service" ? "team-a" : root, annotations };
  return manifest("TrafficExtension", name, { spec: { ...code[kind], ...where[reach], phase } }, metadata);
}

export const objectsOf = (state: State, setting: Setting): readonly Manifest[] => [
  ...platformOf(state, setting),
  ...servicesOf(state, setting),
  ...filtersOf(state, setting),
  ...routesOf(state, setting),
  ...extensionNames.flatMap((name) => (state[name] ? [extensionOf(name, state[name], setting)] : [])),
];
