// Finds valid guards that protect nothing, because no served route uses them or no Envoy runs them. The guard's status
// says so, but `check` does not, since the routes and Envoys may be created later.
//
// Such a guard stays `Accepted`: a tool that waits for that condition before it creates the routes would wait for ever.
// A condition is False only if requests can reach the backend unchecked.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { Gateway, HTTPRouteFilter, ListenerSet } from "@gatewright/crd-types/gateway/v1";
import type { Graph } from "../../core/lib/index.ts";
import { objectKey, storeKeyOf } from "../../core/store/index.ts";
import { whyNoEnvoyRuns } from "../envoy-conditions.ts";
import { connectionRoleOf, type FilterTarget, type FilterTargets, routeTargetsOf } from "../filters/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { parentKey } from "../listener-parents.ts";
import type { Problem } from "../problem.ts";
import { parseRouteKey, routeKey } from "../route-objects.ts";
import { type AncestorFinder, isServedAtParent } from "./backend-tls.ts";
import type { RouteTargetResults } from "./route-targets.ts";
import { isHttp } from "../attach/index.ts";
import { describeBackend } from "../backend-objects.ts";
import { backendAsService } from "../backends/index.ts";
import type { StatusSources } from "./sources.ts";

type GuardGapSources = StatusSources & { readonly targets: FilterTargets; readonly routes: RouteTargetResults };

/** Says why a guard is not in effect: at any Gateway or, if `gateway` is given, at that one. A gap is a warning unless it only waits for Envoys. */
export type GuardGapFinder = (guard: HTTPFilter, gateway?: string) => readonly GuardGap[];

/** `isPartial` is set if the guard is in effect on other targets. */
export type GuardGap = Problem & { readonly isPartial?: true };

export function createGuardGaps(
  graph: Graph,
  inputs: TranslationInputs,
  sources: GuardGapSources,
  { sending: gatewaysSendingTo }: Pick<AncestorFinder, "sending">,
): GuardGapFinder {
  const filterUses = createFilterUseIndex(graph, inputs, sources);

  /** Why none of these Gateways has an Envoy; undefined if one has. */
  function gapAtGateways(gateways: Iterable<string>, noGatewayMessage: string): Problem | undefined {
    let gap: Problem = { reason: "not-in-effect", message: noGatewayMessage, isWarning: true };
    for (const gateway of gateways) {
      const absence = whyNoEnvoyRuns(inputs, gateway);
      if (absence === undefined) return undefined;
      gap = { reason: "Pending", message: absence };
    }
    return gap;
  }

  function gatewaysSendingToTarget({ service, port }: FilterTarget): readonly string[] {
    const ports = backendAsService(inputs.store, service)?.spec?.ports ?? [];
    return gatewaysSendingTo(
      service,
      ports.flatMap((each) => (port === undefined || each.name === port ? [each.port] : [])),
    );
  }

  function gatewaysServing(guard: HTTPFilter, parent: string, listener: string | undefined): readonly string[] {
    const group = sources.listenerGroups.get(parent);
    if (group === undefined) return [];
    // A Gateway's guard also applies to the listeners of its ListenerSets.
    const isServing =
      listener === undefined
        ? filterUses.isServing(parent, connectionRoleOf(guard.spec) === "list")
        : group.listeners.some((each) => each.name === listener && each.programmable);
    return isServing ? [group.gateway] : [];
  }

  function routeTargetLocations(guard: HTTPFilter) {
    const selectors = (guard.spec.targetSelectors ?? []).flatMap(({ kind }, index) =>
      kind.endsWith("Route")
        ? { field: `spec.targetSelectors[${index}]`, idle: `no ${kind} that it selects is served` }
        : [],
    );
    const named = routeTargetsOf(guard).map(({ route, field }) => {
      const { kind, key } = parseRouteKey(route);
      return { field, idle: `${kind} ${key} is not served` };
    });
    const all = [...named, ...selectors];
    const served =
      all.length === 0 ? [] : sources.routes.placesOf(storeKeyOf(guard)).filter((attachment) => attachment.isServed);
    return all.map(({ field, idle }) => ({
      gateways: served.flatMap((attachment) => (attachment.field === field ? attachment.gateway : [])),
      idle,
    }));
  }

  return (guard, onlyGateway) => {
    const locations = [
      ...routeTargetLocations(guard),
      ...sources.targets.backendsOf(guard).map((target) => ({
        gateways: gatewaysSendingToTarget(target),
        idle: `no served route sends requests to ${target.port === undefined ? "" : `port ${target.port} of `}${describeBackend(target.service)}`,
      })),
      ...sources.targets.parentsOf(guard).map(({ parent, listener }) => ({
        gateways: gatewaysServing(guard, parent, listener),
        idle: `${listener === undefined ? "" : `listener ${listener} of `}${parent} serves no requests`,
      })),
    ];
    if (locations.length === 0)
      return [
        gapAtGateways(filterUses.filter(storeKeyOf(guard)), "no served route or listener refers to it") ?? [],
      ].flat();
    if (onlyGateway === undefined) {
      const gaps = locations.flatMap(({ gateways, idle }) => gapAtGateways(gateways, idle) ?? []);
      return gaps.length === locations.length ? gaps : gaps.map((gap) => ({ ...gap, isPartial: true }));
    }
    const isUsedAtGateway = locations.some(({ gateways }) => gateways.includes(onlyGateway));
    return [gapAtGateways(isUsedAtGateway ? [onlyGateway] : [], "no request passes through it here") ?? []].flat();
  };
}

