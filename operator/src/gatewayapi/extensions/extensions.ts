import { type Listener, nodesConfiguration, type TrafficExtension, type VirtualHost } from "../../core/ir/index.ts";
import { deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import { objectKey } from "../../core/store/index.ts";
import { backendOfCallout } from "../backends/index.ts";
import type { Inputs } from "../inputs.ts";
import { createEnvoyFilters, type EnvoyFilterView } from "./envoy-filters.ts";
import { createHostExtender } from "./hosts.ts";
import { createPlans, type ExtensionPlan, type ExtensionPlans, type PlanSources } from "./plans.ts";
import { createRunning } from "./running.ts";
import { createSelection, type Selection } from "./selection.ts";
import { createSites, type Site, siteOf, type SiteSources } from "./sites.ts";

export type Extensions = Selection & {
  readonly sites: Table<Site>;
  readonly plans: ExtensionPlans;
  /** Keys of the sites that a TrafficExtension or an EnvoyFilter selects; none for other kinds. */
  readonly selectedBy: (kind: string, key: string) => Iterable<string>;
  readonly envoyFilters: Table<EnvoyFilterView>;
  /** Their keys are the clusters that extensions call, and the backends of those. */
  readonly callouts: { readonly clusters: Table<unknown>; readonly backends: Table<unknown> };
  readonly extendListener: (key: string, listener: Listener | undefined) => Listener | undefined;
  readonly extendHost: (host: VirtualHost) => VirtualHost;
};

/** Translates TrafficExtensions, and the EnvoyFilters that override them for some routes. */
export function createExtensions(graph: Graph, inputs: Inputs, sources: SiteSources & PlanSources): Extensions {
  const { objects } = inputs.store;
  const sites = createSites(graph, inputs, sources);
  const selection = createSelection(graph, sites, objects.TrafficExtension);
  const plans = createPlans(graph, inputs, { ...sources, ...selection, sites });
  const running = createRunning(graph, inputs, { ...selection, sites, plans });
  const patching = createSelection(graph, sites, objects.EnvoyFilter);
  const envoyFilters = createEnvoyFilters(graph, inputs, sources.grants, patching.sitesOf);
  return {
    ...selection,
    sites,
    plans,
    selectedBy: (kind, key) => ({ TrafficExtension: selection, EnvoyFilter: patching })[kind]?.sitesOf.get(key) ?? [],
    envoyFilters,
    callouts: {
      clusters: graph.index("calloutClusters", plans, calloutsOf),
      backends: graph.index("calloutBackends", plans, (each) =>
        calloutsOf(each).flatMap((name) => backendOfCallout(name) ?? []),
      ),
    },
    extendListener: (key, listener) => {
      if (listener === undefined || listener.udp !== undefined) return listener;
      const { site, port } = siteOf(key);
      const extensions = (running.get(site) ?? [])
        .filter(({ ports }) => ports.includes(port))
        .flatMap(({ extension, isPending }) =>
          isPending ? standInFor(extension, key, listener, inputs) : [extension],
        );
      return extensions.length === 0 ? listener : { ...listener, extensions };
    },
    extendHost: createHostExtender(graph, { sites, running, envoyFilters, patching: patching.bySite }),
  };
}

/**
 * During an extension's first download a listener keeps what it runs under that name, which is usually nothing. A Gateway's new listener must
 * not open without a guard: it waits briefly, and then gets the fail strategy.
 */
function standInFor(
  fallback: TrafficExtension,
  key: string,
  { proxy }: Listener,
  { inEffect, slowModules }: Inputs,
): readonly TrafficExtension[] {
  const { origin } = fallback;
  const before = inEffect?.extensions?.get(key)?.filter((each) => deepEqual(each.origin, origin));
  if (before?.every(({ code }) => code.kind !== "pending")) return before;
  // The Service has had traffic before the mesh captured it.
  if (proxy === nodesConfiguration) return [];
  return [
    slowModules?.get(objectKey(origin.namespace, origin.name)) ? fallback : { ...fallback, code: { kind: "pending" } },
  ];
}

const calloutsOf = (plans: ReadonlyMap<string, ExtensionPlan>): readonly string[] =>
  [...plans.values()].flatMap((plan) => (plan.kind === "valid" ? plan.callouts : []));
