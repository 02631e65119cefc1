// A rule that rewrites `/open` to `/` would serve `/open/admin` without the guard that `/admin` has at the same backend.
// So it refuses those requests. If all its paths lead there, its author has chosen them, and only gets a warning.
import type { BackendObjectReference } from "@gatewright/crd-types/gateway/v1";
import {
  backendsOf,
  destinationOf,
  isClosed,
  isStandIn,
  keyOfOrigin,
  type PathChange,
  pathChangeOf,
  type PathMatch,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { deepEqual, literalPrefix } from "../../core/lib/index.ts";
import {
  admitsOthers,
  conditionOfPath,
  type Guards,
  guardsOfRoutes,
  holds,
  pathsAtBackend,
  pathsLeadingTo,
} from "../../access/index.ts";
import { ignoringParameters } from "../../filters/index.ts";
import { backendKeyOf } from "../backends/index.ts";
import { routeKey, type RouteObjects } from "../route-objects.ts";
import { covers } from "./exceptions.ts";

type Guarded = { readonly route: Route; readonly guards: Guards };
type Detour = NonNullable<Route["detours"]>[number];

/** Each refusal is a route of Envoy. Beyond this number, a rule only gets the warning. */
const maxRefusals = 64;

export function withDetours(host: VirtualHost, objects: RouteObjects | undefined): VirtualHost {
  const all = host.routes.some(pathChangeOf) ? guardsOfRoutes(host) : [];
  const guarded = all
    .filter(
      ({ route, guards }) => route.origin.kind.endsWith("Route") && guards.some.some((each) => each.choosesClients),
    )
    .flatMap((each) => destinationsOf(each.route, host, objects).map((destination) => ({ ...each, destination })));
  if (guarded.length === 0) return host;
  const byDestination = Map.groupBy(guarded, ({ destination }) => destination);
  const routes = all.map((own): Route => {
    const change = pathChangeOf(own.route);
    if (change === undefined) return own.route;
    const detours = destinationsOf(own.route, host, objects)
      .values()
      .flatMap((destination) => byDestination.get(destination) ?? [])
      .filter(({ guards }) => admitsOthers(own.guards, guards))
      .flatMap((other) => detourOf(own, change, other, host))
      .take(maxRefusals + 1)
      .map((detour, index) => (index < maxRefusals ? detour : { past: detour.past }))
      .toArray();
    return detours.length === 0 ? own.route : { ...own.route, detours };
  });
  return { ...host, routes };
}

/** The backends of a rule. A fixed refusal keeps its requests from those of the rule that would get them otherwise. */
function destinationsOf(route: Route, host: VirtualHost, objects: RouteObjects | undefined): readonly string[] {
  const { action, origin, match } = route;
  if (!isClosed(action) && !backendsOf(route).some(({ isMerged }) => isMerged))
    return backendsOf(route).map(destinationOf);
  const key = routeKey(origin.kind === "GRPCRoute" ? origin.kind : "HTTPRoute", keyOfOrigin(origin));
  const rules: readonly { readonly backendRefs?: readonly BackendObjectReference[] }[] =
    objects?.get(key)?.object.spec.rules ?? [];
  const { backendRefs = [] } = rules.find((_, index) => origin.field === `spec.rules[${index}]`) ?? {};
  if (backendRefs.length > 0 || isStandIn(action))
    return backendRefs.flatMap((ref) => backendKeyOf(ref, origin.namespace) ?? []);
  const wider = host.routes.find((each) => each.action.kind === "forward" && covers(each.match.path, match.path));
  return wider && !pathChangeOf(wider) ? backendsOf(wider).map(destinationOf) : [];
}

function detourOf(own: Guarded, change: PathChange, other: Guarded, host: VirtualHost): readonly Detour[] {
  const [
    { match, origin },
    {
      origin: past,
      match: { marks: _, ...guarded },
    },
  ] = [own.route, other.route];
  const target = pathsAtBackend(guarded.path, pathChangeOf(other.route));
  if (target === undefined || deepEqual(origin, past)) return [];
  if (match.method && guarded.method && match.method !== guarded.method) return [];
  const leading = pathsLeadingTo(target, match.path, change);
  if (leading.kind === "none") return [];
  // Two logins of different kinds are two ways in, and neither admits strangers.
  const isLaxer = !own.guards.isGuarded || !admitsOthers(other.guards, own.guards);
  if (leading.kind !== "some") {
    // The usual way to open a part of a guarded application is a rule for that part.
    const isPart = covers(target, { kind: "prefix", value: "/" }) || covers(guarded.path, match.path);
    const isMeant = leading.kind === "all" && isPart && !deepEqual(target, pathsAtBackend(match.path, change));
    return isLaxer && !isMeant && !isStandIn(other.route.action) ? [{ past }] : [];
  }
  const value = isLaxer ? ignoringParameters(leading.pattern) : undefined;
  const isSettled = hasOwnRule(own.route, change, target, host);
  if (value === undefined) return isSettled ? [] : [{ past }];
  return [{ past, refused: { ...guarded, path: { kind: "regex", value } }, ...(isSettled && { isSettled }) }];
}

const startOf = ({ kind, value }: PathMatch): string =>
  kind === "regex" ? literalPrefix(value.replace("(?i)", "")) : value;

/** Whether an earlier rule takes the usual spelling of the path that leads to the target. */
function hasOwnRule(route: Route, change: PathChange, target: PathMatch, { routes }: VirtualHost): boolean {
  const { path } = route.match;
  const rest = startOf(target).slice(pathsAtBackend(path, change)?.value.length);
  const sent = new Map([["path", [`${startOf(path)}/${rest}`.replaceAll(/\/+/g, "/")]]]);
  return routes.find((each) => each === route || holds(conditionOfPath(each.match.path), sent)) !== route;
}
