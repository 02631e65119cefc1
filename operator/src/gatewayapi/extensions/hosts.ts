// Adds to virtual hosts what TrafficExtensions need: per-route overrides, buffers, and filters that tag the requests
// for which an extension runs. A site, or workload, is a Gateway or a Service of the mesh.
import {
  type Cause,
  extensionName,
  filterListsOfBackend,
  filtersOfRoute,
  type HttpStage,
  keyOfOrigin,
  mapBackends,
  type ModuleOverride,
  parseExtensionName,
  pathChangeOf,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  type TrafficExtension,
  type VirtualHost,
  type WeightedBackend,
  withBackendFilterLists,
} from "../../core/ir/index.ts";
import { compareText, type Graph, type Table } from "../../core/lib/index.ts";
import { objectKey, type Store } from "../../core/store/index.ts";
import { extensionGate, extensionMark } from "../../filters/index.ts";
import { backendOfCluster } from "../backends/index.ts";
import { isSameOverride } from "../refs/index.ts";
import { causeAtRule, failClosedAction, failClosedRoute, withHostExceptions } from "../routes/index.ts";
import { withEarlyAuthentication } from "./authentication.ts";
import type { EnvoyFilterView, RoutePatch } from "./envoy-filters.ts";
import { matchesContext, matchesHost, matchesRoute } from "./patch.ts";
import type { RunningExtension } from "./running.ts";
import { selectedServices, type SelectedWorkload, selectsWorkload } from "./selection.ts";
import { type ExtensionWorkload, parseWorkloadAndPort } from "./workloads.ts";

type HostExtenderSources = {
  readonly store: Store;
  readonly sites: Table<ExtensionWorkload>;
  readonly running: Table<readonly RunningExtension[]>;
  readonly envoyFilters: Table<EnvoyFilterView>;
  /** Keys of EnvoyFilters by workload. */
  readonly patching: Table<readonly string[]>;
};

type HttpExtension = Pick<RunningExtension, "ports" | "except" | "bufferBytes" | "builds" | "withheld"> & {
  readonly origin: TrafficExtension["origin"];
  readonly name: string;
  readonly stage: HttpStage;
  /** Set if a Gateway runs the extension for Services, whose keys are in `services`. */
  readonly ofService: TrafficExtension["ofService"];
  readonly services: readonly string[];
  /** Whether it is a guard whose script reads the path. */
  readonly readsPath: boolean;
};

/** A patch at one workload. With `services`, it is for the extensions that a Gateway runs for these Services. */
type WorkloadPatch = RoutePatch & { readonly services?: readonly string[] };

const keyOfService = ({ namespace, name }: SelectedWorkload): string => objectKey(namespace, name);

/** Makes the rules that forward to a Service with one of these extensions fail closed. */
function failClosedForForbidden(forbidden: readonly string[], host: VirtualHost): VirtualHost {
  if (forbidden.length === 0) return host;
  const routes = host.routes.map((route) => {
    const lacking = routeBackendsOf(route).flatMap(({ serviceExtensions = [] }) =>
      serviceExtensions.filter((key) => forbidden.includes(key)),
    );
    const causes = lacking.map((key) => causeAtRule(route, forbiddenGuardCause(key)));
    return causes.length === 0 ? route : failClosedRoute(route, causes);
  });
  return { ...host, routes };
}

const forbiddenGuardCause = (key: string): Cause => ({
  reason: "NotAllowed",
  subject: { kind: "TrafficExtension", key, trouble: "not-allowed" },
  message: `the Gateway's class does not allow TrafficExtension ${key}, which guards the Service`,
});

function unusableOverrideCause({ origin, extension }: ModuleOverride, isInvalid: boolean): Cause {
  const [kind, key] = [origin.kind, keyOfOrigin(origin)];
  const override = `the override of TrafficExtension ${parseExtensionName(extension)} in ${kind} ${key}`;
  return isInvalid
    ? { reason: "InvalidFilter", subject: { kind, key, trouble: "invalid" }, message: `${override} is invalid` }
    : { reason: "Pending", message: `${override} has not passed its trial` };
}

