// Warns of rules and listeners whose filters are written in another order than they run. A GatewayClass either sorts
// filters into a fixed order, or, with `ordering: AsWritten`, runs them as written and rejects an invalid order. If the
// files lack the class (`mayBeAsWritten`), either may apply. See docs/reference/filter-laws.md
import { defaultsAnnotation, latestDefaults } from "@gatewright/crd-types/internal";
import type { Change } from "../../core/store/index.ts";
import { filterOrderErrorsOf, parseRouteKey, reorderingWarningsOf } from "../../gatewayapi/index.ts";
import type { ConditionOptions } from "./conditions.ts";
import { type FindingReporter, orderHint } from "./reporter.ts";
import type { Translated } from "./translate.ts";

const newInstallationPhrase = "a new installation, whose class has ordering: AsWritten,";
const classHint =
  "write the filters in the order in which they run; if your class has the fixed order, add it to the files";

export function reportRuleFilterOrder(translated: Translated, { reporter, mayBeAsWritten }: ConditionOptions): void {
  const { attachments, rules, classFilters } = translated;
  for (const routeKey of attachments.keys()) {
    const { kind, key } = parseRouteKey(routeKey);
    const view = rules.get(routeKey);
    if (view === undefined) continue;
    const parents = attachments.get(routeKey)?.parents ?? [];
    for (const settings of new Set(parents.map(({ gateway }) => classFilters.get(gateway)))) {
      const asWrittenErrors =
        mayBeAsWritten && settings ? filterOrderErrorsOf(view, { ...settings, isAsWritten: true }) : [];
      for (const { field = "spec", message } of asWrittenErrors) {
        const reported = `${newInstallationPhrase} answers 500 for this rule: ${message}`;
        reporter.report({
          kind,
          key,
          field,
          message: reported,
          severity: "warning",
          rule: "filter-order",
          hint: classHint,
        });
      }
      // The hint for reordered filters recommends `ordering: AsWritten`, which is no help for a rule that this ordering
      // rejects.
      const ruleOf = ({ field = "" }: { readonly field?: string | undefined }) => field.split("]")[0];
      for (const reordering of reorderingWarningsOf(view, settings).filter(
        (each) => !asWrittenErrors.map(ruleOf).includes(ruleOf(each)),
      ))
        reporter.report({ kind, key, ...reordering, severity: "warning", rule: "filter-order", hint: orderHint });
    }
  }
}

type ListenerOrderInput = {
  readonly changes: readonly Change[];
  readonly translated: Translated;
  readonly translate: (changes: readonly Change[]) => Translated;
  readonly reporter: FindingReporter;
};

/**
 * For files without a GatewayClass: reports the listeners that a new installation would reject, and the reordered
 * filters of the other listeners.
 */
export function reportListenerFilterOrder({ changes, translated, translate, reporter }: ListenerOrderInput): void {
  const hasSeveralFilters = changes.some(
    ({ kind, object }) =>
      (kind === "Gateway" || kind === "ListenerSet") &&
      object?.spec.listeners.some(({ filters }) => (filters?.requests?.length ?? 0) > 1),
  );
  const asWrittenErrors = hasSeveralFilters
    ? statusProblemsWithReason(translate(withLatestDefaults(changes)), "InvalidListenerFilterOrder")
    : [];
  for (const { kind, key, field, message } of asWrittenErrors) {
    const reported = `${newInstallationPhrase} does not accept this listener: ${message}`;
    reporter.report({
      kind,
      key,
      field,
      message: reported,
      severity: "warning",
      rule: "filter-order",
      hint: classHint,
    });
  }
  const listenerOf = ({ kind, key, field }: (typeof asWrittenErrors)[number]) =>
    `${kind} ${key} ${field.split("]")[0]}`;
  const refused = new Set(asWrittenErrors.map(listenerOf));
  for (const reordering of statusProblemsWithReason(translated, "filter-order"))
    if (!refused.has(listenerOf(reordering))) reporter.reportProblem(reordering.kind, reordering.key, reordering);
}

const statusProblemsWithReason = ({ statuses }: Translated, reason: string) =>
  [...statuses.keys()]
    .flatMap((name) => statuses.get(name) ?? [])
    .flatMap(({ kind, key, problems = [] }) =>
      problems.flatMap((problem) =>
        problem.reason === reason ? { ...problem, kind, key, field: problem.field ?? "spec" } : [],
      ),
    );

/** The objects with the defaults of a new installation for each class. Listeners do not depend on routes, so these are left out. */
const withLatestDefaults = (changes: readonly Change[]): readonly Change[] =>
  changes.flatMap((change): Change | [] => {
    if (change.kind.endsWith("Route")) return [];
    if (change.kind !== "GatewayClass" || change.object === undefined) return change;
    const metadata = { ...change.object.metadata, annotations: { [defaultsAnnotation]: latestDefaults } };
    return { ...change, object: { ...change.object, metadata } };
  });
