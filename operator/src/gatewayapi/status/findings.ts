// Indexes the problems that show only on a virtual host by the object whose status must report them.
import type { VirtualHost } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";

/** `about` is the key of the object whose status reports the finding. */
type HostFinding = { readonly about: string };

/**
 * Returns a function that gives the findings about one object, host by host in the order of their keys. A caller that
 * stops at the first host depends on no other.
 */
export function indexHostFindings<F extends HostFinding>(
  graph: Graph,
  name: string,
  hosts: Table<VirtualHost>,
  find: (host: VirtualHost) => readonly F[],
) {
  const hostsByObject = graph.index(name, hosts, (host) => find(host).map(({ about }) => about));
  return function* (about: string): Generator<readonly F[]> {
    for (const key of [...(hostsByObject.get(about) ?? [])].toSorted()) {
      const host = hosts.get(key);
      if (host) yield find(host).filter((each) => each.about === about);
    }
  };
}
