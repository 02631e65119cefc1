// Attaches a route to the listeners of its `parentRefs`, and sets `Accepted` for each parent.
import {
  GroupName,
  type ParentReference,
  RouteConditionAccepted,
  RouteReasonAccepted,
  RouteReasonNoMatchingListenerHostname,
  RouteReasonNoMatchingParent,
  RouteReasonNotAllowedByListeners,
} from "@gatewright/crd-types/gateway/v1";
import type { ConfigurationKey } from "../../core/ir/index.ts";
import { objectKey } from "../../core/store/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { withoutSpareCapacity } from "../../core/lib/index.ts";
import { falseCondition, trueCondition } from "../conditions.ts";
import { parentKey } from "../listener-parents.ts";
import { formatList } from "../messages.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { AttachedListener, DesiredCondition, ParentView } from "../views.ts";
import type { ListenerAttachPoint, ParentAttachPoints } from "./attach-points.ts";
import type { HostShares } from "./share-tables.ts";
import {
  anyHost,
  compareSpecificity,
  coversHostname,
  intersectHostnames,
  isWildcard,
  normalizeHostname,
  widerHostnames,
} from "./hostnames.ts";
import type { RouteKind } from "./kinds.ts";
import { allowsNamespace, type Labels } from "./namespaces.ts";
import { type MatchedPath, type RouteHostAccess, routeHostAccessAt } from "./route-hosts.ts";
import { isServiceParent, type ServiceParents } from "./service-parents.ts";

export type AttachableRoute = {
  readonly namespace: string;
  readonly name: string;
  readonly parentRefs: readonly ParentReference[];
  /** Empty if the route or its kind has no hostnames. */
  readonly hostnames: readonly string[];
  readonly paths?: () => readonly MatchedPath[] | undefined;
  /** The hostnames at which the route has lost a listener's guard. They need virtual hosts of their own, to be closed. */
  readonly fallenHosts?: (gateway: string, port: number) => readonly string[];
};

export type AttachContext = {
  readonly kind: RouteKind;
  /** Looks up a parent by its `parentKey`. Undefined if the Gateway is not ours. */
  readonly parent: (key: string) => ParentAttachPoints | undefined;
  readonly labels: (namespace: string) => Labels;
  readonly shares?: HostShares | undefined;
  /** Resolves parents that are Services. If it is undefined, such parents get no status. */
  readonly service?: ServiceParents;
};

/** Resolves a route's parents among our Gateways, their ListenerSets and Services, in the route's order, each once. */
export function attachRoute(route: AttachableRoute, context: AttachContext): readonly ParentView[] {
  const seen = new Set<string>();
  const parents: ParentView[] = [];
  for (const ref of route.parentRefs) {
    const { group = GroupName, kind = "Gateway", namespace = route.namespace, name, sectionName, port } = ref;
    const identity = JSON.stringify([group, kind, namespace, name, sectionName ?? "", port ?? 0]);
    if (seen.has(identity)) continue;
    seen.add(identity);
    if (isServiceParent(ref)) {
      const view = context.service?.(ref, { kind: context.kind.kind, namespace: route.namespace, name: route.name });
      if (view !== undefined) parents.push(view);
      continue;
    }
    if (group !== GroupName || (kind !== "Gateway" && kind !== "ListenerSet")) continue;
    const key = parentKey(kind, objectKey(namespace, name));
    const points = context.parent(key);
    if (points === undefined) continue;
    // The API server fills in group and kind; a folder of manifests may leave them out.
    parents.push(attachToParent(key, points, { ...ref, group, kind }, route, context));
  }
  return withoutSpareCapacity(parents);
}

