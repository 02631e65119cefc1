// Reports how the filters of a listener affect the rules that attach to it, such as header changes that are undone.
// `guards/guarded-headers.ts` enforces these effects.
import { backendsOf, type ClientSettings, configurationTraits, type RequestFilter } from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import { notInMesh } from "../../filters/index.ts";
import type { ListenerGroup, ParentView, RulesView } from "../../views.ts";
import { additionsOf, loginsIn } from "../additions.ts";
import { certificateHeader, changesCertificateHeader } from "../guards/certificate-header.ts";
import { tenantFilters } from "../guards/guarded-headers.ts";
import type { Remark } from "../../problem.ts";
import { blinded, futileChanges, lostResponseHeaders } from "../guards/service-privacy.ts";

/** For each listener, by name, the filters that can affect its rules. */
export type RemarkableFilters = Readonly<Record<string, readonly RequestFilter[]>>;

export function remarkableFiltersOf({ gateway, listeners }: ListenerGroup): RemarkableFilters | undefined {
  const entries = listeners.flatMap(({ name, filters = [] }) => {
    const own = [...new Set([...loginsIn(filters), ...tenantFilters(filters, gateway)])];
    return own.length === 0 ? [] : [[name, own] as const];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/**
 * The `RemarkableFilters` of each Gateway and ListenerSet, by `parentKey`. Other edits of a listener do not change this
 * table, and so recompute no route.
 */
export const createRemarkableFilters = (graph: Graph, groups: Table<ListenerGroup>): Table<RemarkableFilters> =>
  graph.map("remarkableFilters", {
    from: groups,
    compute: remarkableFiltersOf,
  });

/** The remarks for a route's status that apply only at this parent. */
export const remarksAt = (
  view: RulesView,
  parent: ParentView,
  remarkable: RemarkableFilters | undefined,
  settings?: Table<ClientSettings>,
): readonly Remark[] => [
  ...remarksByFilters(view, parent, remarkable),
  ...remarksBySettings(view, parent, settings),
  ...remarksInMesh(view, parent),
];

const remarksInMesh = ({ tcp }: RulesView, { gateway }: ParentView): readonly Remark[] =>
  tcp?.addressLists && configurationTraits(gateway).parentKind === "Service"
    ? [{ field: "spec.rules[0]", message: `all clients of this Service are refused, because ${notInMesh}` }]
    : [];

/**
 * Remarks on rules that change the header with the client's certificate. The settings are read only for such rules, so
 * that other routes do not depend on them.
 */
const remarksBySettings = ({ rules }: RulesView, { gateway }: ParentView, settings?: Table<ClientSettings>) =>
  rules.flatMap(({ routes: [first] }) =>
    first && changesCertificateHeader(first.route) && settings?.get(gateway)?.certificateDetails
      ? {
          field: first.route.origin.field ?? "spec.rules",
          message: `changing ${certificateHeader} has no effect: the Gateway sets that header, and the rule forwards to another namespace`,
        }
      : [],
  );

function remarksByFilters(
  { rules }: RulesView,
  { gateway, listeners }: ParentView,
  remarkable: RemarkableFilters | undefined,
): readonly Remark[] {
  if (remarkable === undefined) return [];
  const filters = Object.entries(remarkable).flatMap(([name, own]) =>
    listeners.some(({ listener }) => listener === name) ? own : [],
  );
  const { named } = additionsOf(loginsIn(filters));
  const ofSet = tenantFilters(filters, gateway);
  return rules.flatMap(({ routes: [first] }) => {
    if (first === undefined) return [];
    const { route } = first;
    const backends = backendsOf(route);
    const messages = [
      ...backends.flatMap((backend) => futileChanges(route, backend, named, route.origin.namespace)),
      ...ofSet
        .filter((each) => blinded(each, backends, each.origin?.namespace ?? "") !== each)
        .map(lostResponseHeaders),
    ];
    return [...new Set(messages)].map((message) => ({ field: route.origin.field ?? "spec.rules", message }));
  });
}
