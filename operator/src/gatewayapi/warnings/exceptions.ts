// Warns if the `except` of a guard opens more to unauthenticated clients than it names: docs/reference/exceptions.md
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import { isForAcmeChallenges } from "../../access/index.ts";
import {
  exceptedRouteKey,
  filtersOfHost,
  isSkippedOnRule,
  keyOfOrigin,
  parseVirtualHostKey,
  type RequestFilter,
  type Route,
  type VirtualHost,
  virtualHostKey,
} from "../../core/ir/index.ts";
import type { Graph } from "../../core/lib/index.ts";
import { objectKey, type Store, storeKeyOf } from "../../core/store/index.ts";
import { restrictsAccess } from "../../filters/index.ts";
import { coversHostname, widerHostnames } from "../attach/index.ts";
import { isDeclaredGuard } from "../extensions/index.ts";
import { exceptedRouteKindsOf, mayHaveTrait } from "../filters/index.ts";
import { formatList } from "../messages.ts";
import { type Problem, warningOf } from "../problem.ts";
import { routeKey } from "../route-objects.ts";
import { publicLabel } from "../routes/index.ts";
import { hostWarning, type HostWarning, isUserWrittenRule, reachableRoutes } from "./host-warning.ts";
import type { WarningSources } from "./sources.ts";

const publicLabelText = `the label ${publicLabel}: "true"`;

type ExceptionOwner = HTTPFilter | TrafficExtension;

const titleOf = (filter: RequestFilter | undefined): string => `${filter?.origin?.kind} ${keyOfOrigin(filter?.origin)}`;

const restrictsClients = (object: ExceptionOwner): boolean =>
  object.kind === "TrafficExtension"
    ? isDeclaredGuard(object)
    : mayHaveTrait((traits) => restrictsAccess(traits) && traits.limit === undefined, object.spec);

/** Tells a route's author that it keeps a guard on a host which the guard excepts. */
export function* unlistedHostWarnings(host: VirtualHost): Generator<HostWarning> {
  for (const { origin, unlistedHosts = [] } of reachableRoutes(host))
    for (const { guard, hostname, listedBy } of unlistedHosts) {
      const message =
        `HTTPFilter ${keyOfOrigin(guard)} excepts ${hostname} for ${listedBy}, which lists that hostname, and still guards this route there; ` +
        `give the route its own hostnames, or open it with ${hostname} in spec.hostnames, or open it with ${publicLabelText}`;
      yield { ...hostWarning(origin, warningOf("open-exception", message, "spec.hostnames")), isProtection: true };
    }
}