export function createHostExtender(
  graph: Graph,
  { store, sites, running, envoyFilters, patching }: HostExtenderSources,
): (host: VirtualHost) => VirtualHost {
  function patchesAt(site: ExtensionWorkload, keys: readonly string[]): readonly WorkloadPatch[] {
    const filters = keys.flatMap((key) => {
      const [object, view] = [store.objects.EnvoyFilter.get(key), envoyFilters.get(key)];
      return object && view ? { object, ...view } : [];
    });
    return filters
      .toSorted((left, right) => left.priority - right.priority || compareText(left.createdAt, right.createdAt))
      .flatMap(({ object, patches }) => {
        const services = selectedServices(object, site).map(keyOfService);
        return patches.flatMap((patch) => [
          ...(selectsWorkload(object, site) && matchesContext(patch.match, site.kind) ? [patch] : []),
          ...(services.length > 0 && matchesContext(patch.match, "Service") ? [{ ...patch, services }] : []),
        ]);
      });
  }

  // This is a table of its own, so that an edit of a script recomputes no host.
  const extensionsByWorkload = graph.map("extensionsOfHosts", {
    from: running,
    compute: (atSite, key) => {
      const site = sites.get(key);
      const { closing = [], loaded = [] } = Object.groupBy(atSite, (each) => (each.closesRules ? "closing" : "loaded"));
      const extensions = loaded.flatMap(
        ({
          extension: { origin, stage, ofService, code },
          isGuard,
          ports,
          except,
          bufferBytes,
          builds,
          withheld,
        }): readonly HttpExtension[] => {
          const services = (site?.services ?? [])
            .filter((service) => service.extensions.some((each) => each.key === ofService?.key))
            .map(keyOfService);
          const name = extensionName(origin);
          const readsPath = isGuard && code.kind === "lua" && code.source.includes(":path");
          return stage === "network"
            ? []
            : [{ origin, name, stage, ofService, services, readsPath, ports, except, bufferBytes, builds, withheld }];
        },
      );
      const forbidden = closing.flatMap(({ extension }) => extension.ofService?.key ?? []);
      return { extensions, forbidden, patches: site ? patchesAt(site, patching.get(key) ?? []) : [] };
    },
  });

  return (original) => {
    const { site, port } = parseWorkloadAndPort(original.routeTable);
    const all = extensionsByWorkload.get(site);
    const checked = failClosedForForbidden(all?.forbidden ?? [], original);
    const extensions = all?.extensions.filter(({ ports }) => ports.includes(port)) ?? [];
    if (all === undefined || extensions.length === 0) return checked;
    const host = withSelectionFilters(checked, extensions);
    const patches = all.patches.filter(({ match, services }) => services ?? matchesHost(match, host.host, port));
    const routes = host.routes.map((route) => {
      const routeExtensions = extensions.filter((each) => !each.ofService || backendsFor(each, route).length > 0);
      const bufferBytes = Math.max(route.bufferBytes ?? 0, ...routeExtensions.map((each) => each.bufferBytes));
      const hasExceptions = [...(host.filters ?? []), ...filtersOfRoute(route)].some(({ except }) => except);
      const extensionNamespaces = [...new Set(routeExtensions.map(({ origin }) => origin.namespace))];
      const extended = {
        ...route,
        ...(bufferBytes > 0 && { bufferBytes }),
        ...(hasExceptions && { extensionNamespaces }),
      };
      return withOverrides(extended, routeExtensions, patches);
    });
    const overridden = new Set(routes.flatMap(({ overrides = [] }) => overrides.map(({ extension }) => extension)));
    const modules = extensions.flatMap(({ name, builds }) =>
      overridden.has(name) && builds.length > 0 ? [{ extension: name, builds }] : [],
    );
    const pathReaders = routes.some(pathChangeOf) ? extensions.filter(({ readsPath }) => readsPath) : [];
    return {
      ...host,
      ...(pathReaders.length > 0 && { pathScripts: pathReaders.map(({ origin }) => origin) }),
      rerouting: extensions.some(({ stage }) => stage !== "last") ? "early" : "late",
      ...(extensions.some(({ stage }) => stage !== "last" && stage !== "authz") && { hasFirstExtension: true }),
      routes: extensions.some(({ stage }) => stage === "authz")
        ? routes.map((route) => withEarlyAuthentication(route, host.filters))
        : routes,
      ...(modules.length > 0 && { modules }),
    };
  };
}

const runsForBackend = ({ ofService }: HttpExtension, { serviceExtensions }: WeightedBackend): boolean =>
  ofService !== undefined && serviceExtensions?.includes(ofService.key) === true;

