// What statuses say of the HTTPFilters that target routes.
import {
  type HTTPFilter,
  HTTPFilterReasonInvalidTarget,
  HTTPFilterReasonTargetNotFound,
} from "@gatewright/crd-types/config/v1";
import { configurationTraits } from "../../core/ir/index.ts";
import { type Graph, namespaceOf, objectKey } from "../../core/lib/index.ts";
import { keyOf } from "../../core/store/index.ts";
import { carriesConnections, connectionRoleOf, notInMesh, routeTargetsOf, unfitTargets } from "../filters/index.ts";
import type { Inputs } from "../inputs.ts";
import { listed } from "../messages.ts";
import { absent, type Problem } from "../problem.ts";
import { parseRouteKey } from "../route-objects.ts";
import { isServed } from "./backend-tls.ts";
import type { StatusSources } from "./sources.ts";

/** A Gateway, or a Service in the mesh, at which the target `field` of an HTTPFilter has a route. */
export type RoutePlace = {
  readonly filter: string;
  readonly field: string;
  readonly gateway: string;
  readonly service?: string;
  readonly isServed: boolean;
  /** Set for a route for connections in the mesh, where no guard can be enforced. */
  readonly isClosed?: true;
};

export type RouteReach = {
  readonly placesOf: (filter: string) => readonly RoutePlace[];
  /** The problems of the routes and rules in `targetRefs` that the filter does not reach. */
  readonly lostOf: (filter: HTTPFilter) => readonly Problem[];
  /**
   * The problems of the routes for connections on which the filter cannot be enforced. A warning means that it can be
   * enforced at some parents.
   */
  readonly unfitOf: (filter: HTTPFilter) => readonly Problem[];
};

export function createRouteReach(
  graph: Graph,
  { store, settings }: Inputs,
  { rules, attachments }: StatusSources,
): RouteReach {
  const targeted = graph.index("targetedRoutes", rules, ({ targetedBy }, route) => (targetedBy ? [route] : []));
  const ofRoute = graph.join<readonly RoutePlace[]>("placesOfTargetedRoutes", {
    keysOf: [targeted],
    compute: (route) =>
      (attachments.get(route)?.parents ?? [])
        .filter(({ listeners }) => listeners.length > 0)
        .flatMap((parent) => {
          const { gateway, parentRef } = parent;
          const service = objectKey(parentRef.namespace ?? namespaceOf(parseRouteKey(route).key), parentRef.name);
          const isInMesh = configurationTraits(gateway).parentKind === "Service";
          const isClosed = isInMesh && carriesConnections(parseRouteKey(route).kind);
          const place = {
            gateway,
            isServed: isServed(parent),
            ...(isInMesh && { service }),
            ...(isClosed && { isClosed }),
          };
          return (rules.get(route)?.targetedBy ?? []).map(({ filter, field }) => ({ filter, field, ...place }));
        }),
  });
  // Many routes share a place, so a new one seldom changes the status of a filter.
  const routesAt = graph.index("targetedRoutesAt", ofRoute, (all) => all.map(idOf));
  const places = graph.map("placesOfRouteFilters", {
    from: routesAt,
    compute: (routeKeys, id): RoutePlace | undefined => {
      const [route = ""] = routeKeys;
      return ofRoute.get(route)?.find((place) => idOf(place) === id);
    },
  });
  const ofFilter = graph.index("placesOfFilter", places, ({ filter }) => [filter]);

  function lost({ route, rule, field }: ReturnType<typeof routeTargetsOf>[number]): readonly Problem[] {
    const { kind, key } = parseRouteKey(route);
    const reason = HTTPFilterReasonTargetNotFound;
    const object = store.objects[kind].get(key);
    if (object === undefined) return [{ reason, field, ...absent(kind, key) }];
    if (!attachments.get(route)?.parents.length) {
      const message = `${kind} ${key} is not served by ${settings.controllerName}`;
      return [{ reason: HTTPFilterReasonInvalidTarget, field, message }];
    }
    const stated: readonly { readonly name?: string }[] = object.spec.rules ?? [];
    const names = stated.flatMap(({ name }) => name ?? []);
    if (rule === undefined || names.includes(rule)) return [];
    const choice = names.length === 0 ? "its rules have no names" : `it has ${listed(names)}`;
    return [{ reason, field: `${field}.sectionName`, message: `${kind} ${key} has no rule named ${rule}; ${choice}` }];
  }

  const placesOf = (filter: string) =>
    [...(ofFilter.get(filter) ?? [])].toSorted().flatMap((id) => places.get(id) ?? []);

  function unfitOf(filter: HTTPFilter): readonly Problem[] {
    if (connectionRoleOf(filter.spec) !== "list") {
      const missing = routeTargetsOf(filter).filter((target) => lost(target).length > 0);
      return unfitTargets(filter).filter(({ field }) => !missing.some((target) => target.field === field));
    }
    const { closed = [], guarded = [] } = Object.groupBy(placesOf(keyOf(filter)), ({ isClosed }) =>
      isClosed ? "closed" : "guarded",
    );
    return [...Map.groupBy(closed, ({ field }) => field)].map(([field, own]) => ({
      reason: HTTPFilterReasonInvalidTarget,
      field,
      ...(guarded.some((place) => place.field === field) && { isWarning: true as const }),
      message: `${notInMesh}, so the route refuses all clients of Service ${listed(own.flatMap(({ service }) => service ?? []))}; use mtls.callers of a ServicePolicy`,
    }));
  }

  return {
    placesOf,
    unfitOf,
    lostOf: (filter) => routeTargetsOf(filter).flatMap(lost),
  };
}

const idOf = (place: RoutePlace): string => Object.values(place).join(" ");
