import { hostsOwnedByOthers, parseRouteKey } from "../../gatewayapi/index.ts";
import type { Reporter } from "./reporter.ts";
import type { Translated } from "./translate.ts";

/**
 * Reports hostnames of a route that match no listener. The route's status hides them as long as one hostname matches.
 */
export function tellHostnames(
  { attachments, listenerGroups, store }: Translated,
  assumed: ReadonlySet<string>,
  reporter: Reporter,
): void {
  for (const routeKey of attachments.keys()) {
    const { kind, key } = parseRouteKey(routeKey);
    const spec = store.objects[kind].get(key)?.spec;
    if (spec === undefined || !("hostnames" in spec) || spec.hostnames === undefined || spec.hostnames.length < 2)
      continue;
    const parents = attachments.get(routeKey)?.parents ?? [];
    // Skip the route if one of its parents is a stand-in or one of its listeners serves nothing: their hosts are
    // unknown.
    const isKnown = parents.every(
      ({ parent, listeners }) => !assumed.has(parent) && listeners.every(({ hosts }) => hosts.length > 0),
    );
    if (!isKnown || parents.every(({ listeners }) => listeners.length === 0)) continue;
    const used = new Set(parents.flatMap(({ listeners }) => listeners.flatMap(({ statedHosts }) => statedHosts)));
    for (const [index, hostname] of spec.hostnames.entries())
      if (!used.has(hostname.toLowerCase()) && hostsOwnedByOthers(listenerGroups, { parents }, [hostname]).length === 0)
        reporter.tell({
          kind,
          key,
          field: `spec.hostnames[${index}]`,
          rule: "unmatched-hostname",
          severity: "warning",
          message: `${hostname} matches no listener that the route is attached to`,
        });
  }
}