type WithFilterRefs = { readonly filters?: readonly Pick<HTTPRouteFilter, "extensionRef">[] };
type NamespacedObject = { readonly metadata: { readonly namespace?: string } };
type RouteWithFilterRefs = NamespacedObject & {
  readonly spec: {
    readonly rules?: readonly (WithFilterRefs & { readonly backendRefs?: readonly WithFilterRefs[] })[];
  };
};

const filtersIn = (
  { metadata: { namespace = "" } }: NamespacedObject,
  parts: readonly WithFilterRefs[],
): readonly string[] =>
  parts
    .flatMap(({ filters = [] }) => filters)
    .flatMap(({ extensionRef: ref }) => (ref?.kind === "HTTPFilter" ? [objectKey(namespace, ref.name)] : []));

const filtersOfListener = (
  parent: Gateway | ListenerSet,
  { filters }: Gateway["spec"]["listeners"][number] | ListenerSet["spec"]["listeners"][number],
) => filtersIn(parent, [{ filters: filters?.requests ?? [] }]);

function createFilterUseIndex(
  graph: Graph,
  { store: { objects } }: TranslationInputs,
  { attachments, listenerGroups }: GuardGapSources,
) {
  const routes = (["HTTPRoute", "GRPCRoute"] as const).map((kind) => ({
    kind,
    users: graph.index<RouteWithFilterRefs>(`${kind}s of filters`, objects[kind], (route) =>
      filtersIn(
        route,
        (route.spec.rules ?? []).flatMap((rule) => [rule, ...(rule.backendRefs ?? [])]),
      ),
    ),
  }));
  const parents = (["Gateway", "ListenerSet"] as const).map((kind) => ({
    kind,
    users: graph.index<Gateway | ListenerSet>(`${kind}s of filters`, objects[kind], (parent) =>
      parent.spec.listeners.flatMap((listener) => filtersOfListener(parent, listener)),
    ),
  }));
  const serving = graph.index("servingParents", listenerGroups, ({ gateway, listeners }, parent) =>
    listeners
      .filter(({ programmable }) => programmable)
      .flatMap(({ protocol }) =>
        [parent, parentKey("Gateway", gateway)].map(
          (each) => `${each} ${isHttp(protocol) ? "requests" : "connections"}`,
        ),
      ),
  );
  return {
    isServing: (parent: string, anyProtocol: boolean): boolean =>
      (serving.get(`${parent} requests`) ?? (anyProtocol ? serving.get(`${parent} connections`) : undefined)) !==
      undefined,
    /**
     * The Gateways whose served routes and listeners refer to a filter. This is a generator, so that a caller that
     * stops at the first match depends on only a few of possibly many routes.
     */
    *filter(filter: string): Iterable<string> {
      for (const { kind, users } of routes)
        for (const key of users.get(filter) ?? [])
          for (const parent of attachments.get(routeKey(kind, key))?.parents ?? [])
            if (isServedAtParent(parent)) yield parent.gateway;
      for (const { kind, users } of parents)
        for (const key of users.get(filter) ?? []) {
          const [parent, group] = [objects[kind].get(key), listenerGroups.get(parentKey(kind, key))];
          const names = parent?.spec.listeners.flatMap((each) =>
            filtersOfListener(parent, each).includes(filter) ? [each.name] : [],
          );
          if (group?.listeners.some(({ name, programmable }) => programmable && names?.includes(name)))
            yield group.gateway;
        }
    },
  };
}
