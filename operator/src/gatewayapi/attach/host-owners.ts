// Finds the listener that gets a host's traffic, and warns of routes whose hostname goes to another listener.
import { ListenerConditionConflicted } from "@gatewright/crd-types/gateway/v1";
import type { Table } from "../../core/lib/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { AttachmentView, ListenerGroup, ListenerView, ParentView } from "../views.ts";
import { anyHost, compareSpecificity, coversHostname, intersectHostnames, normalizeHostname } from "./hostnames.ts";

/** A listener with the `parentKey` of its Gateway or ListenerSet. */
export type GatewayListener = ListenerView & { readonly parent: string };

/** Scans all listeners and records no dependencies, so a table must not call it. */
export const listenersOfGateway = (groups: Table<ListenerGroup>, gateway: string): readonly GatewayListener[] =>
  [...groups.keys()].flatMap((parent) => {
    const group = groups.get(parent);
    return group?.gateway === gateway ? group.listeners.map((listener) => ({ ...listener, parent })) : [];
  });

/** Finds the listener of a port that gets all traffic for a host. */
export const listenerServingHost = (listeners: readonly GatewayListener[], host: string): GatewayListener | undefined =>
  listeners
    .filter(
      ({ programmable, closesHost, hostname = anyHost }) =>
        (programmable || closesHost) && coversHostname(hostname, host),
    )
    .toSorted(
      (left, right) =>
        compareSpecificity(left.hostname ?? anyHost, right.hostname ?? anyHost) ||
        Number(right.programmable) - Number(left.programmable),
    )[0];

/** Gives listeners of a Gateway, among which are all that match this host on this port. */
export type ListenersForHost = (gateway: string, port: number, host: string) => readonly GatewayListener[];

/** Warns of the hostnames for which a parent accepts a route, though another listener gets all their traffic. */
export function shadowedHostnameWarnings(
  groups: Table<ListenerGroup>,
  listenersFor: ListenersForHost,
  { parent: { parent, gateway, listeners }, parents }: AttachmentView & { readonly parent: ParentView },
  hostnames: readonly string[],
): readonly Problem[] {
  const isServedAt = (port: number, host: string) =>
    parents.some(
      (each) => each.gateway === gateway && each.listeners.some((at) => at.port === port && at.hosts.includes(host)),
    );
  const listenerNamed = (name: string) => groups.get(parent)?.listeners.find((each) => each.name === name);
  const warning = (message: string, field: string, ...others: readonly string[]): Problem => ({
    ...warningOf("owned-hostname", message, field),
    dependsOn: [parent, ...others],
  });

  const precedenceWarnings = (routeHost: string, field: string) =>
    listeners.flatMap(({ listener: name, port }) => {
      const listener = isServedAt(port, routeHost) ? undefined : listenerNamed(name);
      const host = listener?.programmable ? intersectHostnames(routeHost, listener.hostname ?? anyHost) : undefined;
      if (host === undefined || isServedAt(port, host)) return [];
      const owner = listenerServingHost(
        listenersFor(gateway, port, host).filter((each) => each.port === port),
        host,
      );
      if (owner === undefined || owner.id === listener?.id) return [];
      // Of a ListenerSet, which may be another team's, the route's author learns only the name.
      const hasSameParent = owner.parent === parent;
      const other = `${hasSameParent ? `listener ${owner.name}` : "a listener"} of ${owner.parent}`;
      const advice = hasSameParent ? ": attach the route to that listener with sectionName" : "";
      const message = `listener ${name} of ${parent} accepts the route for ${host}, but ${other} has precedence for that host${owner.programmable ? advice : ", and is not served"}`;
      return warning(message, field, owner.parent);
    });

  function conflictWarnings(routeHost: string, field: string): readonly Problem[] {
    if (listeners.some(({ statedHosts }) => statedHosts.includes(routeHost))) return [];
    return listeners.flatMap(({ listener: name, hosts }) => {
      const { conditions = [], hostname = anyHost } = (hosts.length === 0 && listenerNamed(name)) || {};
      const conflict = conditions.find(({ type, status }) => type === ListenerConditionConflicted && status === "True");
      return conflict && intersectHostnames(routeHost, hostname)
        ? warning(`listener ${name} of ${parent} accepts the route, but is not served: ${conflict.message}`, field)
        : [];
    });
  }

  if (hostnames.length === 0) return conflictWarnings(anyHost, "spec.parentRefs");
  return hostnames.flatMap((hostname, index) => {
    const [routeHost, field] = [normalizeHostname(hostname), `spec.hostnames[${index}]`];
    return [...precedenceWarnings(routeHost, field), ...conflictWarnings(routeHost, field)];
  });
}

/** The `shadowedHostnameWarnings` of a route at all its parents. It scans as `listenersOfGateway` does. */
export const findShadowedHostnames = (
  groups: Table<ListenerGroup>,
  { parents }: AttachmentView,
  hostnames: readonly string[],
): readonly { readonly field: string; readonly message: string; readonly dependsOn?: readonly string[] }[] =>
  parents
    .flatMap((parent) =>
      shadowedHostnameWarnings(
        groups,
        (gateway) => listenersOfGateway(groups, gateway),
        { parent, parents },
        hostnames,
      ),
    )
    .map(({ field = "spec", message, dependsOn = [] }) => ({ field, message, dependsOn }));
