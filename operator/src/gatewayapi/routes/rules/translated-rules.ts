// Builds the table with each route's translated rules, by calling the translator for HTTP or for L4 routes. A route in
// `quarantine`, which holds the objects that Envoy has NACKed, gets rules that fail closed.
import type { Graph, Table } from "../../../core/lib/index.ts";
import type { BackendTransport, BackendView } from "../../backends/index.ts";
import type { ServiceFilters } from "../../filters/index.ts";
import type { TranslationInputs } from "../../inputs.ts";
import { type Grants, objectRejectionOf } from "../../refs/index.ts";
import type { RouteObject, RouteObjects } from "../../route-objects.ts";
import type { FilterView, RulesView, TargetingFilter } from "../../views.ts";
import { failClosedL4Route, translateL4Route, withL4Guards } from "./connections.ts";
import { createReferences } from "../references.ts";
import { failClosedNackedRoute, isHttpOrGrpc, translateRules } from "./rules.ts";

export type RuleSources = {
  /** Keys of the routes that refer to a Gateway of ours. */
  readonly own: Table<unknown>;
  readonly routeObjects: RouteObjects;
  /** What a route may refer to. */
  readonly grantsOf: (route: RouteObject) => Grants;
  /** The HTTPFilters that target a route, given its `routeKey`. */
  readonly filtersAt?: (route: string) => readonly TargetingFilter[];
  readonly backends: Table<BackendView>;
  readonly filters: Table<FilterView>;
  readonly serviceFilters: Table<ServiceFilters>;
};

/** Keyed by `routeKey`. The rules do not depend on a route's parents. */
export const createTranslatedRules = (
  graph: Graph,
  { quarantine }: TranslationInputs,
  { own: ourRoutes, routeObjects, grantsOf, filtersAt, ...tables }: RuleSources,
): Table<RulesView> =>
  graph.join<RulesView>("rules", {
    sharesParts: true,
    keysOf: [ourRoutes],
    compute: (key) => {
      const route = routeObjects.get(key);
      if (route === undefined) return undefined;
      const { kind, object } = route;
      const rejection = objectRejectionOf(quarantine, kind, object);
      const grants = grantsOf(route);
      const referencesOf = (transport?: BackendTransport) =>
        createReferences(object.metadata.namespace ?? "", { ...tables, grants }, kind, transport);
      const references = referencesOf();
      if (isHttpOrGrpc(route))
        return rejection === undefined
          ? translateRules(route, references, filtersAt?.(key))
          : failClosedNackedRoute(route, rejection, references, filtersAt?.(key));
      const reencrypting = kind === "TLSRoute" ? referencesOf("reencrypt") : undefined;
      const view =
        rejection === undefined
          ? translateL4Route(route, references, reencrypting)
          : failClosedL4Route(route, rejection);
      return withL4Guards(view, route, filtersAt?.(key) ?? [], tables.filters);
    },
  });
