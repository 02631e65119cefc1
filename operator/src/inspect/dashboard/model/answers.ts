import { explain, type Tables } from "../../explain/index.ts";
import type { AttachmentView } from "../../../gatewayapi/index.ts";
import { filtersOfRule, type Route, virtualHostKey } from "../../../core/ir/index.ts";
import type { Rule } from "../items.ts";

/**
 * The maximum number of `explain` calls in one computation of the routes, which keeps it fast. Further rules show no
 * status.
 */
const maxExplained = 200;

type Parents = AttachmentView["parents"];

/**
 * Returns a function that gives the status with which Envoy answers for a rule without backends. A filter can answer
 * before the rule does. So for a rule with filters, it asks `explain` about the rule's sample request, and uses the
 * answer if that is certain and the same on all listeners.
 */
export function createAnswers(tables: Tables) {
  const { ir, listenerGroups, store } = tables;
  const hasPrograms = !store.objects.TrafficExtension.keys()[Symbol.iterator]().next().done;
  let explained = 0;

  return (routes: readonly Route[], sample: Rule["sample"], parents: Parents): number | undefined => {
    const [route] = routes;
    if (route === undefined || route.action.kind === "forward") return undefined;
    const places = parents.flatMap(({ parent, gateway, listeners }) =>
      listeners.flatMap(({ hosts, ...listener }) => hosts.map((host) => ({ ...listener, parent, gateway, host }))),
    );
    const isFiltered =
      hasPrograms ||
      filtersOfRule(route).length > 0 ||
      places.some(({ routeTable, host }) => ir.virtualHosts.get(virtualHostKey(routeTable, host))?.filters?.length);
    if (!isFiltered) return route.action.status;
    const statuses = places.map(({ parent, gateway, listener, port, host }) => {
      const scheme = listenerGroups.get(parent)?.listeners.find(({ name }) => name === listener)?.protocol;
      if (sample === undefined || scheme === undefined || explained++ >= maxExplained) return undefined;
      const { path, method = "GET", headers = [] } = sample;
      const url = `${scheme}://${host === "*" ? "any.example" : host.replace("*", "any")}:${port}${path}`;
      const answer = explain(tables, { kind: "request", url, method, headers, gateway }, { maxLost: 0 });
      const isOwn = answer.kind === "request" && routes.some(({ name }) => name === (answer.route ?? name));
      return isOwn && answer.certainty === "certain" ? answer.response?.status : undefined;
    });
    return new Set(statuses).size === 1 ? statuses[0] : undefined;
  };
}
