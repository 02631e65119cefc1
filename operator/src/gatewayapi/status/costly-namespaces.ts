// Builds a Gateway's condition `CostlyNamespaces`: how much of its budget, a quota of Envoy configuration, each
// namespace uses. Percentages are rounded, so that few edits change the status.
import { compareText, type Graph, type Table } from "../../core/lib/index.ts";
import { formatMebibytes } from "../../core/kubernetes-facts/index.ts";
import type { NamespaceCost } from "../budgets/index.ts";
import { trueCondition } from "../conditions.ts";
import { formatList } from "../messages.ts";
import type { DesiredCondition } from "../views.ts";

const budgetPercentOf = ({ bytes, budget }: NamespaceCost): number => 10 * Math.floor((10 * bytes) / budget.bytes);

function describeBudgetUse(cost: NamespaceCost): string {
  const { size } = cost.excesses;
  const share = `${cost.namespace} ${budgetPercentOf(cost)} %`;
  if (size === 0) return share;
  const served = [...cost.excesses.values()].filter(({ standIns }) => standIns === undefined).length;
  return `${share} and ${size} route${size > 1 ? "s" : ""} past it${served > 0 ? ` (${served} still served)` : ""}`;
}

/** Keyed by Gateway key, for the Gateways at which a namespace uses a tenth of its budget, or has a route that does not fit. */
export const createCostlyNamespaces = (graph: Graph, costs: Table<NamespaceCost>): Table<DesiredCondition> =>
  graph.map("costlyNamespaces", {
    from: graph.index("costlyAccounts", costs, (cost) =>
      budgetPercentOf(cost) + cost.excesses.size > 0 ? [cost.gateway] : [],
    ),
    compute: (costKeys) => {
      const all = [...costKeys]
        .flatMap((key) => costs.get(key) ?? [])
        .toSorted(
          (left, right) =>
            right.excesses.size - left.excesses.size ||
            budgetPercentOf(right) - budgetPercentOf(left) ||
            compareText(left.namespace, right.namespace),
        );
      const [first] = all;
      if (first === undefined) return undefined;
      const reason = first.excesses.size > 0 ? "OverBudget" : "WithinBudget";
      const budget = `${first.budget.isEnforced ? "" : "unenforced "}budget of ${formatMebibytes(first.budget.bytes)}`;
      return trueCondition(
        "CostlyNamespaces",
        reason,
        `use of each namespace's ${budget}: ${formatList(all.map(describeBudgetUse))}`,
      );
    },
  });
