// Closes the rules that lack a guard, at the Gateways that require one: docs/reference/require-guards.md
import type { Graph, Table } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import { listed } from "../messages.ts";
import { describeProblems, type Problem } from "../problem.ts";
import { parseRouteKey } from "../route-objects.ts";
import type { GatewaySide, GuardRequirement, ParentView, RankedRoute, RulesView, RuleView } from "../views.ts";
import {
  type AccessReader,
  type AccessSources,
  createAccessReader,
  createListenerGuards,
  publicLabel,
  type RuleAccess,
} from "./route-access.ts";
import { unavailableTo, withheld } from "./unavailable.ts";

/** A rule that is closed at the listeners with these route tables. */
export type Closure = Problem & { readonly rule: number; readonly routeTables: readonly string[] };

export type RequiredGuards = {
  /** Keyed by Gateway key. */
  readonly requirements: Table<GuardRequirement>;
  /** An entry changes when the guards of a listener do. Keyed by `parentKey`. */
  readonly listeners: Table<unknown>;
  /** Judges a route whether or not its Gateway requires guards. */
  readonly accessAt: AccessReader;
  /** The closed rules of a route at a parent. */
  readonly closuresAt: (routeKey: string, parent: ParentView) => readonly Closure[];
  /** The indexes of the rules of a route that are closed at a host. */
  readonly closedAt: (routeKey: string, routeTable: string, host: string) => readonly number[];
  /** Adds the closed rules to what the route's status says for a parent. */
  readonly withClosures: (routeKey: string, parent: ParentView, view: RulesView) => RulesView;
};

type GuardSources = Omit<AccessSources, "listenerGuards"> &
  Pick<GatewaySide, "attachments" | "listenerGroups"> & { readonly guardRequirements: Table<GuardRequirement> };

const reason = "GuardRequired";

export function createRequiredGuards(
  graph: Graph,
  store: Store,
  { guardRequirements: requirements, attachments, listenerGroups, ...sources }: GuardSources,
): RequiredGuards {
  const listenerGuards = createListenerGuards(graph, listenerGroups);
  const accessAt = createAccessReader(store, { ...sources, listenerGuards });
  // Without the setting, this reads nothing else, so that hosts and statuses depend on no more than they need.
  const enforcedAt: AccessReader = (route, parent) => (requirements.get(parent.gateway) ? accessAt(route, parent) : []);

  function closuresOf(route: string, { gateway }: ParentView, all: readonly RuleAccess[]): readonly Closure[] {
    const unguarded = all.filter((each) => each.kind === "unguarded");
    return [...Map.groupBy(unguarded, ({ rule }) => rule)].map(([rule, own]) => {
      const where = `listener${own.length > 1 ? "s" : ""} ${listed(own.map(({ listener }) => listener))}`;
      const remarks = listed([...new Set(own.flatMap((each) => each.remarks))], "; ", 3);
      const { className } = requirements.get(gateway) ?? {};
      const owner = className === undefined ? `Gateway ${gateway}` : `GatewayClass ${className}`;
      const message =
        `no guard refuses strangers at ${where}${remarks && ` (${remarks})`}, and ${owner} has requireGuards, ` +
        `so ${effectOn(route)}; add a guard, or give the route the label ${publicLabel}: "true"`;
      return { reason, field: `spec.rules[${rule}]`, message, rule, routeTables: own.map((each) => each.routeTable) };
    });
  }

  return {
    requirements,
    listeners: listenerGuards,
    accessAt,
    closuresAt: (route, parent) => closuresOf(route, parent, enforcedAt(route, parent)),
    closedAt: (route, table, host) =>
      (attachments.get(route)?.parents ?? []).flatMap((parent) => {
        if (requirements.get(parent.gateway) === undefined) return [];
        const listeners = parent.listeners.filter((each) => each.routeTable === table && each.hosts.includes(host));
        return accessAt(route, { ...parent, listeners }).flatMap(({ kind, rule }) =>
          kind === "unguarded" ? rule : [],
        );
      }),
    withClosures: (route, parent, view) => {
      const all = enforcedAt(route, parent);
      const closures = closuresOf(route, parent, all);
      const { accepted } = view;
      if (closures.length === 0 || accepted.kind === "problem") return view;
      const message = [describeProblems(closures), ...(accepted.kind === "ok" ? [] : [accepted.message])].join("; ");
      const kind = all.every((each) => each.kind === "unguarded") ? "problem" : "partial";
      return { ...view, accepted: { kind, reason, message } };
    },
  };
}

function effectOn(route: string): string {
  const { kind } = parseRouteKey(route);
  if (kind === "HTTPRoute" || kind === "GRPCRoute") return `its requests get ${unavailableTo(kind).status} there`;
  return kind === "UDPRoute" ? "its datagrams are dropped there" : "its connections are closed there";
}

/** The routes of a closed rule. It keeps its matches, so that no wider rule gets its requests. */
export const closedRoutes = ({ routes }: RuleView): readonly RankedRoute[] =>
  routes.flatMap(({ route, rank }) => (route.skips ? [] : { route: withheld(route), rank }));
