// Random sites of two teams, with mistakes. Each mistake has the words by which a report can name it.
import { filterRef, manifest, type Manifest } from "../../support/manifest.ts";
import { admit, parseManifests } from "../../support/translation.ts";
import { values } from "../support/combination-gateway.ts";
import type { Dice } from "../support/features.ts";
import { allowingClass } from "../support/filters.ts";
import { times } from "./hosts.ts";
import { filterOf } from "./objects.ts";

const group = "gateway.networking.k8s.io";
const teams = ["shop", "blog"];
const app = { name: "app", port: 80 };

type Setup = { readonly requireGuards?: true; readonly hasExtensions?: true };
type SetupName = "plain" | "withExtensions" | "requiringGuards";

/** The settings of the class and the Gateway, which all sites of a round share. */
export const setups: Readonly<Record<SetupName, Setup>> = {
  plain: {},
  withExtensions: { hasExtensions: true },
  requiringGuards: { requireGuards: true, hasExtensions: true },
};

/** A part of a rule. If it can close the rule, a true report of that has these `words`. */
type Part = { readonly filters?: readonly object[]; readonly backendRefs?: readonly object[]; readonly words?: string };

const listing = (words: string | undefined, ...names: readonly string[]): Part => ({
  filters: names.map((name) => filterRef(name)),
  ...(words && { words }),
});
const sendingTo = (words: string, ...backendRefs: readonly object[]): Part => ({ backendRefs, words });
const mirror = { type: "RequestMirror", requestMirror: { backendRef: { name: "no-mirror", port: 80 } } };

const filterParts = {
  missingFilter: listing("no-filter", "no-filter"),
  invalidFilter: listing("no-users", "no-users"),
  forbiddenFilter: listing("csrf", "csrf"),
  policyWithoutLogin: listing("by-claim", "by-claim"),
  guardAfterResponse: listing("HTTPFilter login", "gone", "login"),
  login: listing(undefined, "login"),
  fixedResponse: listing(undefined, "gone"),
  // This mistake closes nothing, so no report may blame it.
  missingMirror: { filters: [mirror] },
} satisfies Record<string, Part>;

const backendParts = {
  missingBackend: sendingTo("no-service", { ...app, name: "no-service" }),
  missingShare: sendingTo("no-service", app, { ...app, name: "no-service" }),
  unusedMissingBackend: { backendRefs: [app, { ...app, name: "no-service", weight: 0 }] },
  noGrant: sendingTo("ReferenceGrant", { ...app, namespace: "team-a" }),
  noWeight: sendingTo("weight 0", { ...app, weight: 0 }),
  noBackend: sendingTo("no backend"),
  deniedName: sendingTo("external names", { ...app, name: "external" }),
  invalidServiceGuard: sendingTo("service-guard", { ...app, name: "guarded" }),
  forbiddenExtension: sendingTo("script", { ...app, name: "scripted" }),
  missingBackendFilter: sendingTo("no-filter", app, { ...app, filters: [filterRef("no-filter")] }),
  // A tenant's ListenerSet with `transform` could read this Service's credential.
  credential: sendingTo("transform", { ...app, name: "keyed" }),
} satisfies Record<string, Part>;

const matches = {
  all: { path: { type: "PathPrefix", value: "/" }, takes: /^/ },
  prefix: { path: { type: "PathPrefix", value: "/x" }, takes: /^\/x(\/|$)/ },
  exact: { path: { type: "Exact", value: "/x" }, takes: /^\/x$/ },
  regex: { path: { type: "RegularExpression", value: "/x.*" }, takes: /^\/x/ },
};

/** For each match and each hostname, these include a request that no narrower one takes. */
const requestPaths = ["/", "/x", "/x/y", "/xy"];
const requestHosts = ["app", "www", "other"];

type Rule = {
  readonly match: keyof typeof matches;
  readonly filter: keyof typeof filterParts | undefined;
  readonly backend: keyof typeof backendParts | undefined;
  /** Whether an invalid EnvoyFilter overrides the Gateway's guard for this rule. */
  readonly hasInvalidOverride: boolean;
};

type ListenerSet = {
  readonly name: string;
  readonly namespace: string;
  readonly host: string;
  readonly filter: "transform" | "invalidGuard" | undefined;
};

export type Route = {
  readonly name: string;
  readonly namespace: string;
  /** Undefined for the Gateway. */
  readonly parent: ListenerSet | undefined;
  readonly host: string;
  readonly isPublic: boolean;
  readonly hasInvalidGuard: boolean;
  readonly rules: readonly Rule[];
};

export type Site = {
  readonly name: string;
  readonly setup: SetupName;
  readonly sets: readonly ListenerSet[];
  readonly routes: readonly Route[];
};

export type Request = { readonly host: string; readonly path: string };

const keysOf = <T extends object>(table: T) => Object.keys(table) as (keyof T)[];

