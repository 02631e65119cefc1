// For reports, not for translation: these functions scan all listeners and record no dependencies.
import type { Table } from "../../core/lib/index.ts";
import type { AttachmentView, ListenerGroup, ListenerView } from "../views.ts";
import { anyHost, compareSpecificity, covers, intersectHostnames } from "./hostnames.ts";

/** A listener with the `parentKey` of its Gateway or ListenerSet. */
export type GatewayListener = ListenerView & { readonly parent: string };

export const listenersOfGateway = (groups: Table<ListenerGroup>, gateway: string): readonly GatewayListener[] =>
  [...groups.keys()].flatMap((parent) => {
    const group = groups.get(parent);
    return group?.gateway === gateway ? group.listeners.map((listener) => ({ ...listener, parent })) : [];
  });

/** Finds the listener of a port that gets all traffic for a host. */
export const ownerOfHost = (listeners: readonly GatewayListener[], host: string): GatewayListener | undefined =>
  listeners
    .filter(
      ({ programmable, closesHost, hostname = anyHost }) => (programmable || closesHost) && covers(hostname, host),
    )
    .toSorted(
      (left, right) =>
        compareSpecificity(left.hostname ?? anyHost, right.hostname ?? anyHost) ||
        Number(right.programmable) - Number(left.programmable),
    )[0];

/** Hostnames for which a listener accepts a route, though another listener of the port gets all their traffic. */
export const hostsOwnedByOthers = (
  groups: Table<ListenerGroup>,
  { parents }: AttachmentView,
  hostnames: readonly string[],
): readonly { readonly field: string; readonly message: string }[] =>
  hostnames.flatMap((stated, index) =>
    parents.flatMap(({ parent, gateway, listeners }) =>
      listeners.flatMap(({ listener: name, port, proxy }) => {
        const listener = groups.get(parent)?.listeners.find((each) => each.name === name);
        const host = listener?.programmable ? intersectHostnames(stated, listener.hostname ?? anyHost) : undefined;
        const siblings = parents
          .flatMap((each) => each.listeners)
          .filter((each) => each.proxy === proxy && each.port === port);
        if (host === undefined || siblings.some(({ hosts }) => hosts.includes(host))) return [];
        const owner = ownerOfHost(
          listenersOfGateway(groups, gateway).filter((each) => each.port === port),
          host,
        );
        // A listener that refuses all requests for its host reports that problem itself.
        if (!owner?.programmable) return [];
        // A listener of another parent is not named, because the route's author may have no right to learn of another
        // team's ListenerSet.
        const other =
          owner.parent === parent
            ? `listener ${owner.name} of ${parent} has precedence for that host: attach the route to that listener with sectionName`
            : "a more specific listener of the Gateway or of one of its ListenerSets has precedence for that host";
        return [
          {
            field: `spec.hostnames[${index}]`,
            message: `listener ${name} of ${parent} accepts the route for ${host}, but ${other}`,
          },
        ];
      }),
    ),
  );