function attachToParent(
  parent: string,
  points: ParentAttachPoints,
  parentRef: ParentReference,
  route: AttachableRoute,
  { kind, labels, shares }: AttachContext,
): ParentView {
  const result = (accepted: DesiredCondition, attached: readonly AttachedListener[] = []): ParentView => ({
    parentRef,
    gateway: points.gateway,
    parent,
    listeners: withoutSpareCapacity(attached),
    accepted,
  });
  const refuse = (reason: string, message: string) =>
    result(falseCondition(RouteConditionAccepted, { reason, message }));

  if (points.closed !== undefined) return refuse(RouteReasonNoMatchingParent, points.closed);
  const selectedListeners = points.listeners.filter((listener) => isSelectedByRef(listener, parentRef));
  if (selectedListeners.length === 0) return refuse(RouteReasonNoMatchingParent, noListenerMessage(points, parentRef));

  const allowingListeners = selectedListeners.filter(
    ({ supportedKinds, allowedNamespaces, routeTable }) =>
      routeTable !== undefined &&
      supportedKinds.some((supported) => supported.group === kind.group && supported.kind === kind.kind) &&
      allowsNamespace(allowedNamespaces, points.namespace, route.namespace, labels),
  );
  if (allowingListeners.length === 0)
    return refuse(
      RouteReasonNotAllowedByListeners,
      `allowedRoutes of ${describeListeners(selectedListeners)} accept no ${kind.kind} from namespace ${route.namespace}`,
    );

  const hostnames = route.hostnames.length === 0 ? [anyHost] : route.hostnames.map(normalizeHostname);
  const isExempt =
    kind.kind === "TCPRoute" || kind.kind === "UDPRoute" || route.namespace === namespaceOf(points.gateway);
  const allowedHosts =
    shares && points.hasOwners && !isExempt
      ? routeHostAccessAt(shares, points.gateway, route.namespace, () => route.paths?.())
      : undefined;
  const attached = allowingListeners.flatMap((listener) =>
    attachListener(
      listener,
      points.proxy,
      hostnames,
      allowedHosts,
      () => route.fallenHosts?.(points.gateway, listener.port) ?? [],
    ),
  );
  const refusals = allowedHosts ? refusedHostWarnings(allowingListeners, hostnames, allowedHosts) : [];
  if (attached.length === 0)
    return refusals.length > 0
      ? refuse(RouteReasonNotAllowedByListeners, formatList([...new Set(refusals.map(({ message }) => message))], "; "))
      : refuse(
          RouteReasonNoMatchingListenerHostname,
          `no hostname of the route (${formatList(hostnames)}) matches ${describeListeners(allowingListeners, ({ hostname }) => hostname ?? anyHost)}`,
        );
  // A route without hostnames asks for no particular host.
  const warnings = route.hostnames.length === 0 ? [] : refusals;
  const view = result(trueCondition(RouteConditionAccepted, RouteReasonAccepted, warnings), attached);
  return allowedHosts && attached.some(({ hosts }) => hosts.some(allowedHosts.isBounded))
    ? { ...view, isBounded: true }
    : view;
}

/** A warning for each hostname of a route that a listener matches, but that `hostOwners` refuses. */
const refusedHostWarnings = (
  points: readonly ListenerAttachPoint[],
  hostnames: readonly string[],
  allowedHosts: RouteHostAccess,
): readonly Problem[] =>
  hostnames.flatMap((candidate, index) => {
    const hosts = points.flatMap(({ hostname = anyHost, isCopy }) =>
      isCopy ? [] : (intersectHostnames(candidate, hostname) ?? []),
    );
    const message = hosts.map(allowedHosts.refusal).find((each) => each !== undefined);
    return message === undefined ? [] : warningOf("foreign-host", message, `spec.hostnames[${index}]`);
  });

const isSelectedByRef = ({ name, port }: ListenerAttachPoint, ref: ParentReference): boolean =>
  (ref.sectionName === undefined || ref.sectionName === "" || ref.sectionName === name) &&
  (ref.port === undefined || ref.port === port);

function noListenerMessage(
  { title, listeners: all }: ParentAttachPoints,
  { sectionName, port }: ParentReference,
): string {
  const criteria = [sectionName && `named ${sectionName}`, port && `on port ${port}`].filter(Boolean).join(" ");
  return `${title} has no listener ${criteria}; it has ${describeListeners(all, (listener) => String(listener.port))}`;
}

function describeListeners(
  all: readonly ListenerAttachPoint[],
  detail?: (point: ListenerAttachPoint) => string,
): string {
  const points = all.filter(({ isCopy }) => !isCopy);
  return `listener${points.length === 1 ? "" : "s"} ${formatList(points.map((point) => (detail ? `${point.name} (${detail(point)})` : point.name)))}`;
}

/** Attaches a route to one listener, with the hosts that it serves there. Empty if no hostname matches. */
function attachListener(
  { name, port, hostname = anyHost, programmable, routeTable = "", rivals }: ListenerAttachPoint,
  proxy: ConfigurationKey,
  hostnames: readonly string[],
  allowedHosts: RouteHostAccess | undefined,
  fallenHosts: () => readonly string[],
): readonly AttachedListener[] {
  const routeHostnameByHost = new Map<string, string>();
  for (const candidate of hostnames) {
    const matched = intersectHostnames(candidate, hostname);
    if (matched === undefined) continue;
    const fallen = isWildcard(matched) ? fallenHosts().filter((each) => coversHostname(matched, each)) : [];
    for (const host of [matched, ...fallen].flatMap((each) => allowedHosts?.hostsFor(each) ?? each)) {
      const known = routeHostnameByHost.get(host);
      if (known === undefined || compareSpecificity(candidate, known) < 0) routeHostnameByHost.set(host, candidate);
    }
  }
  if (routeHostnameByHost.size === 0) return [];
  // A host belongs to the most specific listener of the port, even if that listener has no route for it.
  const isTaken = (host: string) => [host, ...widerHostnames(host)].some((wider) => rivals.has(wider));
  const isServed = (host: string) => programmable && !isTaken(host);
  const served = [...routeHostnameByHost].filter(([host]) => isServed(host));
  return [
    {
      proxy,
      listener: name,
      port,
      routeTable,
      hosts: served.map(([host]) => host),
      statedHosts: served.map(([, from]) => from),
      ...(served.length < routeHostnameByHost.size && {
        unservedHosts: [...routeHostnameByHost.keys()].filter((host) => !isServed(host)),
      }),
    },
  ];
}
