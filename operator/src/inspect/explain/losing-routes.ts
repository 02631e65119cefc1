// Says, for `explain`, why each other route does not get a request: it is not attached, does not match, or has a lower
// precedence. In a reason, `by` is the deciding criterion, and `distance` sorts near misses first.
import { create } from "@bufbuild/protobuf";
import { RouteMatchSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import {
  comparePrecedence,
  compareSpecificity,
  coversHostname,
  decidingCriterion,
  isEmptyShare,
  type ParentView,
  type PrecedenceKey,
  routesWithinShare,
  ruleLabelOf,
} from "../../gatewayapi/index.ts";
import { isSubstituteResponse, type Route } from "../../core/ir/index.ts";
import { compareText, editDistance, fieldOf, listOf, textOf } from "../../core/lib/index.ts";
import { buildMatch } from "../../xds/index.ts";
import {
  type ExplainContext,
  isSameRef,
  isVisible,
  namespaceOf,
  type ObjectFieldRef,
  originToRef,
  parseRef,
  stepSourceOf,
} from "./context.ts";
import type { RequestPosition } from "./draft.ts";
import type { Criterion, LosingRoute } from "./explanation.ts";
import { problemsOfRule, routeKeyOf, routeKinds } from "./problems.ts";
import { getStoredObject } from "../overview/index.ts";
import { findMismatch, isGrpc, type ReplayRequest } from "./replay/index.ts";

type LossReason = {
  readonly by: Criterion;
  readonly text: string;
  readonly distance: number;
  /** How much the route's path or host differs from the request's, from 0 to 1. It breaks ties of `distance`. */
  readonly difference?: number;
};
type Loser = LossReason & { readonly ref: ObjectFieldRef; readonly route: string };

/** Ranks the reasons. Low numbers are listed first, since the user most likely expected such a route to win. */
const distances = { detached: 0, typo: 1, preceded: 2, condition: 3, path: 4, elsewhere: 5, otherHost: 6 };

/** Only this many characters of a path or host are compared. */
const maxCompared = 64;

function relativeEditDistance(expected: string, actual: string): number {
  const [left = "", right = ""] = [expected, actual].map((text) => text.slice(0, maxCompared).toLowerCase());
  return editDistance(left, right) / Math.max(left.length, right.length, 1);
}

/** How far a request's path is from a route's match. A prefix is compared with as many segments as it has. */
function pathMismatchDistance(
  { match: { path } }: Route,
  request: ReplayRequest,
): Pick<LossReason, "distance" | "difference"> {
  const segments = request.path.replace(/\?.*/, "").split("/");
  const compared = path.kind === "exact" ? segments : segments.slice(0, path.value.split("/").length);
  const difference = relativeEditDistance(path.value, compared.join("/"));
  return { distance: difference <= 0.25 ? distances.typo : distances.path, difference };
}

/** Whether a route of another port would forward this request there. One that only redirects is no near miss. */
const wouldForward = ({ rules }: ExplainContext, { request }: RequestPosition, ref: ObjectFieldRef): boolean =>
  request === undefined ||
  (rules.get(routeKeyOf(ref))?.rules ?? []).some(({ routes }) =>
    routes.some(({ route }) => route.action.kind !== "redirect" && routeMismatch(route, request) === undefined),
  );

export const routeMismatch = ({ match }: Route, request: ReplayRequest) =>
  findMismatch(create(RouteMatchSchema, buildMatch(match)), request);

export const routeHostnames = ({ store }: ExplainContext, ref: ObjectFieldRef): readonly string[] =>
  listOf(fieldOf(fieldOf(getStoredObject(store, ref), "spec"), "hostnames")).map(textOf);

/** Names a route for people: `demo/shop/cart/0` becomes `demo/shop, rule cart`. */
export function routeLabel(route: string): string {
  const [namespace, name, rule, match = "0"] = route.replace(/ (?:without|like) .*/, "").split("/");
  return `${namespace}/${name}${rule === undefined ? "" : `, rule ${rule}`}${match === "0" ? "" : `, match ${match}`}`;
}

const listRouteRefs = ({ store }: ExplainContext, kinds = routeKinds): readonly ObjectFieldRef[] =>
  kinds.flatMap((kind) => [...store.objects[kind].keys()].map((key) => ({ kind, key })));

/** Why each other route does not get the request. Only the rules of routes for its host are compared. */
export function findLosingRoutes(
  context: ExplainContext,
  position: RequestPosition,
): { readonly lost: readonly LosingRoute[]; readonly moreLost: number } {
  const { maxLost = 50 } = context;
  if (maxLost === 0) return { lost: [], moreLost: 0 };
  const winner = position.winner
    ? rankRoute(context, position, position.winner)
    : findWinningL4Route(context, position);
  const losers = listRouteRefs(context)
    .filter((ref) => isVisible(context, ref))
    .flatMap((ref): readonly Loser[] => {
      const ranking = rankAttachedRoute(context, position, ref);
      if (ranking === undefined) return [{ ref, route: ref.key, ...notOnListenerReason(context, position, ref) }];
      if (position.request !== undefined) return losingRules(context, position, position.request, ranking, winner);
      return winner === undefined || isSameRef(winner.ref, ref)
        ? []
        : [{ ref, route: ref.key, ...lowerPrecedenceReason(context, winner, ranking) }];
    })
    .toSorted(
      (left, right) =>
        left.distance - right.distance ||
        (left.difference ?? 0) - (right.difference ?? 0) ||
        compareText(left.ref.key, right.ref.key),
    );
  const lost = losers
    .slice(0, maxLost)
    .map(({ ref, route, by, text }) => ({ route, label: routeLabel(route), by, text, ...stepSourceOf(context, ref) }));
  return { lost, moreLost: losers.length - lost.length };
}

type CompetingRoute = PrecedenceKey & { readonly ref: ObjectFieldRef };

const neutralRank = {
  path: "prefix",
  pathLength: 0,
  hasMethod: false,
  headerCount: 0,
  queryParamCount: 0,
  rule: 0,
  match: 0,
} as const;

/** What decides a route's precedence; undefined unless it is attached to the request's listener for its host. */
function rankAttachedRoute(
  context: ExplainContext,
  position: RequestPosition,
  ref: ObjectFieldRef,
): CompetingRoute | undefined {
  if (hostOwnershipReason(context, position, ref) !== undefined) return undefined;
  const { listener, routeTable, host } = position;
  const key = routeKeyOf(ref);
  const [statedHost] = (context.attachments.get(key)?.parents ?? [])
    .filter(({ parent }) => (listener?.parent ?? parent) === parent)
    .flatMap(({ listeners }) => listeners)
    .filter(
      (attached) => attached.routeTable === routeTable && (listener?.name ?? attached.listener) === attached.listener,
    )
    .flatMap(({ hosts, statedHosts }) => statedHosts.filter((_, index) => coversHostname(hosts[index] ?? "", host)))
    .toSorted(compareSpecificity);
  return statedHost === undefined
    ? undefined
    : { ref, key: ref.key, statedHost, createdAt: context.rules.get(key)?.createdAt ?? "", rank: neutralRank };
}

/** Why `hostOwners` keeps a route from the host, which may be one of many that the route's wildcard matches. */
function hostOwnershipReason(
  { hostShares, rules }: ExplainContext,
  { entry, host }: RequestPosition,
  ref: ObjectFieldRef,
): LossReason | undefined {
  if (entry?.owner.kind !== "Gateway" || ref.kind === "TCPRoute" || ref.kind === "UDPRoute") return undefined;
  const namespace = namespaceOf(ref.key);
  const share = hostShares.shareOf(entry.owner.key, namespace, host);
  if (share === "all") return undefined;
  const routes = rules.get(routeKeyOf(ref))?.rules.flatMap((rule) => rule.routes) ?? [];
  if (routesWithinShare(share, routes).length > 0) return undefined;
  const text = isEmptyShare(share)
    ? `hostOwners does not give ${host} to namespace ${namespace}`
    : `hostOwners gives namespace ${namespace} only ${share.join(", ")} of ${host}, and the route matches more`;
  return { by: "host-owner", text, distance: distances.detached };
}

function rankRoute(
  context: ExplainContext,
  position: RequestPosition,
  { origin, name }: Route,
): CompetingRoute | undefined {
  const ranking = rankAttachedRoute(context, position, originToRef(origin));
  const ranked = context.rules
    .get(routeKeyOf(originToRef(origin)))
    ?.rules.flatMap(({ routes }) => routes)
    .find(({ route }) => route.name === name.replace(/ like .*/, ""));
  return ranking && ranked && { ...ranking, rank: ranked.rank };
}

/**
 * The TCPRoute, TLSRoute or UDPRoute behind a filter chain. It is found again here, because Envoy is not sent its name.
 */
export const findWinningL4Route = (context: ExplainContext, position: RequestPosition): CompetingRoute | undefined =>
  listRouteRefs(context, ["TLSRoute", "TCPRoute", "UDPRoute"])
    .flatMap((ref) => {
      const rules = context.rules.get(routeKeyOf(ref));
      return ((rules?.tcp ?? rules?.udp) && rankAttachedRoute(context, position, ref)) ?? [];
    })
    .toSorted(comparePrecedence)[0];

function losingRules(
  context: ExplainContext,
  position: RequestPosition,
  request: ReplayRequest,
  ranking: CompetingRoute,
  winner: CompetingRoute | undefined,
): readonly Loser[] {
  return (context.rules.get(routeKeyOf(ranking.ref))?.rules ?? []).flatMap(({ routes }, index, rules) => {
    const ref = { ...ranking.ref, field: `spec.rules[${index}]` };
    if (winner !== undefined && isSameRef(winner.ref, ref) && winner.rank.rule === index) return [];
    const invalidRuleReason = (): LossReason => {
      const [problem] = problemsOfRule(context, ref, position.entry?.owner.key ?? "");
      return { by: "invalid", text: problem?.message ?? "it is not sent to Envoy", distance: distances.condition };
    };
    if (routes.length === 0) return [{ ref, route: `${ref.key}/${ruleLabelOf(rules, index)}`, ...invalidRuleReason() }];
    const userRoutes = routes.filter(({ route }) => !route.skips);
    return userRoutes.map(({ route, rank }): Loser => {
      const loserIdentity = { ref, route: route.name };
      const mismatch = routeMismatch(route, request);
      if (mismatch !== undefined)
        return {
          ...loserIdentity,
          ...mismatch,
          ...(mismatch.by === "path" ? pathMismatchDistance(route, request) : { distance: distances.condition }),
        };
      if (position.winner?.origin.kind === "Gateway")
        return {
          ...loserIdentity,
          by: "host-owner",
          text: `another listener owns ${position.host}`,
          distance: distances.detached,
        };
      const candidate = { ...ranking, rank };
      if (rank.takesAnyCall && !isGrpc(request) && outranksWinner(candidate, winner))
        return {
          ...loserIdentity,
          by: "header",
          text: "it shares its host with an HTTPRoute, and so takes only gRPC calls",
          distance: distances.condition,
        };
      if (winner && comparePrecedence(winner, candidate) <= 0)
        return { ...loserIdentity, ...lowerPrecedenceReason(context, winner, candidate) };
      return {
        ...loserIdentity,
        ...(isSubstituteResponse(route.action) ? invalidRuleReason() : divertedToGuardReason),
      };
    });
  });
}

const divertedToGuardReason: LossReason = {
  by: "path",
  text: "matches too, but the backend may read the request as one for a guarded rule",
  distance: distances.preceded,
};

const outranksWinner = (candidate: CompetingRoute, winner: CompetingRoute | undefined): boolean =>
  winner === undefined || comparePrecedence(candidate, winner) < 0;

const pathKinds = { exact: "an exact path", regex: "a regular expression", prefix: "a prefix" };

function lowerPrecedenceReason(context: ExplainContext, winner: CompetingRoute, loser: CompetingRoute): LossReason {
  const by = decidingCriterion(winner, loser);
  const areGrpc = winner.ref.kind === "GRPCRoute" && loser.ref.kind === "GRPCRoute";
  const winningHost = isVisible(context, winner.ref) ? winner.statedHost : "a more specific hostname";
  const reasons = {
    host: `a route for ${winningHost} precedes one for ${loser.statedHost === "*" ? "any host" : loser.statedHost}`,
    "path-kind": areGrpc
      ? "a match of both service and method precedes it"
      : `${pathKinds[winner.rank.path]} precedes ${pathKinds[loser.rank.path]}`,
    length: areGrpc
      ? "a named service precedes a named method, and a longer name a shorter one"
      : "the longer path wins",
    method: "a match with a method precedes one without",
    header: "the match with more headers wins",
    query: "the match with more query parameters wins",
    grpc: "a GRPCRoute precedes an HTTPRoute for gRPC calls",
    age: "the older route wins",
    name: "among routes of the same age, the first by namespace and name wins",
    place: "the earlier rule wins",
  };
  return { by: by === "grpc" ? "header" : by, text: `matches too, but ${reasons[by]}`, distance: distances.preceded };
}

export function describeMissingParent({ store }: ExplainContext, ref: ObjectFieldRef): string {
  const spec = fieldOf(getStoredObject(store, ref), "spec");
  const reasons = [];
  const wantsDefault = fieldOf(spec, "useDefaultGateways") === "All";
  if (!wantsDefault || listOf(fieldOf(spec, "parentRefs")).length > 0)
    reasons.push("its parentRefs name no existing parent that Gatewright serves");
  if (wantsDefault) reasons.push("no Gateway has defaultScope: All where its class allows that");
  return reasons.join(", and ");
}

function notOnListenerReason(context: ExplainContext, position: RequestPosition, ref: ObjectFieldRef): LossReason {
  const { entry, host } = position;
  const hostnames = routeHostnames(context, ref);
  if (
    hostnames.length > 0 &&
    entry?.owner.kind !== "Service" &&
    !hostnames.some((hostname) => coversHostname(hostname, host))
  )
    return {
      by: ref.kind === "TLSRoute" ? "sni" : "host",
      text: `is only for ${hostnames.join(", ")}`,
      distance: distances.otherHost,
      difference: Math.min(...hostnames.map((hostname) => relativeEditDistance(hostname, host))),
    };
  const distance = hostnames.length > 0 ? distances.detached : distances.elsewhere;
  const parents = context.attachments.get(routeKeyOf(ref))?.parents ?? [];
  if (parents.length === 0)
    return { by: "not-attached", text: `is not attached: ${describeMissingParent(context, ref)}`, distance };
  const parentsAtEntry = parents.filter(
    ({ parent, gateway }) =>
      entry === undefined ||
      (entry.owner.kind === "Service" ? isSameRef(parseRef(parent), entry.owner) : gateway === entry.owner.key),
  );
  if (parentsAtEntry.length === 0)
    return {
      by: "gateway",
      text: `belongs to ${[...new Set(parents.map(({ parent }) => parent))].join(", ")}`,
      distance: distances.elsewhere,
    };
  const ports = new Set(parentsAtEntry.flatMap(({ listeners }) => listeners.map(({ port }) => port)));
  const refused = parentsAtEntry.find(({ listeners }) => listeners.length === 0)?.accepted;
  if (entry !== undefined && ports.has(entry.port))
    return (
      hostOwnershipReason(context, position, ref) ?? {
        ...samePortLossReason(context, position, parentsAtEntry),
        distance,
      }
    );
  if (refused !== undefined)
    return {
      by: "not-attached",
      text: `is not attached: ${refused.message} [${refused.reason}]`,
      distance: distances.detached,
    };
  return {
    by: "port",
    text: `is attached to ${ref.kind === "UDPRoute" ? "UDP " : ""}port ${[...ports].join(", ")}`,
    distance: wouldForward(context, position, ref) ? distance : distances.elsewhere,
  };
}

function samePortLossReason(
  context: ExplainContext,
  { entry, listener, host }: RequestPosition,
  parents: readonly ParentView[],
): Omit<LossReason, "distance"> {
  if (entry?.owner.kind === "Service") return { by: "client", text: "does not apply to clients in this namespace" };
  const attached = (entry?.listeners ?? []).filter(({ parent, name }) =>
    parents.some((view) => view.parent === parent && view.listeners.some((each) => each.listener === name)),
  );
  if (attached.length === 0)
    return { by: "port", text: "is attached to the same port of the other transport protocol" };
  const covering = attached.find(({ hostname = "*" }) => coversHostname(hostname, host));
  if (covering === undefined)
    return { by: "host", text: `its listener is not for ${host || "connections without SNI"}` };
  if (!covering.programmable || (listener?.closesHost && attached.includes(listener)))
    return { by: "not-attached", text: "its listener is not served" };
  if (listener === undefined) return { by: "sni", text: "the connection does not reach its listener" };
  const other = isVisible(context, parseRef(listener.parent)) ? `listener ${listener.name}` : "another listener";
  return listener.protocol === "HTTP"
    ? { by: "host-owner", text: `is not attached to ${other}, which owns ${host}` }
    : { by: "sni", text: `is not attached to ${other}, which the SNI selects` };
}
