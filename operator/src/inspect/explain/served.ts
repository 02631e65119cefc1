import {
  compareSpecificity,
  type GatewayListener,
  listenerServingHost,
  listenersOfGateway,
} from "../../gatewayapi/index.ts";
import {
  configurationTraits,
  type FilterChain,
  filtersOfRule,
  type Listener,
  type Route,
  type RouteMatch,
  type ValueMatch,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { skipFlagPrefix } from "../../filters/index.ts";
import { compareText } from "../../core/lib/index.ts";
import { clusterTitle } from "./backends.ts";
import {
  type ExplainContext,
  isSameRef,
  isVisible,
  type ObjectFieldRef,
  originToRef,
  parseRef,
  resourcesSentTo,
  stepSourceOf,
} from "./context.ts";
import { capturedTableOf } from "./entry-point.ts";
import type { ServedRoute } from "./explanation.ts";
import { findWinningL4Route, routeLabel } from "./losing-routes.ts";
import { routeKeyOf } from "./problems.ts";
import { readListener, readRouteTable, readVirtualHost, terminalFilterOf } from "./replay/index.ts";

export type ServedRow = { readonly served: ServedRoute; readonly isShadowed: boolean };

type ServedItem = {
  readonly ref: ObjectFieldRef;
  readonly host: string;
  readonly route: string;
  readonly text: string;
  readonly isShadowed: boolean;
};

/** Lists, for `explain`, the routes that a Gateway, ListenerSet or route serves, in the order that Envoy tries them. */
export function listServedRoutes(context: ExplainContext, subject: ObjectFieldRef): readonly ServedRow[] {
  const group = context.listenerGroups.get(`${subject.kind} ${subject.key}`);
  const attached = context.attachments.get(routeKeyOf(subject))?.parents.flatMap(({ listeners }) => listeners) ?? [];
  const belongsToSubject = (ref: ObjectFieldRef) => group !== undefined || isSameRef(ref, subject);
  const hasHost = ({ routeTable, host }: VirtualHost) =>
    group !== undefined || attached.some((each) => each.routeTable === routeTable && each.hosts.includes(host));
  return [...context.ir.listeners.keys()]
    .flatMap((key) => context.ir.listeners.get(key) ?? [])
    .filter(({ quic }) => quic === undefined)
    .filter(
      ({ proxy, port }) =>
        proxy === group?.proxy || attached.some((each) => each.proxy === proxy && each.port === port),
    )
    .toSorted((left, right) => compareText(left.proxy, right.proxy) || left.port - right.port)
    .flatMap((listener) => {
      const { proxy, port, udp } = listener;
      const gatewayListeners = listenersOfGateway(context.listenerGroups, proxy).filter(
        (each) => each.port === port && (each.protocol === "UDP") === (udp !== undefined),
      );
      const gateway = configurationTraits(proxy).parentKind === "Gateway" &&
        isVisible(context, { kind: "Gateway", key: proxy }) && { gateway: proxy };
      const chains = udp
        ? [{ name: "", serverNames: [] }]
        : listener.filterChains.toSorted((left, right) =>
            compareSpecificity(left.serverNames[0] ?? "*", right.serverNames[0] ?? "*"),
          );
      const sent = readListener(resourcesSentTo(context, proxy), listener.name);
      return chains.flatMap((chain: FilterChain) => {
        const sentChain = sent?.filterChains.find(({ name }) => name === chain.name);
        const handler = sentChain && terminalFilterOf(sentChain);
        if (handler === undefined && udp === undefined) return [];
        const items =
          handler?.kind === "http"
            ? servedHttpRoutes(
                context,
                listener,
                chain,
                readRouteTable(resourcesSentTo(context, proxy), handler.manager),
                hasHost,
              )
            : servedL4Routes(context, listener, chain, gatewayListeners);
        return items.flatMap(({ ref, isShadowed, ...item }): readonly ServedRow[] => {
          if (!belongsToSubject(ref) || !isVisible(context, ref)) return [];
          const parent = listenerServingHost(gatewayListeners, item.host)?.parent;
          if (subject.kind === "ListenerSet" && parent !== `ListenerSet ${subject.key}`) return [];
          const name = parent === undefined || isVisible(context, parseRef(parent)) ? chain.name : "";
          return [{ isShadowed, served: { ...gateway, port, chain: name, ...item, ...stepSourceOf(context, ref) } }];
        });
      });
    });
}

function servedHttpRoutes(
  context: ExplainContext,
  { proxy }: Listener,
  chain: FilterChain,
  table: ReturnType<typeof readRouteTable>,
  hasHost: (host: VirtualHost) => boolean,
): readonly ServedItem[] {
  const wildcardOrEmpty = (host: string) => (host.startsWith("*") ? host : "");
  return [...(context.ir.virtualHostsOf.get(chain.http?.routeTable ?? "") ?? [])]
    .flatMap((key) => context.ir.virtualHosts.get(key) ?? [])
    .filter(hasHost)
    .toSorted(
      (left, right) =>
        compareSpecificity(wildcardOrEmpty(left.host), wildcardOrEmpty(right.host)) ||
        compareText(left.host, right.host),
    )
    .flatMap(({ host, routes, filters = [] }) => {
      const byName = Map.groupBy(
        routes.filter(({ origin }) => origin.kind !== "Gateway"),
        ({ name }) => name,
      );
      const sent =
        readVirtualHost(resourcesSentTo(context, proxy), table, host)?.routes.filter(
          ({ match }) => !match?.filterState.length,
        ) ?? [];
      const firstByMatch = new Map<string, Route>();
      return [...new Set(sent.map(({ name }) => name))]
        .flatMap((name) => byName.get(name) ?? [])
        .map((route) => {
          const match = describeMatch(route.match);
          const shadowingRoute =
            firstByMatch.get(match) ??
            firstByMatch.get("prefix /") ??
            firstByMatch.get("regex .*") ??
            firstByMatch.get("regex /.*");
          if (shadowingRoute === undefined) firstByMatch.set(match, route);
          const winner =
            shadowingRoute &&
            (isVisible(context, originToRef(shadowingRoute.origin))
              ? routeLabel(shadowingRoute.name)
              : "a route of another namespace");
          const text = `${match}: ${winner ? `never reached, because ${winner} precedes it` : describeAction(context, route, filters.length > 0)}`;
          return {
            ref: originToRef(route.origin),
            host,
            route: route.name,
            text,
            isShadowed: shadowingRoute !== undefined,
          };
        });
    });
}

function servedL4Routes(
  context: ExplainContext,
  sent: Listener,
  { name: chain, serverNames: [host = "*"], tcp }: FilterChain,
  gatewayListeners: readonly GatewayListener[],
): readonly ServedItem[] {
  const listener = listenerServingHost(gatewayListeners, host);
  const ref = findWinningL4Route(context, {
    entry: undefined,
    host,
    listener,
    routeTable: listener?.routeTable ?? capturedTableOf(sent, chain),
  })?.ref;
  const clusters = tcp?.backends.map(({ cluster }) => cluster) ?? [sent.udp?.cluster ?? ""];
  const text = `${listener?.protocol ?? "TCP"}: ${clusters.map((name) => clusterTitle(context, name)).join(", ") || "closed"}`;
  return ref === undefined ? [] : [{ ref, host, route: ref.key, text, isShadowed: false }];
}

function describeMatch({ path, method, headers, queryParams, marks = [] }: RouteMatch): string {
  const values = (what: string, matches: readonly ValueMatch[]) =>
    matches.map(({ name, kind, value }) => `${what} ${name}${kind === "exact" ? "=" : "~"}${value}`).toSorted();
  const exceptions = marks.map((mark) => `an exception of HTTPFilter ${mark.slice(skipFlagPrefix.length)}`).toSorted();
  return [
    method,
    `${path.kind} ${path.value}`,
    ...values("header", headers),
    ...values("query", queryParams),
    ...exceptions,
  ]
    .filter(Boolean)
    .join(", ");
}

function describeAction(context: ExplainContext, route: Route, hasHostFilters: boolean): string {
  const { action } = route;
  const filterCaveat = hasHostFilters || filtersOfRule(route).length > 0 ? ", unless a filter answers first" : "";
  if (action.kind !== "forward")
    return `${action.kind === "redirect" ? "redirects with" : "answers"} ${action.status}${filterCaveat}`;
  const { backends, failing } = action;
  const shares = [
    ...backends.map(({ cluster, weight }) => ({ to: clusterTitle(context, cluster), weight })),
    ...(failing ? [{ to: String(failing.status ?? 500), weight: failing.weight }] : []),
  ];
  return shares.map(({ to, weight }) => (shares.length === 1 ? to : `${to} (weight ${weight})`)).join(", ");
}
