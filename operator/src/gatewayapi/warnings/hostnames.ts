// The hostnames of a route that get no traffic, although the route is accepted.
import {
  HTTPSProtocolType,
  ListenerConditionConflicted,
  type ParentReference,
  TLSProtocolType,
} from "@gatewright/crd-types/gateway/v1";
import type { Table } from "../../core/lib/index.ts";
import {
  anyHost,
  intersectHostnames,
  type ListenersForHost,
  normalizeHostname,
  type ServedHosts,
  shadowedHostnameWarnings,
  widerHostnames,
} from "../attach/index.ts";
import { formatList } from "../messages.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { ListenerGroup, ListenerView, ParentView } from "../views.ts";

type RouteSpec = { readonly hostnames?: readonly string[]; readonly parentRefs?: readonly ParentReference[] };

/** Returns the warnings of a route at a parent. A route that has all its hostnames reads no table for them. */
export function createHostnameWarnings(groups: Table<ListenerGroup>, served: ServedHosts) {
  const listenersFor: ListenersForHost = (gateway, port, host) =>
    [host, ...widerHostnames(host)]
      .flatMap((hostname) => [...served.at(gateway, port, hostname)])
      .flatMap((parent) => groups.get(parent)?.listeners.map((listener) => ({ ...listener, parent })) ?? []);

  function unmatchedHostWarnings({ hostnames = [], parentRefs = [] }: RouteSpec, parents: readonly ParentView[]) {
    // The condition reports a single hostname. A parent of another controller may have any listener.
    if (hostnames.length < 2 || parents.length < parentRefs.length) return [];
    const attached = parents.flatMap(({ parent, listeners }) => listeners.map((each) => ({ ...each, parent })));
    if (attached.some(({ hosts }) => hosts.length === 0)) return [];
    const hostnameOf = ({ parent, listener }: (typeof attached)[number]) =>
      groups.get(parent)?.listeners.find(({ name }) => name === listener)?.hostname ?? anyHost;
    return hostnames.map(normalizeHostname).flatMap((hostname, index): Problem | [] => {
      if (attached.some(({ statedHosts }) => statedHosts.includes(hostname))) return [];
      if (attached.some((each) => intersectHostnames(hostname, hostnameOf(each)))) return [];
      const message = `${hostname} matches no listener that the route is attached to`;
      const dependsOn = parents.map(({ parent }) => parent);
      return { ...warningOf("unmatched-hostname", message, `spec.hostnames[${index}]`), dependsOn };
    });
  }

  function unservedListenerWarnings(
    { hostnames = [] }: RouteSpec,
    { parent, listeners }: ParentView,
  ): readonly Problem[] {
    const stated = hostnames.length === 0 ? [anyHost] : hostnames.map(normalizeHostname);
    const lost = stated.filter((host) => !listeners.some(({ statedHosts }) => statedHosts.includes(host)));
    if (lost.length === 0) return [];
    return listeners.flatMap(({ listener: name }) => {
      const listener = groups.get(parent)?.listeners.find((each) => each.name === name);
      const fault = listener && notServingReason(listener);
      const hosts = lost.filter((host) => intersectHostnames(host, listener?.hostname ?? anyHost));
      if (fault === undefined || hosts.length === 0) return [];
      const which = hostnames.length === 0 ? "" : ` for ${formatList(hosts)}`;
      const message = `the route gets no traffic${which} from listener ${name} of ${parent}, which ${fault}`;
      return { ...warningOf("unserved-listener", message, "spec.parentRefs"), dependsOn: [parent] };
    });
  }

  return (spec: RouteSpec, parent: ParentView, parents: readonly ParentView[]): readonly Problem[] => [
    ...shadowedHostnameWarnings(groups, listenersFor, { parent, parents }, spec.hostnames ?? []),
    ...unmatchedHostWarnings(spec, parents),
    ...unservedListenerWarnings(spec, parent),
  ];
}

/**
 * Why a listener serves no route. It names no Secret, which may be another team's. `shadowedHostnameWarnings` reports
 * conflicts.
 */
function notServingReason(listener: ListenerView): string | undefined {
  const { programmable, isCopy, conditions, accepted, protocol, passthrough, certificates } = listener;
  const hasConflict = conditions.some(({ type, status }) => type === ListenerConditionConflicted && status === "True");
  if (programmable || isCopy || hasConflict) return undefined;
  const terminatesTls = (protocol === HTTPSProtocolType || protocol === TLSProtocolType) && !passthrough;
  return accepted && terminatesTls && certificates.length === 0 ? "has no usable certificate" : "is not served";
}
