// Lists the backends and filters that a request reaches according to `explain`, as data for programs.
import { backendOfCluster, isSameDestination, ruleLabelOf } from "../../gatewayapi/index.ts";
import { fieldOf, listOf, textOf } from "../../core/lib/index.ts";
import { objectKey } from "../../core/kubernetes-facts/index.ts";
import { getStoredObject } from "../overview/index.ts";
import { namespaceOf, type ObjectFieldRef, parseRef, type TranslationTables } from "./context.ts";
import type { RequestExplanation } from "./explanation.ts";
import { isSkipped } from "./filter-sources.ts";
import { routeKeyOf } from "./problems.ts";

/** A backend, with the share of the requests that it gets. `port` is absent if the reference names none. */
export type BackendShare = {
  readonly kind: string;
  readonly key: string;
  readonly port?: number;
  readonly share: number;
};

/** The backends that get a request. Shares that get a local reply are left out. */
export function backendShares({ rules }: TranslationTables, { backends }: RequestExplanation): readonly BackendShare[] {
  return backends.flatMap(({ object, cluster = "", share, status }) => {
    if (object === undefined || status !== undefined) return [];
    // A rule with session persistence, or of a UDPRoute, has one cluster for all its backends.
    const mergedCluster = rules
      .get(routeKeyOf(parseRef(object)))
      ?.weighted?.find((each) => isSameDestination(each.cluster.name, cluster));
    const parts = mergedCluster?.shares ?? [{ cluster, weight: 1 }];
    const total = parts.reduce((sum, { weight }) => sum + weight, mergedCluster?.failingWeight ?? 0);
    return parts.map((part) => {
      const { kind, key, port = 0 } = { ...parseRef(object), ...backendOfCluster(part.cluster) };
      return { kind, key, ...(port > 0 && { port }), share: (share * part.weight) / total };
    });
  });
}

/** The HTTPFilters and TrafficExtensions that act on a request, in their order. */
export function appliedFilters(
  { store }: TranslationTables,
  explanation: RequestExplanation,
): readonly ObjectFieldRef[] {
  const { object = "", route = "", steps, response } = explanation;
  const filtersWithSteps = steps.filter((step) => !isSkipped(step)).map((step) => parseRef(step.object ?? ""));
  // Some filters have no step, because they become settings of the route. They come last.
  const owner = parseRef(object);
  const rules = listOf(fieldOf(fieldOf(getStoredObject(store, owner), "spec"), "rules"));
  const names = rules.map((each) => ({ name: textOf(fieldOf(each, "name")) || undefined }));
  const rule = rules.find((_, index) => ruleLabelOf(names, index) === route.split("/")[2]);
  const ruleFilters = listOf(response ? [] : fieldOf(rule, "filters"))
    .map((filter) => textOf(fieldOf(fieldOf(filter, "extensionRef"), "name")))
    .flatMap((name) => (name === "" ? [] : { kind: "HTTPFilter", key: objectKey(namespaceOf(owner.key), name) }))
    // A filter with exceptions has a step wherever it acts.
    .filter(({ key }) => store.objects.HTTPFilter.get(key)?.spec.except === undefined);
  const all = [...filtersWithSteps, ...ruleFilters].filter(
    ({ kind }) => kind === "HTTPFilter" || kind === "TrafficExtension",
  );
  return [...new Map(all.map((ref) => [`${ref.kind} ${ref.key}`, ref])).values()];
}
