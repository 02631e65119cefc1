// Warns where a listener for plain HTTP undoes what the listener for HTTPS beside it protects.
import {
  matchesByPathAlone,
  parseRouteTableKey,
  type Route,
  sequenceOf,
  type VirtualHost,
  virtualHostKey,
  waysOf,
} from "../../core/ir/index.ts";
import { objectKey } from "../../core/store/index.ts";
import { shortNameOf } from "../../filters/index.ts";
import { listed, parseRouteKey, publicLabel } from "../../gatewayapi/index.ts";
import type { Reporter } from "./reporter.ts";
import type { Translated } from "./translate.ts";

const isPlain = (routeTable: string): boolean => parseRouteTableKey(routeTable).httpsListener === undefined;

/** The routes of a host up to the first that takes all requests. */
function reachableRoutes(host: VirtualHost | undefined): readonly Route[] {
  const routes = host?.routes ?? [];
  const last = routes.findIndex(
    ({ match }) => matchesByPathAlone(match) && match.path.kind === "prefix" && match.path.value === "/",
  );
  return last === -1 ? routes : routes.slice(0, last + 1);
}

/** Warns of a password that a browser is asked for over plain HTTP, only to be redirected to HTTPS. */
export function tellPlainPasswords({ ir: { virtualHosts } }: Translated, reporter: Reporter): void {
  const places = new Map<string, Set<string>>();
  for (const host of [...virtualHosts.keys()].flatMap((key) => virtualHosts.get(key) ?? [])) {
    if (!isPlain(host.routeTable)) continue;
    const redirects = reachableRoutes(host).filter(
      ({ action }) => action.kind === "redirect" && action.scheme === "https",
    );
    for (const route of redirects)
      for (const { filter, origin, except = [] } of waysOf(host, route).flatMap(sequenceOf)) {
        const isSkipped = except.some((entry) => Object.keys(entry).length === 0);
        if (origin === undefined || isSkipped || shortNameOf(filter) !== "basicAuth") continue;
        const key = objectKey(origin.namespace, origin.name);
        const { kind, namespace, name } = route.origin;
        places.set(key, (places.get(key) ?? new Set<string>()).add(`${kind} ${objectKey(namespace, name)}`));
      }
  }
  for (const [key, routes] of places)
    reporter.tell({
      kind: "HTTPFilter",
      key,
      field: "spec.basicAuth",
      rule: "plain-password",
      severity: "warning",
      message: `asks for the password over plain HTTP, before ${listed([...routes].toSorted())} redirects to HTTPS`,
      hint: "apply it only to the HTTPS listeners, for example with sectionName in spec.targetRefs",
    });
}

/** Warns of rules that have a guard over HTTPS, and none over HTTP at the same Gateway. */
export function tellOpenOverHttp({ attachments, guards, ir }: Translated, reporter: Reporter): void {
  for (const route of attachments.keys()) {
    const { kind, key } = parseRouteKey(route);
    if (kind !== "HTTPRoute" && kind !== "GRPCRoute") continue;
    for (const [gateway, parents] of Map.groupBy(attachments.get(route)?.parents ?? [], (each) => each.gateway)) {
      const listeners = parents.flatMap((each) => each.listeners);
      // With `requireGuards`, such a rule is closed, and has an error.
      if (listeners.length < 2 || guards === undefined || guards.requirements.get(gateway)) continue;
      const isReached = (routeTable: string, field: string) =>
        listeners
          .flatMap((each) => (each.routeTable === routeTable ? each.hosts : []))
          .flatMap((host) => reachableRoutes(ir.virtualHosts.get(virtualHostKey(routeTable, host))))
          .some(({ origin }) => origin.field === field && objectKey(origin.namespace, origin.name) === key);
      const all = parents.flatMap((parent) => guards.accessAt(route, parent));
      for (const [index, own] of Map.groupBy(all, ({ rule }) => rule)) {
        const field = `spec.rules[${index}]`;
        const guarded = own.find((each) => each.kind === "guarded" && !isPlain(each.routeTable));
        const open = own.filter((each) => each.kind === "unguarded" && isPlain(each.routeTable));
        const reached = guarded && open.find(({ routeTable }) => isReached(routeTable, field));
        if (guarded === undefined || reached === undefined) continue;
        reporter.tell({
          kind,
          key,
          field,
          rule: "open-over-http",
          severity: "warning",
          message: `has a guard at listener ${guarded.listener} of Gateway ${gateway}, but strangers reach its backends over plain HTTP at listener ${reached.listener}`,
          hint: `attach the route only to ${guarded.listener}, with sectionName in spec.parentRefs; or guard both listeners; or give it the label ${publicLabel}: "true"`,
        });
      }
    }
  }
}
