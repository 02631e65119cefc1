// Finds, for an HTTPFilter's status, at which parents its target routes are served, and which targets it misses.
import {
  type HTTPFilter,
  HTTPFilterReasonInvalidTarget,
  HTTPFilterReasonTargetNotFound,
} from "@gatewright/crd-types/config/v1";
import { configurationTraits } from "../../core/ir/index.ts";
import type { Graph } from "../../core/lib/index.ts";
import { namespaceOf, objectKey } from "../../core/kubernetes-facts/index.ts";
import { storeKeyOf } from "../../core/store/index.ts";
import {
  connectionRoleOf,
  isL4RouteKind,
  noAddressListsInMesh,
  routeTargetsOf,
  unenforceableTargets,
} from "../filters/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { formatList } from "../messages.ts";
import { missingObject, type Problem } from "../problem.ts";
import { parseRouteKey } from "../route-objects.ts";
import { isServedAtParent } from "./backend-tls.ts";
import type { StatusSources } from "./sources.ts";

/** A Gateway, or a Service in the mesh, at which the target `field` of an HTTPFilter has a route. */
export type TargetedRouteParent = {
  readonly filter: string;
  readonly field: string;
  readonly gateway: string;
  readonly service?: string;
  readonly isServed: boolean;
  /** Set for a route for connections in the mesh, where no guard can be enforced. */
  readonly isClosed?: true;
};

export type RouteTargetResults = {
  readonly placesOf: (filter: string) => readonly TargetedRouteParent[];
  /** The problems of the routes and rules in `targetRefs` that the filter does not reach. */
  readonly lostOf: (filter: HTTPFilter) => readonly Problem[];
  /**
   * The problems of the routes for connections on which the filter cannot be enforced. A warning means that it can be
   * enforced at some parents.
   */
  readonly unfitOf: (filter: HTTPFilter) => readonly Problem[];
};

export function createRouteTargetResults(
  graph: Graph,
  { store, settings }: TranslationInputs,
  { rules, attachments }: StatusSources,
): RouteTargetResults {
  const targeted = graph.index("targetedRoutes", rules, ({ targetedBy }, route) => (targetedBy ? [route] : []));
  const ofRoute = graph.join<readonly TargetedRouteParent[]>("placesOfTargetedRoutes", {
    keysOf: [targeted],
    compute: (route) =>
      (attachments.get(route)?.parents ?? [])
        .filter(({ listeners }) => listeners.length > 0)
        .flatMap((parent) => {
          const { gateway, parentRef } = parent;
          const service = objectKey(parentRef.namespace ?? namespaceOf(parseRouteKey(route).key), parentRef.name);
          const isInMesh = configurationTraits(gateway).parentKind === "Service";
          const isClosed = isInMesh && isL4RouteKind(parseRouteKey(route).kind);
          const attachment = {
            gateway,
            isServed: isServedAtParent(parent),
            ...(isInMesh && { service }),
            ...(isClosed && { isClosed }),
          };
          return (rules.get(route)?.targetedBy ?? []).map(({ filter, field }) => ({ filter, field, ...attachment }));
        }),
  });
  // Many routes share an attachment point, so a new one seldom changes the status of a filter.
  const routesAt = graph.index("targetedRoutesAt", ofRoute, (all) => all.map(idOf));
  const routeParents = graph.map("placesOfRouteFilters", {
    from: routesAt,
    compute: (routeKeys, id): TargetedRouteParent | undefined => {
      const [route = ""] = routeKeys;
      return ofRoute.get(route)?.find((attachment) => idOf(attachment) === id);
    },
  });
  const ofFilter = graph.index("placesOfFilter", routeParents, ({ filter }) => [filter]);

  function targetProblems({ route, rule, field }: ReturnType<typeof routeTargetsOf>[number]): readonly Problem[] {
    const { kind, key } = parseRouteKey(route);
    const reason = HTTPFilterReasonTargetNotFound;
    const object = store.objects[kind].get(key);
    if (object === undefined) return [{ reason, field, ...missingObject(kind, key) }];
    if (!attachments.get(route)?.parents.length) {
      const message = `${kind} ${key} is not served by ${settings.controllerName}`;
      return [{ reason: HTTPFilterReasonInvalidTarget, field, message }];
    }
    const specRules: readonly { readonly name?: string }[] = object.spec.rules ?? [];
    const names = specRules.flatMap(({ name }) => name ?? []);
    if (rule === undefined || names.includes(rule)) return [];
    const choice = names.length === 0 ? "its rules have no names" : `it has ${formatList(names)}`;
    return [{ reason, field: `${field}.sectionName`, message: `${kind} ${key} has no rule named ${rule}; ${choice}` }];
  }

  const routeParentsOf = (filter: string) =>
    [...(ofFilter.get(filter) ?? [])].toSorted().flatMap((id) => routeParents.get(id) ?? []);

  function unenforceableProblemsOf(filter: HTTPFilter): readonly Problem[] {
    if (connectionRoleOf(filter.spec) !== "list") {
      const missing = routeTargetsOf(filter).filter((target) => targetProblems(target).length > 0);
      return unenforceableTargets(filter).filter(({ field }) => !missing.some((target) => target.field === field));
    }
    const { closed = [], guarded = [] } = Object.groupBy(routeParentsOf(storeKeyOf(filter)), ({ isClosed }) =>
      isClosed ? "closed" : "guarded",
    );
    return [...Map.groupBy(closed, ({ field }) => field)].map(([field, own]) => ({
      reason: HTTPFilterReasonInvalidTarget,
      field,
      ...(guarded.some((attachment) => attachment.field === field) && { isWarning: true as const }),
      message: `${noAddressListsInMesh}, so the route refuses all clients of Service ${formatList(own.flatMap(({ service }) => service ?? []))}; use mtls.callers of a ServicePolicy`,
    }));
  }

  return {
    placesOf: routeParentsOf,
    unfitOf: unenforceableProblemsOf,
    lostOf: (filter) => routeTargetsOf(filter).flatMap(targetProblems),
  };
}

const idOf = (attachment: TargetedRouteParent): string => Object.values(attachment).join(" ");