export function drawSite(name: string, { pick, chance }: Dice): Site {
  const setup = pick(keysOf(setups));
  const sets = ["*", "app"]
    .filter(() => chance(0.45))
    .map(
      (host, index): ListenerSet => ({
        name: `${name}-set${index}`,
        namespace: pick(teams),
        host,
        filter: pick([undefined, undefined, "transform", "transform", "invalidGuard"] as const),
      }),
    );
  const drawRule = (): Rule => ({
    match: pick(keysOf(matches)),
    filter: chance(0.35) ? pick(keysOf(filterParts)) : undefined,
    backend: chance(0.5) ? pick([...keysOf(backendParts), "credential", "credential"] as const) : undefined,
    hasInvalidOverride: chance(0.08) && setups[setup].hasExtensions === true,
  });
  const routes = times(pick([2, 3, 4]), (index): Route => {
    const parent = pick([undefined, ...sets, ...sets]);
    return {
      name: `${name}-r${index}`,
      namespace: parent && chance(0.7) ? parent.namespace : pick(teams),
      parent,
      host: pick(["app", "app", "www", "*"]),
      isPublic: chance(0.7),
      hasInvalidGuard: chance(0.05),
      rules: times(pick([1, 1, 2]), drawRule),
    };
  });
  return { name, setup, sets, routes };
}

export const hostnameOf = (site: Site, host: string) => `${host}.${site.name}.test`;

export const requests: readonly Request[] = requestHosts.flatMap((host) =>
  requestPaths.map((path) => ({ host, path })),
);

/** Whether a route would get the request if it were alone with its parent. */
export const asksFor = (route: Route, { host, path }: Request): boolean =>
  [route.host, route.parent?.host ?? "*"].every((each) => each === "*" || each === host) &&
  route.rules.some(({ match }) => matches[match].takes.test(path));

/** The ListenerSet that gets the requests of a host. */
export const setAt = ({ sets }: Site, host: string) => sets.findLast((set) => set.host === "*" || set.host === host);

const partsOf = ({ filter, backend }: Rule): readonly Part[] => [
  filter ? filterParts[filter] : {},
  backend ? backendParts[backend] : {},
];

/** The words for each mistake that can close a rule. */
export function wordsFor(site: Site, route: Route, index: number): readonly string[] {
  const rule = route.rules[index];
  return [
    ...(rule ? partsOf(rule) : []).flatMap(({ words }) => words ?? []),
    ...(rule?.hasInvalidOverride ? [`EnvoyFilter team-a/${route.name}-${index}`] : []),
    ...(route.hasInvalidGuard ? [`${route.name}-guard`] : []),
    ...(setups[site.setup].requireGuards && !route.isPublic ? ["requireGuards"] : []),
  ];
}

const invalidLogin = { basicAuth: { usersFrom: { name: "no-secret" } } };
const targeting = (kind: string, name: string) => ({
  targetRefs: [{ group: kind === "Service" ? "" : group, kind, name }],
});

const transform = {
  filter: "envoy.filters.http.transform",
  typedConfig: {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.transform.v3.TransformConfig",
    responseTransformation: { bodyTransformation: { action: "MERGE", bodyFormat: { jsonFormat: { a: "b" } } } },
  },
};

function invalidOverride({ namespace, name }: Route, index: number): Manifest {
  const override = {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.dynamic_modules.v3.DynamicModuleFilterPerRoute",
    filter_config: { "@type": "type.googleapis.com/google.protobuf.Structure", value: {} },
  };
  const patch = {
    applyTo: "HTTP_ROUTE",
    match: { context: "GATEWAY", routeConfiguration: { vhost: { route: { name: `${namespace}/${name}/${index}` } } } },
    patch: {
      operation: "MERGE",
      value: { typed_per_filter_config: { "extensions.istio.io/trafficextension/team-a.module": override } },
    },
  };
  return manifest("EnvoyFilter", `${name}-${index}`, {
    spec: { configPatches: [patch] },
  });
}

function objectsOfRoute(site: Site, route: Route): readonly Manifest[] {
  const { name, namespace, parent } = route;
  const signature = {
    type: "ResponseHeaderModifier",
    responseHeaderModifier: { set: [{ name: "x-route", value: name }] },
  };
  const spec = {
    parentRefs: [
      parent
        ? { kind: "ListenerSet", namespace: parent.namespace, name: parent.name }
        : { namespace: "team-a", name: "gw" },
    ],
    hostnames: [hostnameOf(site, route.host)],
    rules: route.rules.map((rule) => {
      const { filters = [], backendRefs = [app] }: Part = Object.assign({}, ...partsOf(rule));
      return { matches: [{ path: matches[rule.match].path }], filters: [...filters, signature], backendRefs };
    }),
  };
  const labels = route.isPublic ? { "gatewright.dev/public": "true" } : {};
  return [
    manifest("HTTPRoute", name, { apiVersion: `${group}/v1`, spec }, { namespace, labels }),
    ...(route.hasInvalidGuard
      ? [filterOf(namespace, `${name}-guard`, { ...invalidLogin, ...targeting("HTTPRoute", name) })]
      : []),
    ...route.rules.flatMap((rule, index) => (rule.hasInvalidOverride ? invalidOverride(route, index) : [])),
  ];
}

