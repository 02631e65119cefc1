// Closes the mesh for a bug. A node lets a connection to a Service pass unless Envoy has a listener for it, and the
// step that has failed may be the one that makes the listener. So these listeners come from the store alone.
import { type Listener, nodesConfiguration } from "../../core/ir/index.ts";
import { type Fields, fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import { namespaceOf, objectKey } from "../../core/kubernetes-facts/index.ts";
import type { Store } from "../../core/store/index.ts";
import { clusterIPsOf, tcpPortsOf } from "../mesh/index.ts";
import { routeKinds } from "./bug-stand-ins.ts";

const chainName = "closed";

/** Listeners that refuse all connections to the Services that have routes, filters or extensions. */
export function closedMeshListeners({ objects }: Store): readonly Listener[] {
  const named = new Set<string>();
  const selecting = new Set<string>();
  for (const kind of [...routeKinds, "HTTPFilter", "TrafficExtension"] as const)
    for (const key of objects[kind].keys()) {
      const spec = fieldsOf(objects[kind].get(key)?.spec);
      const servicesIn = (field: string): readonly Fields[] =>
        listOf(spec[field])
          .map(fieldsOf)
          .filter((each) => each["kind"] === "Service");
      for (const { namespace, name } of [...servicesIn("parentRefs"), ...servicesIn("targetRefs")])
        named.add(objectKey(textOf(namespace) || namespaceOf(key), textOf(name)));
      if (servicesIn("targetSelectors").length > 0) selecting.add(namespaceOf(key));
    }
  return [...objects.Service.keys()].flatMap((key) => {
    const service = named.has(key) || selecting.has(namespaceOf(key)) ? objects.Service.get(key) : undefined;
    const [address, ...furtherAddresses] = service === undefined ? [] : clusterIPsOf(service);
    if (address === undefined) return [];
    return tcpPortsOf(service).map(
      ({ port }): Listener => ({
        proxy: nodesConfiguration,
        name: `${key}:${port}`,
        port,
        bind: { address, port },
        filterChains: [{ name: chainName, serverNames: [], tcp: { backends: [], failingWeight: 0 } }],
        captures: { furtherAddresses, consumers: [], others: chainName, isFiltered: true, failureMode: "closed" },
      }),
    );
  });
}
