import type { TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import type { FilterException } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { WantedModule } from "../../modules/index.ts";
import { keyOf, storedKinds } from "../../core/store/index.ts";
import { type BackendReader, calloutCluster, resolverFor } from "../backends/index.ts";
import { translateExceptions } from "../filters/index.ts";
import type { Inputs } from "../inputs.ts";
import type { Problem } from "../problem.ts";
import type { Grants } from "../refs/index.ts";
import { specProblem } from "./validate.ts";
import { privilegedField, prohibitions } from "./permission.ts";
import { isOfConnections } from "./of-services.ts";
import { isGuard } from "./phase.ts";
import type { Selection } from "./selection.ts";
import type { ExtensionPolicy, Site } from "./sites.ts";
import { createStatedOverrides } from "./stated-overrides.ts";
import { readParameters } from "./values.ts";
import { wantedModule } from "./wanted-module.ts";
import { unreadProblem } from "../unread.ts";

/** How a TrafficExtension is translated for one class, before any code is fetched. */
export type ExtensionPlan =
  /** The extension is not allowed. It is left out, unless it is a guard. */
  | { readonly kind: "forbidden"; readonly problem: Problem }
  /** The extension is invalid, and its fail strategy applies. */
  | { readonly kind: "invalid"; readonly problem: Problem }
  | {
      readonly kind: "valid";
      readonly callouts: readonly string[];
      /** Never empty. */
      readonly except?: readonly FilterException[];
      /** The parameters of a script, as JSON. */
      readonly config?: string;
      readonly wanted?: WantedModule;
    };

/** The plans, by the key of the TrafficExtension, then by class. */
export type ExtensionPlans = Table<ReadonlyMap<string, ExtensionPlan>>;

export type PlanSources = { readonly grants: Grants; readonly readBackend: BackendReader };

export function createPlans(
  graph: Graph,
  inputs: Inputs,
  sources: PlanSources & Pick<Selection, "sitesOf"> & { readonly sites: Table<Site> },
): ExtensionPlans {
  const overridesOf = createStatedOverrides(graph, inputs, sources.grants);

  function planOf(object: TrafficExtension, policy: ExtensionPolicy, proxies: readonly string[]): ExtensionPlan {
    const { spec, metadata } = object;
    const [forbidden] = prohibitions(object, policy);
    const subject = { kind: "GatewayClass", key: policy.className, trouble: "not-allowed" } as const;
    if (forbidden !== undefined) return { kind: "forbidden", problem: { ...forbidden, subject } };
    const problem =
      unreadProblem(object) ??
      specProblem(spec) ??
      (metadata.namespace === policy.rootNamespace ? undefined : privilegedField(spec)) ??
      calloutProblem(object, sources);
    if (problem !== undefined) return { kind: "invalid", problem };
    const parameters = readParameters(object, inputs.store, sources.grants);
    if (typeof parameters === "object") return { kind: "invalid", problem: parameters };
    const callouts = (spec.backendRefs ?? []).map((ref) =>
      calloutCluster({ namespace: metadata.namespace ?? "", ...ref }),
    );
    const except = isOfConnections(spec) ? [] : translateExceptions(spec, metadata.namespace);
    const valid = { kind: "valid", callouts, ...("length" in except && except.length > 0 && { except }) } as const;
    if (spec.lua !== undefined) return { ...valid, ...(parameters !== undefined && { config: parameters }) };
    const wanted = wantedModule(object, policy, inputs);
    const overrides = spec.dynamicModule ? overridesOf(keyOf(object)) : [];
    return "reason" in wanted
      ? { kind: "invalid", problem: wanted }
      : {
          ...valid,
          wanted: {
            ...wanted,
            proxies,
            isGuard: isGuard(spec),
            ...(spec.wasm && { callouts }),
            ...(overrides.length > 0 && { overrides }),
          },
        };
  }

  return graph.map("extensionPlans", {
    from: sources.sitesOf,
    compute: (siteKeys, key): ReadonlyMap<string, ExtensionPlan> | undefined => {
      const object = inputs.store.objects.TrafficExtension.get(key);
      if (object === undefined) return undefined;
      const sites = [...siteKeys].toSorted().flatMap((site) => sources.sites.get(site) ?? []);
      const plans = new Map<string, ExtensionPlan>();
      for (const [className, own] of Map.groupBy(sites, ({ policy }) => policy.className))
        if (own[0]) plans.set(className, planOf(object, own[0].policy, [...new Set(own.map(({ proxy }) => proxy))]));
      return plans;
    },
  });
}

function calloutProblem(
  { metadata, spec }: TrafficExtension,
  { grants, readBackend }: PlanSources,
): Problem | undefined {
  const from = {
    group: storedKinds.TrafficExtension.group,
    kind: "TrafficExtension",
    namespace: metadata.namespace ?? "",
  };
  const resolve = resolverFor(from, grants, readBackend);
  for (const [index, ref] of (spec.backendRefs ?? []).entries()) {
    const target = resolve(ref, "callout");
    if (target.kind !== "unresolved") continue;
    const { kind: _, ...problem } = target;
    return { ...problem, field: `spec.backendRefs[${index}]` };
  }
  return undefined;
}
