// HTTPFilters that target a Gateway, a ListenerSet or one listener. They run before the listener's own filters, and so
// before a route is selected.
//
// If a Gateway's guard were merged into routes, a route could replace it, since the most specific setting wins in
// Envoy. A `sectionName` that matches no listener makes no listener fail closed; otherwise removing one listener would
// take the others down.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { acknowledgedBy } from "@gatewright/crd-types/internal";
import type { RouteExtension } from "../../core/ir/index.ts";
import { compareText, type Graph, type Table } from "../../core/lib/index.ts";
import {
  connectionRoleOf,
  failsClosed,
  fallbackFilterOf,
  type FilterTargets,
  parentTargetsOf,
} from "../filters/index.ts";
import { type ParentKey, parentKey } from "../listener-parents.ts";
import type { ConnectionRole } from "../views.ts";

export type AttachedFilter = {
  /** The key of the HTTPFilter. */
  readonly key: string;
  /** Whether the filter is a guard: if it is unusable, requests must not be served without it. */
  readonly isGuard: boolean;
  /** The fallback that runs if the filter is unusable and is not a guard. */
  readonly standIn?: RouteExtension;
  readonly role?: ConnectionRole;
  /** Set if the filter names the listener itself. */
  readonly namesListener?: true;
  /** Set if the filter acknowledges the warning `plain-password`. */
  readonly allowsPlainPassword?: true;
  /** The target as a string. A rate limit counts all requests of one target together. */
  readonly target: string;
};

/**
 * The filters for a listener of a Gateway or ListenerSet, as lists that run in order. For a ListenerSet, the Gateway's
 * filters are a separate, first list: the set may have another owner, whose filters must not change the request before
 * the Gateway's see it.
 */
export type AttachedFilters = (
  gateway: string,
  parent: ParentKey,
  listener: string,
) => readonly (readonly AttachedFilter[])[];

const formatTarget = (parent: ParentKey, listener?: string): string =>
  listener === undefined ? parent : `${parent} listener ${listener}`;

export function createAttachedFilters(
  graph: Graph,
  filters: Table<HTTPFilter>,
  selected?: FilterTargets["selectingParent"],
): AttachedFilters {
  const naming = graph.index("filtersNamingParent", filters, (filter) =>
    parentTargetsOf(filter).map(({ parent, listener }) => formatTarget(parent, listener)),
  );
  const atTarget = graph.join<readonly AttachedFilter[]>("filtersAtParent", {
    keysOf: selected ? [naming, selected] : [naming],
    compute: (target) =>
      [...(naming.get(target) ?? []), ...(selected?.get(target) ?? []).map(({ filter }) => filter)]
        .toSorted(compareText)
        .map((key) => {
          const spec = filters.get(key)?.spec ?? {};
          return {
            key,
            target,
            isGuard: failsClosed(spec),
            ...fallbackFilterOf(key, spec),
            role: connectionRoleOf(spec),
            ...(acknowledgedBy(filters.get(key)).includes("plain-password") && { allowsPlainPassword: true as const }),
          };
        }),
  });

  return (gateway, parent, listener) => {
    const seen = new Set<string>();
    const named = new Set(atTarget.get(formatTarget(parent, listener))?.map(({ key }) => key));
    /** A filter that names several of the targets runs once. */
    const at = (...targets: readonly string[]) =>
      targets
        .flatMap((target) => atTarget.get(target) ?? [])
        .filter(({ key }) => !seen.has(key) && seen.add(key))
        .map((each): AttachedFilter => (named.has(each.key) ? { ...each, namesListener: true } : each));
    const whole = parentKey("Gateway", gateway);
    return [parent === whole ? [] : at(whole), at(parent, formatTarget(parent, listener))];
  };
}