export function createExceptionWarnings(
  graph: Graph,
  { objects }: Store,
  { virtualHosts, attachments, guards }: WarningSources,
) {
  const exceptedHosts = graph.index("hostsThatSkipFilter", virtualHosts, (host) =>
    filtersOfHost(host).flatMap((each) =>
      isSkippedOnRule(each) || each.except?.some(({ hostnames }) => hostnames) ? titleOf(each) : [],
    ),
  );

  function* routeWarnings(
    kind: "HTTPRoute" | "GRPCRoute",
    key: string,
    { metadata }: ExceptionOwner,
  ): Generator<string> {
    const route = objects[kind].get(key);
    const parents = attachments.get(routeKey(kind, key))?.parents ?? [];
    if (route === undefined || parents.length === 0) return;
    const open = parents
      .flatMap((parent) => guards.accessAt(routeKey(kind, key), parent))
      .find((each) => each.kind === "excepted");
    if (open)
      yield `${kind} ${key} has no guard of its own in spec.rules[${open.rule}], so unauthenticated clients reach its backends; give it a guard, or ${publicLabelText}`;
    const hosts = parents.flatMap(({ listeners }) => listeners.flatMap((each) => each.hosts));
    if (
      route.metadata.namespace !== metadata.namespace &&
      !route.spec.hostnames?.length &&
      hosts.some((host) => host.startsWith("*"))
    )
      yield `${kind} ${key} of another namespace has no hostnames, so it can capture paths such as /login on the guarded hosts; add hostnames to this exception`;
  }

  /** The virtual hosts that get requests for a hostname, among those on which the filter has such exceptions. */
  const hostsServing = (hostname: string, filter: string): readonly VirtualHost[] =>
    [...(exceptedHosts.get(filter) ?? [])].flatMap((key) => {
      const { routeTable, host } = parseVirtualHostKey(key);
      const ownerOf = () =>
        [hostname, ...widerHostnames(hostname)].find((each) => virtualHosts.get(virtualHostKey(routeTable, each)));
      return coversHostname(hostname, host) || (coversHostname(host, hostname) && ownerOf() === host)
        ? (virtualHosts.get(key) ?? [])
        : [];
    });

  /** Whether a route serves an exempt host only because it also serves guarded ones, and has no other guard there. */
  function isExposed(route: Route, host: VirtualHost, excepted: readonly string[], filter: string): boolean {
    if (!isUserWrittenRule(route) || route.action.kind !== "forward" || isForAcmeChallenges(route)) return false;
    if (route.unlistedHosts) return false;
    const [kind, key] = [
      route.origin.kind === "GRPCRoute" ? "GRPCRoute" : "HTTPRoute",
      keyOfOrigin(route.origin),
    ] as const;
    const isExcepted = (name: string) => excepted.some((each) => coversHostname(each, name));
    const object = objects[kind].get(key);
    if (object?.metadata.labels?.[publicLabel] === "true" || object?.spec.hostnames?.some(isExcepted)) return false;
    const parents = attachments.get(routeKey(kind, key))?.parents ?? [];
    if (parents.every(({ listeners }) => listeners.every(({ hosts }) => hosts.every(isExcepted)))) return false;
    return parents
      .flatMap((parent) => guards.accessAt(routeKey(kind, key), parent))
      .filter(({ rule, routeTable }) => routeTable === host.routeTable && route.origin.field === `spec.rules[${rule}]`)
      .flatMap(({ passages = [] }) => passages)
      .some(({ passed }) => {
        const guarding = passed.filter(({ effect }) => effect === "guards").map((each) => each.filter);
        const isSkipped = (each?: RequestFilter) => each?.except?.some(({ hostnames }) => hostnames?.some(isExcepted));
        return guarding.some((each) => titleOf(each) === filter) && guarding.every(isSkipped);
      });
  }

  function* hostnameWarnings(hostname: string, excepted: readonly string[], filter: string): Generator<string> {
    const opened = hostsServing(hostname, filter).flatMap((host) =>
      reachableRoutes(host).filter((route) => isExposed(route, host, excepted, filter)),
    );
    const names = [...new Set(opened.map(({ origin }) => exceptedRouteKey(origin)))].toSorted();
    if (names.length > 0)
      yield `unauthenticated requests for ${hostname} reach routes that do not list that hostname: ${formatList(names)}; give each its own hostnames, or ${publicLabelText}`;
  }

  return function* (filter: ExceptionOwner): Generator<Problem> {
    const { except = [] } = filter.spec;
    if (except.length === 0 || !restrictsClients(filter)) return;
    const excepted = except.flatMap(({ hostnames = [] }) => hostnames);
    for (const [entry, { routes = [], hostnames = [], path, methods, clientCIDRs }] of except.entries()) {
      // An entry with several fields is narrow on purpose.
      if ((path ?? methods ?? clientCIDRs) !== undefined || (routes.length > 0 && hostnames.length > 0)) continue;
      const at = (field: string) => (message: string) =>
        warningOf("open-exception", message, `spec.except[${entry}].${field}`);
      for (const [index, ref] of routes.entries())
        for (const kind of exceptedRouteKindsOf(ref))
          yield* routeWarnings(kind, objectKey(ref.namespace ?? filter.metadata.namespace ?? "", ref.name), filter).map(
            at(`routes[${index}]`),
          );
      for (const [index, hostname] of hostnames.entries())
        yield* hostnameWarnings(hostname, excepted, `${filter.kind} ${storeKeyOf(filter)}`).map(
          at(`hostnames[${index}]`),
        );
    }
  };
}
