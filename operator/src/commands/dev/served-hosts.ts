// The hosts that an app's routes have at each listener of HTTP, and where these listeners are on this machine.
import type { Session } from "../../standalone/index.ts";

export type ServedHost = {
  /** It may be `*`, or begin with `*.`. */
  readonly hostname: string;
  /** The port that the listener states. */
  readonly port: number;
  readonly local: URL;
};

/** A listener without routes is listed with its own hostname. */
export function servedHostsOf({ board, reconciler: { store, translation } }: Session): readonly ServedHost[] {
  const attached = [...translation.attachments.keys()].flatMap(
    (route) => translation.attachments.get(route)?.parents ?? [],
  );
  return board.gateways().flatMap(({ name, gateway, listeners }) => {
    const parent = name === gateway ? `Gateway ${name}` : name;
    const object =
      name === gateway ? store.objects.Gateway.get(name) : store.objects.ListenerSet.get(name.split(" ")[1] ?? "");
    const ofParent = attached.flatMap((each) => (each.parent === parent ? each.listeners : []));
    return listeners.flatMap(({ name: listener, url = "", hostname, isServing }) => {
      const port = object?.spec.listeners.find((each) => each.name === listener)?.port;
      if (!isServing || !url.startsWith("http") || port === undefined) return [];
      const hosts = new Set(ofParent.flatMap((each) => (each.listener === listener ? each.hosts : [])));
      return (hosts.size > 0 ? [...hosts] : [hostname]).map((each) => ({ hostname: each, port, local: new URL(url) }));
    });
  });
}
