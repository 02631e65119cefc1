// Reports the rules whose filters do not run as they are written: docs/reference/filter-order.md
import { misordersAt, misordersOf, parseRouteKey, swapsOf } from "../../gatewayapi/index.ts";
import type { ConditionOptions } from "./conditions.ts";
import { orderHint } from "./reporter.ts";
import type { Translated } from "./translate.ts";

const classHint =
  "write the filters in the order in which they run; if your class has the fixed order, add it to the files";

export function tellFilterOrder(translated: Translated, { reporter, mayBeAsWritten }: ConditionOptions): void {
  const { attachments, rules, classFilters, ir } = translated;
  for (const routeKey of attachments.keys()) {
    const { kind, key } = parseRouteKey(routeKey);
    const view = rules.get(routeKey);
    if (view === undefined) continue;
    const parents = attachments.get(routeKey)?.parents ?? [];
    for (const settings of new Set(parents.map(({ gateway }) => classFilters.get(gateway)))) {
      for (const problem of misordersOf(view, settings)) reporter.tellProblem(kind, key, problem);
      const refusals = mayBeAsWritten && settings ? misordersOf(view, { ...settings, isAsWritten: true }) : [];
      for (const { field = "spec", message } of refusals) {
        const told = `a new installation, whose class has ordering: AsWritten, answers 500 for this rule: ${message}`;
        reporter.tell({ kind, key, field, message: told, severity: "warning", rule: "filter-order", hint: classHint });
      }
      // The hint of a swap recommends AsWritten, which does not help a rule that it refuses.
      const ruleOf = ({ field = "" }: { readonly field?: string | undefined }) => field.split("]")[0];
      for (const swap of swapsOf(view, settings).filter((each) => !refusals.map(ruleOf).includes(ruleOf(each))))
        reporter.tell({ kind, key, ...swap, severity: "warning", rule: "filter-order", hint: orderHint });
    }
  }
  for (const host of [...ir.virtualHosts.keys()].flatMap((key) => ir.virtualHosts.get(key) ?? []))
    for (const { origin, problem } of misordersAt(host))
      reporter.tellProblem(origin.kind, `${origin.namespace}/${origin.name}`, problem);
}
