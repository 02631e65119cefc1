// Puts a list of HTTPFilters into each place that can have one, and says in which order they run there.
import { filtersInOrder, type RequestFilter, type Route, type VirtualHost } from "../../operator/src/core/ir/index.ts";
import { createGraph } from "../../operator/src/core/lib/index.ts";
import { traitsOf } from "../../operator/src/filters/index.ts";
import { withEarlyAuthentication } from "../../operator/src/gatewayapi/extensions/authentication.ts";
import { classFiltersOf, requestFilterOf } from "../../operator/src/gatewayapi/filters/index.ts";
import { checkListenerFilters } from "../../operator/src/gatewayapi/gateway/listener-filters.ts";
import { withGuardedHeaders } from "../../operator/src/gatewayapi/routes/guards/guarded-headers.ts";
import { type References, routeForClass, withFiltersInRunOrder } from "../../operator/src/gatewayapi/routes/index.ts";
import { translateRule } from "../../operator/src/gatewayapi/routes/rules/rule.ts";
import { failClosedIfReordered } from "../../operator/src/gatewayapi/routes/written-order.ts";
import type { ClassFilters, FilterView } from "../../operator/src/gatewayapi/views.ts";

/** The names of the filters in the order in which they run; undefined if the place refuses the list. */
export type Place = (written: readonly string[]) => readonly string[] | undefined;

const refsTo = (names: readonly string[]) =>
  names.map((name) => ({
    type: "ExtensionRef" as const,
    extensionRef: { group: "config.aether.io", kind: "HTTPFilter", name },
  }));

const backendRef = { name: "app", port: 80 };

export function filterPlaces(kinds: ReadonlyMap<string, FilterView>): Readonly<Record<string, Place>> {
  const plain = { ...classFiltersOf("a", undefined, "a"), databases: ["country" as const] };
  const allowing: ClassFilters = { ...plain, allowed: [...kinds.values()].flatMap((view) => nameOf(view)) };
  const reordering = { ...allowing, order: ["rbac", "local_ratelimit"].map((name) => `envoy.filters.http.${name}`) };
  const extensions = new Map(
    [...kinds].flatMap(([name, view]) => (view.kind === "valid" ? [[name, requestFilterOf(`a/${name}`, view)]] : [])),
  );
  const extensionOf = (name: string) => extensions.get(name) ?? unknown(name);

  function routeOf(ofRule: readonly string[], ofRef: readonly string[], ofService: readonly string[], at = allowing) {
    const filters = ofService.map((name) => ({ key: name, isGuard: false, extension: extensionOf(name) }));
    const references: References = {
      backend: () => ({ kind: "cluster", cluster, filters }),
      filter: ({ name }) => ({ kind: "extension", extension: extensionOf(name) }),
      attached: unknown,
      cluster: () => undefined,
    };
    const stated = { filters: refsTo(ofRule), backendRefs: [{ ...backendRef, filters: refsTo(ofRef) }] };
    const rule = translateRule(
      stated,
      { kind: "HTTPRoute", namespace: "a", route: "a", index: 0, label: "0" },
      references,
    );
    const routes = rule.routes.map(({ route }) =>
      withFiltersInRunOrder(routeForClass(at, rule, route, "HTTPRoute"), [], () => at),
    );
    return withGuardedHeaders({ ...host, routes }, false).routes[0] ?? unknown("route");
  }

  const graph = createGraph();
  const [filters, classFilters] = [graph.source<FilterView>("filters"), graph.source<ClassFilters>("classes")];
  for (const [name, view] of kinds) filters.set(`a/${name}`, view);
  classFilters.set("a/gw", allowing);
  graph.settle();

  function ofListener(written: readonly string[], targeting: readonly string[]) {
    const { requests, blocked } = checkListenerFilters(
      { name: "a", protocol: "HTTP", filters: { requests: refsTo(written) } },
      { kind: "Gateway", namespace: "a", gateway: "a/gw" },
      { permits: () => true },
      {
        filters,
        classFilters,
        listenerBackends: { get: () => ({ kind: "service", cluster, endpoints }) },
        attachedFilters: () => [[], targeting.map((name) => ({ key: `a/${name}`, isGuard: false, target: "a" }))],
      },
    );
    return blocked ? undefined : namesOf(requests);
  }

  return {
    rule: (names) => passedOn(routeOf(names, [], [])),
    "rule, with an extension of phase AUTHZ": (names) => {
      const routes = [withEarlyAuthentication(routeOf(names, [], []))];
      return passedOn(failClosedIfReordered({ ...host, rerouting: "early", routes }).routes[0] ?? unknown("route"));
    },
    backendRef: (names) => passedOn(routeOf([], names, [])),
    "Service, oldest first": (names) => passedOn(routeOf([], [], names)),
    "Service, in a class whose order is rbac, local_ratelimit": (names) => passedOn(routeOf([], [], names, reordering)),
    listener: (names) => ofListener(names, []),
    "Gateway, by the names of the HTTPFilters": (names) => ofListener([], names),
  };
}

/** The filters that a request passes on a route. CORS, and filters that run early, have entries at the chain's start. */
function passedOn({ action, filters = [] }: Route): readonly string[] | undefined {
  if (action.kind !== "forward") return undefined;
  const all = filtersInOrder({ ...action.backends[0]?.filters, rule: filters });
  const cors = all.filter((each) => traitsOf(each).isCors);
  return namesOf([...cors, ...all.filter(({ isEarly }) => isEarly), ...all]);
}

const namesOf = (filters: readonly RequestFilter[]): readonly string[] => [
  ...new Set(filters.flatMap(({ origin, filter }) => (filter === "keptHeaders" ? [] : (origin?.name ?? [])))),
];

const nameOf = (view: FilterView) => (view.kind === "valid" ? [view.filter] : []);

function unknown(name: string): never {
  throw new Error(`${name} is not known`);
}

const origin = { kind: "Service", namespace: "a", name: "app" };
const cluster = { name: "app", origin, protocol: "http1", endpoints: { kind: "eds" }, connectTimeoutMs: 1 } as const;
const endpoints = { portName: "", protocol: "TCP", targetPort: 80, preferredFamily: undefined } as const;
const host: VirtualHost = { proxy: "a/gw", routeTable: "a/gw:80", host: "*", routes: [] };
