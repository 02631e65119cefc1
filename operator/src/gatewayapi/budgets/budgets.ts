// Enforces each namespace's budget, a quota for the Envoy memory that its routes take: docs/reference/budgets.md. A
// route that is over the budget is replaced by cheap stub routes, which refuse its requests.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import { formatMebibytes, namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { type Graph, memoize, sumOf, type Table } from "../../core/lib/index.ts";
import { budgetBytesOf, defaultBudgetBytes } from "../namespace-budget.ts";
import { withRuleProblems } from "../conditions.ts";
import { describeProblem, type Problem, warningOf } from "../problem.ts";
import { parseRouteKey } from "../route-objects.ts";
import { failClosedRoute, failClosedStatus, mergeStubRoutes, stubRoutesOf } from "../routes/index.ts";
import type { GatewaySide, RankedRoute, RulesView } from "../views.ts";
import { type BudgetClaim, type ClaimSources, createBudgetClaims, virtualHostKeysAt } from "./claims.ts";
import {
  allocateBudget,
  type BudgetAllocation,
  type BudgetedRoute,
  type BudgetExcess,
  type ConfigBudget,
  maxRouteBytes,
} from "./ledger.ts";
import { routeCostInHost } from "./weight.ts";

/** What the routes of a namespace cost each Envoy of a Gateway. */
export type NamespaceCost = BudgetAllocation & {
  readonly gateway: string;
  readonly namespace: string;
  readonly budget: ConfigBudget;
};

/** Why a route does not fit into the budget. `isPartial` is set if it is still served for its own hostnames. */
export type BudgetProblem = Problem & { readonly isPartial?: boolean };

export type Budgets = {
  readonly costs: Table<NamespaceCost>;
  /** The stub routes that replace a rejected route, in its own host or as a copy in a narrower one. */
  readonly standInsAt: (routeKey: string, gateway: string, isCopy: boolean) => readonly RankedRoute[] | undefined;
  readonly problemAt: (routeKey: string, gateway: string) => BudgetProblem | undefined;
};

type BudgetSources = ClaimSources &
  Pick<GatewaySide, "classes" | "classFilters"> & { readonly mesh: Table<{ readonly config: MeshConfig }> };

const unenforcedBudget: ConfigBudget = { bytes: defaultBudgetBytes("configuration"), isEnforced: false };

const stubRouteBuilders = {
  each: memoize((view: RulesView) => stubRoutesOf(view, [])),
  merged: memoize((view: RulesView) => mergeStubRoutes(stubRoutesOf(view, []))),
};

export function createBudgets(graph: Graph, sources: BudgetSources): Budgets {
  const costs = createCosts(graph, sources);
  // Hosts and statuses read this table, so that a change of one route's cost does not recompute those of the others.
  const excesses = graph.map("budgetExcesses", {
    from: graph.index("routesOverBudget", costs, (cost) => cost.excesses.keys()),
    compute: (budgetKeys, route) =>
      new Map([...budgetKeys].flatMap((key) => costs.get(key) ?? []).map((at) => [at.gateway, at.excesses.get(route)])),
  });
  return {
    costs,
    standInsAt: (route, gateway, isCopy) => {
      const excess = excesses.get(route)?.get(gateway);
      if (excess?.standIns === undefined || (excess.part === "copies" && !isCopy)) return undefined;
      const view = sources.rules.get(route);
      const { isPartial: _, ...cause } = overBudgetProblem(route, excess);
      return (
        view &&
        stubRouteBuilders[excess.standIns](view).map((each) => ({
          ...each,
          route: failClosedRoute(each.route, [cause]),
        }))
      );
    },
    problemAt: (route, gateway) => {
      const excess = excesses.get(route)?.get(gateway);
      return excess && overBudgetProblem(route, excess);
    },
  };
}

/**
 * The routes of a namespace are added up in this many buckets, so that an edit of one route among 10,000 reads only
 * about 300 values.
 */
const bucketCount = 37;

function bucketOf(route: string): number {
  let hash = 0;
  for (let index = 0; index < route.length; index++) hash = (hash * 31 + route.charCodeAt(index)) % bucketCount;
  return hash;
}

