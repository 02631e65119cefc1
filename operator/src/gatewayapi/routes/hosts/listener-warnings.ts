// Reports how the filters of a listener affect the rules that attach to it, such as header changes that are undone.
// `guards/guarded-headers.ts` enforces these effects.
import {
  type ClientSettings,
  configurationTraits,
  type RequestFilter,
  routeBackendsOf,
} from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import { noAddressListsInMesh } from "../../filters/index.ts";
import type { ListenerGroup, ParentView, RulesView } from "../../views.ts";
import { addedHeadersOf, authFiltersIn } from "../added-headers.ts";
import { changesProtectedXfcc, xfccHeaderName } from "../guards/certificate-header.ts";
import { tenantFilters } from "../guards/guarded-headers.ts";
import type { FieldNote } from "../../problem.ts";
import { blockedHeaderCopyWarning, undoneChangeWarnings, withoutPrivateReads } from "../guards/service-privacy.ts";

/** For each listener, by name, the filters that can affect its rules. */
export type RuleAffectingFilters = Readonly<Record<string, readonly RequestFilter[]>>;

export function ruleAffectingFiltersOf({ gateway, listeners }: ListenerGroup): RuleAffectingFilters | undefined {
  const entries = listeners.flatMap(({ name, filters = [] }) => {
    const own = [...new Set([...authFiltersIn(filters), ...tenantFilters(filters, gateway)])];
    return own.length === 0 ? [] : [[name, own] as const];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/**
 * The `RuleAffectingFilters` of each Gateway and ListenerSet, by `parentKey`. Other edits of a listener do not change
 * this table, and so recompute no route.
 */
export const createRuleAffectingFilters = (graph: Graph, groups: Table<ListenerGroup>): Table<RuleAffectingFilters> =>
  graph.map("remarkableFilters", {
    from: groups,
    compute: ruleAffectingFiltersOf,
  });

/** The warnings for a route's status that apply only at this parent. */
export const warningsAtParent = (
  view: RulesView,
  parent: ParentView,
  affecting: RuleAffectingFilters | undefined,
  settings?: Table<ClientSettings>,
): readonly FieldNote[] => [
  ...listenerFilterWarnings(view, parent, affecting),
  ...xfccChangeWarnings(view, parent, settings),
  ...meshAddressListWarnings(view, parent),
];

const meshAddressListWarnings = ({ tcp }: RulesView, { gateway }: ParentView): readonly FieldNote[] =>
  tcp?.addressLists && configurationTraits(gateway).parentKind === "Service"
    ? [{ field: "spec.rules[0]", message: `all clients of this Service are refused, because ${noAddressListsInMesh}` }]
    : [];

/**
 * Warnings about rules that change the header with the client's certificate. The settings are read only for such rules,
 * so that other routes do not depend on them.
 */
const xfccChangeWarnings = ({ rules }: RulesView, { gateway }: ParentView, settings?: Table<ClientSettings>) =>
  rules.flatMap(({ routes: [first] }) =>
    first && changesProtectedXfcc(first.route) && settings?.get(gateway)?.certificateDetails
      ? {
          field: first.route.origin.field ?? "spec.rules",
          message: `changing ${xfccHeaderName} has no effect: the Gateway sets that header, and the rule forwards to another namespace`,
        }
      : [],
  );

function listenerFilterWarnings(
  { rules }: RulesView,
  { gateway, listeners }: ParentView,
  affecting: RuleAffectingFilters | undefined,
): readonly FieldNote[] {
  if (affecting === undefined) return [];
  const filters = Object.entries(affecting).flatMap(([name, own]) =>
    listeners.some(({ listener }) => listener === name) ? own : [],
  );
  const { named } = addedHeadersOf(authFiltersIn(filters));
  const listenerSetFilters = tenantFilters(filters, gateway);
  return rules.flatMap(({ routes: [first] }) => {
    if (first === undefined) return [];
    const { route } = first;
    const backends = routeBackendsOf(route);
    const messages = [
      ...backends.flatMap((backend) => undoneChangeWarnings(route, backend, named, route.origin.namespace)),
      ...listenerSetFilters
        .filter((each) => withoutPrivateReads(each, backends, each.origin?.namespace ?? "") !== each)
        .map(blockedHeaderCopyWarning),
    ];
    return [...new Set(messages)].map((message) => ({ field: route.origin.field ?? "spec.rules", message }));
  });
}