/** The backends of a route for which a Gateway runs this extension of a Service. */
const backendsFor = (extension: HttpExtension, route: Route): readonly WeightedBackend[] =>
  routeBackendsOf(route).filter((backend) => runsForBackend(extension, backend));

/**
 * Adds a listener filter for each extension that has `except`, and a backend filter for each extension of a Service.
 * They tell the extension's stage for which requests to run it.
 */
function withSelectionFilters(host: VirtualHost, extensions: readonly HttpExtension[]): VirtualHost {
  // A host keeps the gate even if no exception applies on it, so that a request cannot be rerouted there after it has
  // skipped the extension.
  const gates = extensions.flatMap(({ origin, stage, ofService, except }): readonly RequestFilter[] => {
    const config = { isGuard: stage !== "last", isFirst: stage === "authn" };
    return except && !ofService ? [{ filter: extensionGate.name, config, origin, except }] : [];
  });
  const marked = {
    ...host,
    ...(gates.length > 0 && { filters: [...gates, ...(host.filters ?? [])] }),
    routes: host.routes.map((route) => withServiceTagFilters(route, extensions)),
  };
  return extensions.some(({ except }) => except)
    ? withHostExceptions(marked, ({ origin }) => origin?.kind === "TrafficExtension")
    : marked;
}

/** Makes each backend tag its requests for the extensions of its Service. */
function withServiceTagFilters(route: Route, extensions: readonly HttpExtension[]): Route {
  if (extensions.every((each) => !each.ofService || backendsFor(each, route).length === 0)) return route;
  return mapBackends(route, (backend) => {
    const tagFilters = extensions
      .filter((each) => runsForBackend(each, backend))
      .map(({ origin, ofService: config, except }) => ({
        filter: extensionMark.name,
        config,
        origin,
        ...(except && { except }),
      }));
    return withBackendFilterLists(backend, {
      serviceChanges: [...filterListsOfBackend(backend.filters).serviceChanges, ...tagFilters],
    });
  });
}

/**
 * Whether a patch applies to an extension on this route. A route has one override for all of its backends, so a patch
 * for Services must select each Service for which the route runs the extension.
 */
function patchAppliesTo(route: Route, extension: HttpExtension, { match, services }: WorkloadPatch): boolean {
  if (!matchesRoute(match, route)) return false;
  if (services === undefined) return true;
  const backends = backendsFor(extension, route).map(({ cluster }) => backendOfCluster(cluster));
  return (
    backends.length > 0 &&
    backends.every(
      // The cluster of a rule with sessions can have several Services, and does not show which one gets a request.
      (backend) =>
        (backend ? [backend.key] : extension.services).every((key) => services.includes(key)) &&
        matchesHost(match, "*", backend?.port ?? 0),
    )
  );
}

/** Gives a route its overrides. An EnvoyFilter belongs to the proxy's owner, so it wins over the rule's HTTPFilter. */
function withOverrides(route: Route, extensions: readonly HttpExtension[], patches: readonly WorkloadPatch[]): Route {
  const chosen = extensions.flatMap((extension) => {
    const { name, builds, withheld } = extension;
    const candidates = [
      ...(route.overrides ?? []).map((override) => ({ override, isBlocking: false })),
      ...patches.filter((patch) => patch.override.extension === name && patchAppliesTo(route, extension, patch)),
    ];
    const last = candidates.findLast(({ override }) => override.extension === name);
    if (last === undefined) return [];
    const isWithheld = withheld.some((each) => isSameOverride(each, last.override));
    return [{ ...last, isWithheld, builds: isWithheld ? [] : builds }];
  });
  if (chosen.length === 0) return route;
  const causes = chosen.flatMap(({ override, isBlocking, isWithheld }) =>
    isBlocking || isWithheld ? causeAtRule(route, unusableOverrideCause(override, isBlocking)) : [],
  );
  // The status is 500 for a GRPCRoute too.
  const closed: Route = { ...route, action: failClosedAction("HTTPRoute", causes, route.action) };
  if (chosen.some(({ isBlocking }) => isBlocking)) return closed;
  // A rule returns 500 while its override waits for its test load. Envoys get that rule only if the test load takes
  // longer than the operator holds back their configuration.
  return {
    ...(causes.length > 0 ? closed : route),
    overrides: chosen.map(({ override, builds }) => ({ ...override, builds })),
  };
}