/** Keyed by `gateway|namespace`. */
function createCosts(graph: Graph, sources: BudgetSources): Table<NamespaceCost> {
  const budgets = graph.map("budgets", {
    from: sources.classFilters,
    compute: ({ className }, key): ConfigBudget => {
      const config = sources.mesh.get(key)?.config ?? sources.classes.get(className)?.mesh;
      const bytes = budgetBytesOf(config?.spec, "configuration");
      return bytes === undefined ? unenforcedBudget : { bytes, isEnforced: true };
    },
  });
  const claims = createBudgetClaims(graph, sources);
  const claimsAt = (route: string, gateway: string | undefined): readonly BudgetClaim[] =>
    claims.get(route)?.filter((claim) => claim.gateway === gateway) ?? [];
  const groups = graph.index("budgetGroups", claims, (all, route) =>
    all.map(({ gateway }) => `${gateway}|${namespaceOf(parseRouteKey(route).key)}|${bucketOf(route)}`),
  );
  const sums = graph.map("budgetSums", {
    from: groups,
    compute: (routes, group) => {
      const [gateway] = group.split("|");
      const all = [...routes].flatMap((route) => claimsAt(route, gateway));
      return {
        bytes: sumOf(
          all,
          ({ weight, addedBytes, hosts, copies }) => (routeCostInHost(weight) + addedBytes) * (hosts + copies),
        ),
        unsharedBytes: sumOf(
          all,
          ({ weight, addedBytes, hosts, copies }) => (weight.bytes + addedBytes) * (hosts + copies),
        ),
      };
    },
  });

  function entriesOf(key: string, gateway: string): readonly BudgetedRoute[] {
    const view = sources.rules.get(key);
    const hostKeys = virtualHostKeysAt(gateway, sources.attachments.get(key));
    return view ? claimsAt(key, gateway).map((claim) => ({ ...claim, key, view, hostKeys })) : [];
  }

  return graph.map("namespaceCosts", {
    from: graph.index("budgetAccounts", sums, (_, group) => [group.slice(0, group.lastIndexOf("|"))]),
    compute: (bucketKeys, budgetKey): NamespaceCost => {
      const [gateway = "", namespace = ""] = budgetKey.split("|");
      const about = { gateway, namespace, budget: budgets.get(gateway) ?? unenforcedBudget };
      const parts = [...bucketKeys].flatMap((group) => sums.get(group) ?? []);
      // Only a namespace that may exceed its budget needs its routes sorted.
      if (sumOf(parts, ({ unsharedBytes }) => unsharedBytes) <= about.budget.bytes)
        return { ...about, bytes: sumOf(parts, ({ bytes }) => bytes), excesses: new Map() };
      const entries = [...bucketKeys].flatMap((group) =>
        [...(groups.get(group) ?? [])].flatMap((key) => entriesOf(key, gateway)),
      );
      return { ...about, ...allocateBudget(entries, about.budget) };
    },
  });
}

function overBudgetProblem(
  route: string,
  { part, bytes, hosts, budget, standIns: stubMode }: BudgetExcess,
): BudgetProblem {
  const { kind, key } = parseRouteKey(route);
  const isPartial = part === "copies";
  const where = `${hosts} ${isPartial ? "narrower " : ""}host${hosts === 1 ? "" : "s"}`;
  const cost = `${isPartial ? "the copies of " : ""}these rules cost Envoy about ${formatMebibytes(bytes)} in ${where}`;
  const limit =
    stubMode && !budget.isEnforced
      ? `the ${formatMebibytes(maxRouteBytes)} that one route may cost`
      : `what is left of the budget of ${formatMebibytes(budget.bytes)} that namespace ${namespaceOf(key)} has here`;
  const requests = stubMode === "merged" ? "all requests below the prefix that their paths share" : "their requests";
  const isHttp = kind === "HTTPRoute" || kind === "GRPCRoute";
  const refusal = isHttp
    ? `so ${requests} get ${failClosedStatus(kind)}${isPartial ? " there" : ""}`
    : "so the route takes no connections";
  const effect = stubMode ? refusal : "but the class does not enforce it";
  const smaller = isHttp
    ? "use fewer matches and hostnames, or smaller filters and expressions"
    : "use fewer hostnames, or shorter address lists on the route and its listener";
  const remedy = isPartial ? "give the route exact hostnames" : smaller;
  const setting = `${budget.isEnforced ? "raise" : "set"} spec.namespaceBudget.configuration in the class's MeshConfig`;
  const message = `${cost}, which exceeds ${limit}, ${effect}; ${remedy}, or ${setting}`;
  const field = "spec.rules";
  return stubMode ? { reason: "OverBudget", field, message, isPartial } : warningOf("over-budget", message, field);
}

/** Adds a rejection, or only a warning, to a route's status for a parent. */
export function withBudgetProblem(view: RulesView, problem: BudgetProblem | undefined): RulesView {
  if (problem === undefined) return view;
  const { accepted, remarks = [] } = view;
  if (problem.isWarning)
    return { ...view, remarks: [{ field: "spec.rules", message: problem.message, rule: "over-budget" }, ...remarks] };
  const message = [describeProblem(problem), ...(accepted.kind === "ok" ? [] : [accepted.message])].join("; ");
  const kind = problem.isPartial && accepted.kind !== "problem" ? "partial" : "problem";
  return { ...withRuleProblems(view, [problem]), accepted: { kind, reason: problem.reason, message } };
}
