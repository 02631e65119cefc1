// Decides which routes of a namespace fit into its budget, a quota of Envoy's memory, oldest first. The result depends
// only on the objects, and not on the order in which they arrived, so all replicas reject the same routes.
import { compareText, memoize, sumOf } from "../../core/lib/index.ts";
import { stubRoutesOf } from "../routes/index.ts";
import type { RulesView } from "../views.ts";
import type { BudgetClaim } from "./claims.ts";
import { routeCostInHost, weighRoutes } from "./weight.ts";

export type ConfigBudget = {
  readonly bytes: number;
  readonly isEnforced: boolean;
};

/** What a single route may cost where no budget is enforced. */
export const maxRouteBytes = 512 * 2 ** 20;

/**
 * Stub routes, which refuse the requests of rejected routes, may exceed the budget by this fraction. Further ones are
 * merged.
 */
const stubBudgetFraction = 1 / 4;

export type BudgetedRoute = BudgetClaim & {
  readonly key: string;
  readonly view: RulesView;
  readonly hostKeys: readonly string[];
};

/** A route that does not fit. */
export type BudgetExcess = {
  /** Whether the excess concerns the whole route, or only its copies in narrower hosts. */
  readonly part: "route" | "copies";
  readonly bytes: number;
  readonly hosts: number;
  readonly budget: ConfigBudget;
  /**
   * The stub routes that refuse its requests: one for `each` of its routes, or `merged` under their common prefix.
   * Undefined if it is still served.
   */
  readonly standIns?: "each" | "merged";
};

export type BudgetAllocation = {
  /** The cost of everything that is served. */
  readonly bytes: number;
  /** Keyed by `routeKey`. */
  readonly excesses: ReadonlyMap<string, BudgetExcess>;
};

const weighStubRoutes = memoize((view: RulesView) => weighRoutes(stubRoutesOf(view, [])));

const byAge = (left: BudgetedRoute, right: BudgetedRoute): number =>
  compareText(left.view.createdAt, right.view.createdAt) || compareText(left.key, right.key);

export function allocateBudget(entries: readonly BudgetedRoute[], budget: ConfigBudget): BudgetAllocation {
  const excesses = new Map<string, BudgetExcess>();
  const spent = { withinBudget: 0, served: 0, onStandIns: 0 };

  /** Returns whether this part of the route is served. */
  function admit({ key, view, ...claim }: BudgetedRoute, part: BudgetExcess["part"], baseBytes: number): boolean {
    const hosts = part === "route" ? claim.hosts : claim.copies;
    const bytes = baseBytes + hosts * claim.addedBytes;
    const excess = { part, bytes, hosts, budget };
    const fits = spent.withinBudget + bytes <= budget.bytes;
    if (fits || (!budget.isEnforced && bytes <= maxRouteBytes)) {
      spent.served += bytes;
      if (fits) spent.withinBudget += bytes;
      else if (!excesses.has(key)) excesses.set(key, excess);
      return true;
    }
    const stubBytes = weighStubRoutes(view).bytes * (claim.copies + (part === "route" ? claim.hosts : 0));
    const hasRoom = spent.onStandIns + stubBytes <= budget.bytes * stubBudgetFraction;
    if (hasRoom) spent.onStandIns += stubBytes;
    excesses.set(key, { ...excess, standIns: hasRoom ? "each" : "merged" });
    return false;
  }

  const sharedPrefixes = new Map<string, string | undefined>();
  const served: BudgetedRoute[] = [];
  for (const entry of entries.toSorted(byAge)) {
    const { hostKeys, weight } = entry;
    const bytes = sumOf(hostKeys, (host) => routeCostInHost(weight, sharedPrefixes.get(host)));
    if (!admit(entry, "route", bytes)) continue;
    served.push(entry);
    for (const host of hostKeys) sharedPrefixes.set(host, sharedPrefixes.get(host) ?? weight.start?.id);
  }
  // Copies come last, since other teams' hosts determine their number. So no team can push another's routes off their
  // own hosts.
  for (const entry of served) admit(entry, "copies", entry.copies * routeCostInHost(entry.weight));
  return { bytes: spent.served, excesses };
}
