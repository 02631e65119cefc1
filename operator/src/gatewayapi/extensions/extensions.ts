// Translates TrafficExtensions (Lua, wasm or dynamic modules) and their EnvoyFilters, and adds them to listeners and
// virtual hosts. A site, or workload, is a Gateway or a Service of the mesh.
import {
  configurationTraits,
  keyOfOrigin,
  type Listener,
  type TrafficExtension,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import { backendOfCallout } from "../backends/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { createEnvoyFilters, type EnvoyFilterView } from "./envoy-filters.ts";
import { createHostExtender } from "./hosts.ts";
import { createExtensionPlans, type ExtensionPlan, type ExtensionPlans, type PlanSources } from "./plans.ts";
import { createRunningExtensions, type RunningExtension } from "./running.ts";
import { createWorkloadSelection, type WorkloadSelection } from "./selection.ts";
import type { ServiceUse } from "./service-uses.ts";
import { createWorkloads, type ExtensionWorkload, parseWorkloadAndPort, type WorkloadSources } from "./workloads.ts";

export type TranslatedExtensions = WorkloadSelection & {
  readonly sites: Table<ExtensionWorkload>;
  readonly plans: ExtensionPlans;
  /** The extensions of each workload. */
  readonly running: Table<readonly RunningExtension[]>;
  /** The Gateways that forward to each Service with extensions. */
  readonly uses: Table<readonly ServiceUse[]>;
  /** Keys of the workloads that a TrafficExtension or an EnvoyFilter selects; none for other kinds. */
  readonly selectedBy: (kind: string, key: string) => Iterable<string>;
  readonly envoyFilters: Table<EnvoyFilterView>;
  /** Tables whose keys are the clusters that extensions call, and the backends of those clusters. */
  readonly callouts: { readonly clusters: Table<unknown>; readonly backends: Table<unknown> };
  readonly extendListener: (key: string, listener: Listener | undefined) => Listener | undefined;
  readonly extendHost: (host: VirtualHost) => VirtualHost;
};

export function createExtensions(
  graph: Graph,
  inputs: TranslationInputs,
  sources: WorkloadSources & PlanSources,
): TranslatedExtensions {
  const { objects } = inputs.store;
  const { grants, readBackend } = sources;
  const sites = createWorkloads(graph, inputs, sources);
  const selection = createWorkloadSelection(graph, sites, objects.TrafficExtension);
  const plans = createExtensionPlans(graph, inputs, { grants, readBackend, sitesOf: selection.sitesOf, sites });
  const running = createRunningExtensions(graph, inputs, { bySite: selection.bySite, sites, plans });
  const envoyFilterSelection = createWorkloadSelection(graph, sites, objects.EnvoyFilter);
  const envoyFilters = createEnvoyFilters(graph, inputs, grants, envoyFilterSelection.sitesOf);
  return {
    ...selection,
    sites,
    plans,
    running,
    uses: sources.serviceUses,
    selectedBy: (kind, key) =>
      ({ TrafficExtension: selection, EnvoyFilter: envoyFilterSelection })[kind]?.sitesOf.get(key) ?? [],
    envoyFilters,
    callouts: {
      clusters: graph.index("calloutClusters", plans, calloutClustersOf),
      backends: graph.index("calloutBackends", plans, (each) =>
        calloutClustersOf(each).flatMap((name) => backendOfCallout(name) ?? []),
      ),
    },
    extendListener: (key, listener) => {
      if (listener === undefined || listener.udp !== undefined) return listener;
      const { site: workload, port } = parseWorkloadAndPort(key);
      const portExtensions = (running.get(workload) ?? []).filter(
        ({ ports, closesRules }) => ports.includes(port) && !closesRules,
      );
      if (portExtensions.length === 0) return listener;
      const extensions = portExtensions.flatMap((each) =>
        each.download === "first" ? codeWhileDownloading(each, key, listener, inputs) : [each.extension],
      );
      // While we wait for a download, the code that an edit has removed keeps running, and its signature is not checked
      // again. So where signatures are required, we do not wait for a slow download.
      const awaited = portExtensions.filter(
        (each) => each.download && !(each.needsSignature && isDownloadSlow(each, inputs)),
      );
      const awaits = awaited.every((each) => isDownloadSlow(each, inputs)) ? "long" : "briefly";
      return { ...listener, ...(extensions.length > 0 && { extensions }), ...(awaited.length > 0 && { awaits }) };
    },
    extendHost: createHostExtender(graph, {
      store: inputs.store,
      sites,
      running,
      envoyFilters,
      patching: envoyFilterSelection.bySite,
    }),
  };
}

const isDownloadSlow = ({ extension: { origin } }: RunningExtension, { slowModules }: TranslationInputs): boolean =>
  slowModules?.get(keyOfOrigin(origin)) === true;

/**
 * What a listener runs during an extension's first download. Usually it keeps what it already runs under that
 * extension's name, which mostly is nothing. For a new guard, and for any extension of a Gateway's new listener, we
 * wait briefly for the code, and then apply the fail strategy.
 */
function codeWhileDownloading(
  pending: RunningExtension,
  key: string,
  { proxy }: Listener,
  inputs: TranslationInputs,
): readonly TrafficExtension[] {
  const { extension: fallback, isGuard, needsSignature } = pending;
  const before = inputs.runningExtensions?.get(key)?.filter((each) => deepEqual(each.origin, fallback.origin));
  const kept = before ?? (configurationTraits(proxy).hasEarlierTraffic ? [] : undefined);
  if (kept === undefined || kept.some(({ code }) => code.kind === "pending"))
    return [isDownloadSlow(pending, inputs) ? fallback : { ...fallback, code: { kind: "pending" } }];
  // The module store no longer verifies a module that only this listener still runs, so the module's signature might
  // not satisfy the current policy.
  const isUnverified = needsSignature && kept.some(({ code }) => code.kind === "wasm" || code.kind === "native");
  return ((isGuard && kept.length === 0) || isUnverified) && isDownloadSlow(pending, inputs) ? [fallback] : kept;
}

const calloutClustersOf = (plans: ReadonlyMap<string, ExtensionPlan>): readonly string[] =>
  [...plans.values()].flatMap((plan) => (plan.kind === "valid" ? plan.callouts : []));
