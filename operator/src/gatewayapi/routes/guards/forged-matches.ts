// A rule may match on a header in which a listener's filter names the client. At the route's other listeners, any client
// can send that header, so the match is refused there: docs/reference/listener-filters.md
import { matchesAllRequests } from "../../../access/index.ts";
import { filtersOfRule, keyOfOrigin, type Route, type VirtualHost, withRuleFilters } from "../../../core/ir/index.ts";
import type { Table } from "../../../core/lib/index.ts";
import { canonicalHeaderName, refuseAll } from "../../../filters/index.ts";
import { coversHostname } from "../../attach/index.ts";
import { routeKey } from "../../route-objects.ts";
import type { AttachmentView } from "../../views.ts";
import type { AcknowledgementTest } from "./acknowledgement-test.ts";
import { mayComeFromListener } from "./identity-headers.ts";
import type { ListenerSettingHeader } from "./trusted-headers.ts";

export type ForgedMatchSources = {
  readonly attachments: Table<AttachmentView>;
  readonly acknowledges: AcknowledgementTest;
  readonly setsHeader: ListenerSettingHeader;
};

export function withoutForgedMatches(host: VirtualHost, sources: ForgedMatchSources): VirtualHost {
  if (host.routes.every(({ match }) => match.headers.length === 0)) return host;
  const end = host.routes.findIndex(({ match }) => matchesAllRequests(match));
  const routes = host.routes.map((route, index) => {
    const found = end >= 0 && index > end ? undefined : forgeableHeaderOf(route, host, sources);
    if (found === undefined) return route;
    const { name, safe, open } = found;
    const message =
      `the rule matches on ${name}, which a filter sets at listener ${safe}, but which any client can send at listener ${open}, so the match is not served there; ` +
      `attach the route only to ${safe}, with sectionName in spec.parentRefs, or name both listeners that way`;
    const causes = [{ reason: "InvalidFilter", field: route.origin.field ?? "spec.rules", message }];
    return { ...withRuleFilters(route, [{ ...refuseAll, causes }, ...filtersOfRule(route)]), forgeableHeader: name };
  });
  return { ...host, routes };
}

function forgeableHeaderOf(route: Route, host: VirtualHost, sources: ForgedMatchSources) {
  const { action, match, origin } = route;
  if (action.kind !== "forward" || route.httpsOnly || match.headers.length === 0) return undefined;
  const key = routeKey(origin.kind === "GRPCRoute" ? origin.kind : "HTTPRoute", keyOfOrigin(origin));
  const serving = (sources.attachments.get(key)?.parents ?? []).flatMap((parent) =>
    parent.listeners
      .filter((at) => at.routeTable === host.routeTable && at.hosts.some((each) => coversHostname(each, host.host)))
      .map(({ listener }) => ({ parent, open: listener })),
  );
  // An author who names the listener has chosen it on purpose.
  if (serving.some(({ parent }) => parent.parentRef.sectionName !== undefined)) return undefined;
  for (const { parent, open } of serving)
    for (const name of match.headers.map((header) => canonicalHeaderName(header.name))) {
      const safe = parent.listeners.find(
        ({ listener }) => listener !== open && sources.setsHeader(parent.parent, listener, name),
      );
      const isSetHere = () => host.filters?.some((filter) => filter.causes ?? mayComeFromListener(filter, name));
      if (safe && !isSetHere() && !sources.acknowledges(origin, "open-at-listener"))
        return { name, safe: safe.listener, open };
    }
  return undefined;
}
