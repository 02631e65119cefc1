// The condition by which an object names the HTTPFilters that target it: https://gateway-api.sigs.k8s.io/geps/gep-713/
//
// A Service gets none, which the GEP only recommends. RBAC cannot limit write access to the conditions, and whoever may
// write `services/status` can give any Service a load balancer's address, and so attract that address's traffic
// (CVE-2020-8554). An event would expire after an hour. So `explain` names a Service's filters, which are all in its
// own namespace.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { configurationTraits } from "../../core/ir/index.ts";
import { compareText, type Graph, type Table } from "../../core/lib/index.ts";
import { trueCondition } from "../conditions.ts";
import { type FilterTargets, parentTargetsOf } from "../filters/index.ts";
import type { ProxyState } from "../inputs.ts";
import type { ParentKey } from "../listener-parents.ts";
import { cutMessage, formatList } from "../messages.ts";
import type { DesiredCondition, RulesView } from "../views.ts";

const affectedConditionType = "gatewright.dev/HTTPFilterAffected";

const conditionOf = (sentences: readonly string[]): readonly DesiredCondition[] =>
  sentences.length === 0
    ? []
    : [trueCondition(affectedConditionType, "Targeted", formatList([...new Set(sentences)], "; "))];

export function affectedConditions({ targetedBy = [] }: Pick<RulesView, "targetedBy">): readonly DesiredCondition[] {
  // Guards come first, since only the first few are named.
  const sentences = targetedBy
    .toSorted((left, right) => Number(right.isGuard) - Number(left.isGuard))
    .map(
      ({ filter, rule, isGuard }) =>
        `HTTPFilter ${filter} ${isGuard ? "guards" : "targets"} ${rule === undefined ? "all rules" : `the rule ${rule}`}`,
    );
  return conditionOf(sentences);
}

/**
 * Returns a function that lets a route's condition say when Envoys of its Gateway are behind. It names no Envoy, since
 * each change of an Envoy would then rewrite the statuses of all such routes.
 */
export function createEnvoyLagAnnotator(graph: Graph, states: Table<ProxyState>) {
  const lagging = graph.map("laggingGateways", {
    from: states,
    compute: ({ behind }, key) => (behind && configurationTraits(key).parentKind === "Gateway" ? true : undefined),
  });
  return (gateway: string, conditions: readonly DesiredCondition[]): readonly DesiredCondition[] =>
    conditions.map((each) => {
      if (each.type !== affectedConditionType || !lagging.get(gateway)) return each;
      const note = `some Envoys of Gateway ${gateway} may lack these filters, as its condition EnvoysBehind says`;
      return { ...each, message: cutMessage(`${each.message}; ${note}`) };
    });
}

/** Returns a function that gives the condition of a Gateway or ListenerSet, or of one of its listeners. */
export function createParentAffectedLookup(
  graph: Graph,
  filters: Table<HTTPFilter>,
  selecting: FilterTargets["selectingParent"] | undefined,
): (parent: ParentKey, listener?: string) => readonly DesiredCondition[] {
  const keyOfTarget = (parent: string, listener = "") => `${parent}|${listener}`;
  const filtersByTarget = graph.index("filtersAffectingParent", filters, (filter) =>
    parentTargetsOf(filter).map(({ parent, listener }) => keyOfTarget(parent, listener)),
  );
  return (parent, listener) => {
    const selected = listener === undefined ? (selecting?.get(parent) ?? []).map(({ filter }) => filter) : [];
    const all = [...(filtersByTarget.get(keyOfTarget(parent, listener)) ?? []), ...selected].toSorted(compareText);
    return conditionOf(all.map((filter) => `HTTPFilter ${filter} targets it`));
  };
}