const listenerAt = (port: number) => ({
  name: "web",
  port,
  protocol: "HTTP",
  allowedRoutes: { namespaces: { from: "All" } },
});

export function objectsOf(site: Site, port: number): readonly Manifest[] {
  const ofSets = site.sets.flatMap(({ name, namespace, host, filter }) => {
    const spec = {
      parentRef: { namespace: "team-a", name: "gw" },
      listeners: [{ ...listenerAt(port), hostname: hostnameOf(site, host) }],
    };
    const own = { ...(filter === "transform" ? transform : invalidLogin), ...targeting("ListenerSet", name) };
    return [
      manifest("ListenerSet", name, { apiVersion: `${group}/v1`, spec }, { namespace }),
      ...(filter ? [filterOf(namespace, `${name}-${filter.toLowerCase()}`, own)] : []),
    ];
  });
  return [...ofSets, ...site.routes.flatMap((route) => objectsOfRoute(site, route))].map((each) => admit(each));
}

function classOf({ requireGuards }: Setup): readonly Manifest[] {
  const allowed = ["transform", "basic_auth", "rbac"].map((each) => `envoy.filters.http.${each}`);
  const settings = {
    extensionFilters: { allowed },
    backends: { externalNames: "Deny" },
    modules: { enabled: true },
    rootNamespace: "team-a",
    requireGuards,
  };
  return parseManifests(allowingClass([], settings));
}

function servicesOf(namespace: string, backendPort: number): readonly Manifest[] {
  const ports = [{ name: "http", port: 80 }];
  const slice = {
    addressType: "IPv4",
    ports: [{ name: "http", port: backendPort }],
    endpoints: [{ addresses: ["127.0.0.1"] }],
  };
  const external = { type: "ExternalName", externalName: "external.test", ports };
  return [
    manifest("Service", "external", { spec: external }, { namespace }),
    ...["app", "guarded", "scripted", "keyed"].flatMap((name) => [
      manifest("Service", name, { spec: { ports } }, { namespace }),
      manifest("EndpointSlice", name, slice, {
        namespace,
        labels: { "kubernetes.io/service-name": name },
      }),
    ]),
  ];
}

const sharedFilters = {
  login: { basicAuth: { usersFrom: { name: "users" } } },
  gone: { directResponse: { status: 410 } },
  csrf: {
    filter: "envoy.filters.http.csrf",
    typedConfig: {
      "@type": "type.googleapis.com/envoy.extensions.filters.http.csrf.v3.CsrfPolicy",
      filterEnabled: { defaultValue: { numerator: 100 } },
    },
  },
  "no-users": invalidLogin,
  "by-claim": {
    rbac: { action: "DENY", policies: [{ name: "guests", principals: [{ claim: { name: "role", value: "guest" } }] }] },
  },
  "service-guard": { ...invalidLogin, ...targeting("Service", "guarded") },
  key: {
    backendCredential: { header: { name: "x-key", valueFrom: { name: "values", key: "key" } } },
    ...targeting("Service", "keyed"),
  },
};

/** What all sites share. */
export function platformOf(setup: SetupName, port: number, backendPort: number): readonly Manifest[] {
  const extension = (namespace: string, name: string, spec: object) =>
    manifest("TrafficExtension", name, { spec: { phase: "AUTHZ", ...spec } }, { namespace });
  const gateway = {
    gatewayClassName: "gatewright",
    allowedListeners: { namespaces: { from: "All" } },
    listeners: [listenerAt(port)],
  };
  return [
    ...classOf(setups[setup]),
    manifest("Gateway", "gw", { apiVersion: `${group}/v1`, spec: gateway }),
    // This guard exists to be overridden. Nothing fetches its module, and all requests of the sites skip it.
    extension("team-a", "module", {
      ...targeting("Gateway", "gw"),
      dynamicModule: { url: "oci://registry.test/guard:1", sha256: "a".repeat(64), filterName: "guard" },
      except: [{ hostnames: ["*.test"] }],
    }),
    ...servicesOf("team-a", backendPort),
    ...teams.flatMap((namespace) => [
      ...servicesOf(namespace, backendPort),
      ...values.map((each) => ({ ...each, metadata: { ...each.metadata, namespace } })),
      ...Object.entries(sharedFilters).map(([name, spec]) => filterOf(namespace, name, spec)),
      extension(namespace, "script", {
        ...targeting("Service", "scripted"),
        lua: { inlineCode: "function envoy_on_request(h) end" },
      }),
    ]),
  ].flatMap((each) => (each.kind !== "TrafficExtension" || setups[setup].hasExtensions ? admit(each) : []));
}
