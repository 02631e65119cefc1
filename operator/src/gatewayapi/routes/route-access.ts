// Whether strangers reach the backends of a route's rules. The verdicts on single filters are those of `exposure`.
import {
  type AddressList,
  backendsOf,
  type ClientSettings,
  exceptedRouteKey,
  filtersOfRoute,
  type RequestFilter,
  type Route,
  sequenceOf,
  waysOf,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { objectKey, type Store } from "../../core/store/index.ts";
import {
  effectFor,
  effectOfAddressList,
  effectOfClientValidation,
  shortNameOf,
  traitsOf,
  trustsEveryone,
} from "../../filters/index.ts";
import { isHttp } from "../attach/index.ts";
import { type RouteObjects, standInUid } from "../route-objects.ts";
import type { ListenerGroup, ListenerView, ParentView, RulesView } from "../views.ts";

/** The label by which a route's author declares that strangers may reach its backends. */
export const publicLabel = "gatewright.dev/public";

/** A rule at one listener. */
export type RuleAccess = {
  readonly rule: number;
  readonly listener: string;
  readonly routeTable: string;
} & (
  | /** `declared`: no guard, but the route is labelled as public, or solves a challenge. `no-backend`: the rule forwards nothing. */
  { readonly kind: "guarded" | "declared" | "no-backend" }
  /** The rule's only guards except its whole route. */
  | { readonly kind: "excepted" }
  /** `remarks` say why the filters on its way do not count. */
  | { readonly kind: "unguarded"; readonly remarks: readonly string[] }
);

/** Judges the rules of a route at each listener of a parent that serves it. */
export type AccessReader = (routeKey: string, parent: ParentView) => readonly RuleAccess[];

/** What a listener contributes to the guards of its routes. */
export type ListenerGuards = {
  readonly filters: readonly RequestFilter[];
  /** Whether it refuses the connections of strangers, by their certificates or addresses. */
  readonly guardsConnections: boolean;
};

/** The listeners that have filters or check connections, by `parentKey` and then by name. */
export const createListenerGuards = (
  graph: Graph,
  groups: Table<ListenerGroup>,
): Table<ReadonlyMap<string, ListenerGuards>> =>
  graph.join("listenerGuards", {
    keysOf: [graph.index("parentsWithGuards", groups, ({ listeners }, key) => (listeners.some(hasAny) ? [key] : []))],
    compute: (key) =>
      new Map(
        groups
          .get(key)
          ?.listeners.filter(hasAny)
          .map((each) => [each.name, { filters: each.filters ?? [], guardsConnections: guardsConnections(each) }]),
      ),
  });

const hasAny = (listener: ListenerView): boolean => listener.filters !== undefined || guardsConnections(listener);

const guardsConnections = ({ clients, passthrough, protocol, addressLists }: ListenerView): boolean =>
  (clients !== undefined && !passthrough && effectOfClientValidation(clients) === "guards") ||
  (!isHttp(protocol) && admitsFew(addressLists));

const admitsFew = (lists: readonly AddressList[] = []): boolean =>
  lists.some((list) => effectOfAddressList(list) === "guards");

export type AccessSources = {
  readonly routeObjects: RouteObjects;
  readonly rules: Table<RulesView>;
  readonly listenerGuards: Table<ReadonlyMap<string, ListenerGuards>>;
  readonly clientSettings: Table<ClientSettings>;
};

/**
 * What a filter does to the strangers among a route's requests. `excepts`: it would refuse them, but excepts the route.
 * A `remark` tells its author why it does not count as a guard.
 */
type Verdict = "refuses" | "excepts" | "ignores" | { readonly remark: string };

export function createAccessReader({ objects }: Store, sources: AccessSources): AccessReader {
  function judge(filter: RequestFilter, { match, origin }: Route, gateway: string): Verdict {
    const { kind, namespace = "", name = "" } = filter.origin ?? {};
    const key = objectKey(namespace, name);
    const object = kind === "HTTPFilter" ? objects.HTTPFilter.get(key) : undefined;
    if (object?.metadata.uid === standInUid) return "refuses";
    const effect = effectFor(filter, match, {
      isSecret: object?.spec.valuesFrom !== undefined,
      trustsEveryone: trustsEveryone(sources.clientSettings.get(gateway)),
    });
    if (effect === "guards" || effect === "refuses") {
      const isExcepted = filter.except?.some(
        ({ routes, ...others }) => routes?.includes(exceptedRouteKey(origin)) && Object.keys(others).length === 0,
      );
      return isExcepted ? "excepts" : "refuses";
    }
    if (effect === "changes") return "ignores";
    const title = kind === undefined ? shortNameOf(filter.filter) : `${kind} ${key}`;
    return { remark: `${title} ${effect === "unknown" ? "may let" : "lets"} strangers pass` };
  }

  function ofRule(routes: readonly Route[], listener: ListenerGuards | undefined, gateway: string) {
    if (listener?.guardsConnections) return { kind: "guarded" } as const;
    const passed = routes
      .flatMap((route) =>
        waysOf({ filters: listener?.filters ?? [] }, route).map((way) =>
          sequenceOf(way).map((filter) => judge(filter, route, gateway)),
        ),
      )
      .filter((verdicts) => !verdicts.includes("refuses"));
    if (passed.length === 0) return { kind: "guarded" } as const;
    const open = passed.filter((verdicts) => !verdicts.includes("excepts"));
    const remarks = [...new Set(open.flat().flatMap((each) => (typeof each === "string" ? [] : each.remark)))];
    return open.length === 0 ? ({ kind: "excepted" } as const) : ({ kind: "unguarded", remarks } as const);
  }

  return (routeKey, { parent, gateway, listeners }) => {
    const view = sources.rules.get(routeKey);
    if (view === undefined) return [];
    const labels = sources.routeObjects.get(routeKey)?.object.metadata.labels ?? {};
    const isPublic = labels[publicLabel] === "true";
    const guards = sources.listenerGuards.get(parent);
    return listeners.flatMap(({ listener, routeTable, hosts }): readonly RuleAccess[] => {
      if (hosts.length === 0) return [];
      const own = guards?.get(listener);
      if (view.tcp ?? view.udp) return [{ rule: 0, listener, routeTable, ...ofConnections(view, own, isPublic) }];
      return view.rules.map(({ routes }, rule): RuleAccess => {
        const place = { rule, listener, routeTable };
        const forwarding = routes.map(({ route }) => route).filter((route) => backendsOf(route).length > 0);
        if (forwarding.length === 0) return { ...place, kind: "no-backend" };
        const access = ofRule(forwarding, own, gateway);
        const isDeclared = isPublic || (labels[solverLabel] === "true" && forwarding.every(solvesChallenge));
        return { ...place, ...(isDeclared && access.kind !== "guarded" ? { kind: "declared" } : access) };
      });
    });
  };
}

function ofConnections({ tcp, reencrypted, udp }: RulesView, listener: ListenerGuards | undefined, isPublic: boolean) {
  const forwards = udp?.cluster !== undefined || [tcp, reencrypted].some((each) => each?.backends.length);
  if (!forwards) return { kind: "no-backend" } as const;
  if (listener?.guardsConnections === true || admitsFew((udp ?? tcp)?.addressLists))
    return { kind: "guarded" } as const;
  return isPublic ? ({ kind: "declared" } as const) : ({ kind: "unguarded", remarks: [] } as const);
}

/** cert-manager puts this label on the routes that it creates for HTTP-01 challenges. */
const solverLabel = "acme.cert-manager.io/http01-solver";

/** The solver's label opens only the path of challenges, so that it is no second way to declare a route public. */
function solvesChallenge(route: Route): boolean {
  const { match, action } = route;
  return (
    match.path.kind !== "regex" &&
    `${match.path.value}/`.startsWith("/.well-known/acme-challenge/") &&
    action.kind === "forward" &&
    action.rewrite?.path === undefined &&
    !filtersOfRoute(route).some((filter) => traitsOf(filter).rewritesPath)
  );
}
