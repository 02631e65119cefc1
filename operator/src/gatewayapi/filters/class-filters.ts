// Reads which HTTPFilters the MeshConfig of a GatewayClass allows, and says why one is not allowed.
import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import {
  databasesOf,
  defaultExtensionFilters,
  extensionFilterNames,
  filterSettingsIn,
  traitsOfName,
} from "../../filters/index.ts";
import { geoIpDatabasesOf, missingDatabaseReason } from "../databases.ts";
import { describeClass } from "../messages.ts";
import type { Problem } from "../problem.ts";
import type { ClassFilters, ClassView, FilterNeed, FilterView } from "../views.ts";

/** The allow-list for HTTPFilters with raw Envoy config. */
export function filtersAllowedBy(mesh: ClassView["mesh"]): readonly string[] {
  const { allowed = defaultExtensionFilters, alsoAllowed = [] } = mesh?.spec?.extensionFilters ?? {};
  return [...allowed, ...alsoAllowed];
}

/** Which filters a class allows, and in which order the targeting ones run. `root` is the operator's namespace. */
export function classFiltersOf(className: string, mesh: ClassView["mesh"], root?: string): ClassFilters {
  const { extensionFilters: { order } = {}, rootNamespace = root, trafficExtensions } = mesh?.spec ?? {};
  const luaNamespaces = [rootNamespace ?? [], trafficExtensions?.luaNamespaces ?? []].flat();
  const databases = geoIpDatabasesOf(mesh).map(([kind]) => kind);
  return {
    className,
    allowed: filtersAllowedBy(mesh),
    order: order ?? [],
    luaNamespaces,
    settings: filterSettingsIn(mesh?.spec).settings,
    ...(databases.length > 0 && { databases }),
  };
}

/** The filters that each Gateway's class allows, by the Gateway's key. */
export const createClassFilters = (
  graph: Graph,
  ownGateways: Table<Gateway>,
  classes: Table<ClassView>,
  root?: string,
): Table<ClassFilters> =>
  graph.map("classFilters", {
    from: ownGateways,
    compute: (gateway): ClassFilters => {
      const className = gateway.spec.gatewayClassName;
      return classFiltersOf(className, classes.get(className)?.mesh, root);
    },
  });

/** What an HTTPFilter requires from a class. Undefined if every class can serve it. */
export function classRequirementOf(key: string, view: FilterView): FilterNeed | undefined {
  if (view.kind !== "valid") return undefined;
  const { filter, config, typed } = view;
  const databases = databasesOf({ filter, config });
  if (databases.length === 0) return typed ? undefined : { filter, key };
  return { filter, key, databases, ...(typed && { isAlwaysAllowed: true }) };
}

export const notAllowedProblem = (key: string, message: string): Problem => ({
  reason: "NotAllowed",
  subject: { kind: "HTTPFilter", key, trouble: "not-allowed" },
  message,
});

/** Why a filter cannot be used for a Gateway; undefined: it can. */
export function classDenialProblem(need: FilterNeed, filters: ClassFilters | undefined): Problem | undefined {
  const { filter, key } = need;
  if (filters === undefined) return undefined;
  const denied = need.isAlwaysAllowed
    ? undefined
    : (traitsOfName(filter).runsCode ? describeDeniedLua : describeDeniedFilter)(need, filters);
  const why =
    denied === undefined
      ? missingDatabaseReason(need, filters)
      : `${describeClass(filters.className)} does not allow ${denied}`;
  if (why === undefined) return undefined;
  return notAllowedProblem(key, `HTTPFilter ${key} cannot be used: ${why}`);
}

function describeDeniedFilter({ filter }: FilterNeed, { allowed }: ClassFilters): string | undefined {
  if (allowed.includes(filter)) return undefined;
  const choice = extensionFilterNames.filter((name) => allowed.includes(name)).toSorted();
  return `${filter}; ${choice.length > 0 ? `allowed are ${choice.join(", ")}` : "it allows none"}`;
}

function describeDeniedLua({ key }: FilterNeed, { luaNamespaces = [] }: ClassFilters): string | undefined {
  const namespace = namespaceOf(key);
  return luaNamespaces.includes("*") || luaNamespaces.includes(namespace)
    ? undefined
    : `Lua in namespace ${namespace}; add it to spec.trafficExtensions.luaNamespaces of the MeshConfig`;
}
