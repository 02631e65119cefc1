// Envoy chooses a weighted backend when it selects the route, so the hash sees no header that a later filter writes.
import { filtersOfRoute, keyOfOrigin, type VirtualHost } from "../../core/ir/index.ts";
import { identityHeadersOf, mayReroute } from "../../filters/index.ts";
import { warningOf } from "../problem.ts";
import { hostWarning, type HostWarning, isUserWrittenRule } from "./host-warning.ts";

/** Warns if `hashAcrossBackends` reads a header in which a filter names the user. */
export function* earlyHashWarnings(host: VirtualHost): Generator<HostWarning> {
  for (const route of host.routes) {
    const { action, origin } = route;
    if (action.kind !== "forward" || action.hashBy === undefined || !isUserWrittenRule(route)) continue;
    const hashed = new Set(
      action.hashBy.flatMap((source) => (source.kind === "header" ? source.name.toLowerCase() : [])),
    );
    // On some hosts, Envoy selects the route again after the listener's filters.
    const listenerFilters = mayReroute(host) ? [] : (host.filters ?? []);
    for (const filter of [...listenerFilters, ...filtersOfRoute(route)]) {
      const header = identityHeadersOf(filter).find((name) => hashed.has(name.toLowerCase()));
      if (header === undefined || filter.origin === undefined) continue;
      const message = `the backend is chosen before ${filter.origin.kind} ${keyOfOrigin(filter.origin)} sets the header ${header}, so a user moves between the rule's backends: hash a value that the client sends, such as a cookie`;
      yield hostWarning(origin, warningOf("unhashed-backends", message, origin.field));
    }
  }
}
