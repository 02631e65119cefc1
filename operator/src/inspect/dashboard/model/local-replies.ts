import { explain, type TranslationTables } from "../../explain/index.ts";
import type { AttachmentView } from "../../../gatewayapi/index.ts";
import { filtersOfRule, type Route, virtualHostKey } from "../../../core/ir/index.ts";
import type { RuleItem } from "../items.ts";

/**
 * The maximum number of `explain` calls in one computation of the routes, which keeps it fast. Further rules show no
 * status.
 */
const maxExplainCalls = 200;

type RouteParents = AttachmentView["parents"];

/**
 * Returns a function that gives the status of Envoy's local reply for a rule without backends. A filter can reply
 * before the rule does. So for a rule with filters, it runs `explain` on the rule's sample request, and uses the result
 * if that is certain and the same on all listeners.
 */
export function createLocalReplyFinder(tables: TranslationTables) {
  const { ir, listenerGroups, store } = tables;
  const hasExtensions = !store.objects.TrafficExtension.keys()[Symbol.iterator]().next().done;
  let explainCalls = 0;

  return (routes: readonly Route[], sample: RuleItem["sample"], parents: RouteParents): number | undefined => {
    const [route] = routes;
    if (route === undefined || route.action.kind === "forward") return undefined;
    const listenerHosts = parents.flatMap(({ parent, gateway, listeners }) =>
      listeners.flatMap(({ hosts, ...listener }) => hosts.map((host) => ({ ...listener, parent, gateway, host }))),
    );
    const isFiltered =
      hasExtensions ||
      filtersOfRule(route).length > 0 ||
      listenerHosts.some(
        ({ routeTable, host }) => ir.virtualHosts.get(virtualHostKey(routeTable, host))?.filters?.length,
      );
    if (!isFiltered) return route.action.status;
    const statuses = listenerHosts.map(({ parent, gateway, listener, port, host }) => {
      const scheme = listenerGroups.get(parent)?.listeners.find(({ name }) => name === listener)?.protocol;
      if (sample === undefined || scheme === undefined || explainCalls++ >= maxExplainCalls) return undefined;
      const { path, method = "GET", headers = [] } = sample;
      const url = `${scheme}://${host === "*" ? "any.example" : host.replace("*", "any")}:${port}${path}`;
      const explanation = explain(tables, { kind: "request", url, method, headers, gateway }, { maxLost: 0 });
      const matchesThisRule =
        explanation.kind === "request" && routes.some(({ name }) => name === (explanation.route ?? name));
      return matchesThisRule && explanation.certainty === "certain" ? explanation.response?.status : undefined;
    });
    return new Set(statuses).size === 1 ? statuses[0] : undefined;
  };
}
