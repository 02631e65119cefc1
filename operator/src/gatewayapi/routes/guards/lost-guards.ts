// Finds the rules that a lost guard closes, and says how to open them. `holds` finds the losses. See
// docs/reference/require-guards.md#a-lost-guard
import type { TrafficExtensionSpec } from "@gatewright/crd-types/extensions/v1alpha1";
import { coversPaths, pathsOverlap } from "../../../access/index.ts";
import {
  coversHost,
  exceptedRouteKey,
  failClosedCausesOf,
  type RequestFilter,
  type Route,
  routeBackendsOf,
} from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import { namespaceOf } from "../../../core/kubernetes-facts/index.ts";
import { asksForCredentials, isFilterOf, lua, traitsOf } from "../../../filters/index.ts";
import { anyHost, intersectHostnames } from "../../attach/index.ts";
import { backendOfCluster } from "../../backends/index.ts";
import {
  canReplace,
  describeLossAt,
  type GuardLoss,
  type GuardRole,
  kindAndKeyOf,
  namespaceOfName,
} from "../../guard-losses.ts";
import { parseRouteKey, publicLabel } from "../../route-objects.ts";
import type {
  AttachedListener,
  AttachmentView,
  ListenerGroup,
  ListenerView,
  ParentView,
  RulesView,
  TakenListener,
} from "../../views.ts";
import { rulesCopiedBy } from "../matches/copies.ts";
import { type AccessReader, type AccessSources, publicRulesAnnotation, type RuleAccess } from "./route-access.ts";

/** Code counts as a guard only by its label, which says that it refuses unauthenticated clients. */
export function guardRoleOf(filter: RequestFilter): GuardRole {
  const { authenticates, runsCode, changesAnyHeader } = traitsOf(filter);
  return (authenticates ?? runsCode ?? changesAnyHeader) ? "authentication" : "authorization";
}

export const isLoginScriptFilter = (filter: RequestFilter): boolean =>
  isFilterOf(lua, filter) && asksForCredentials(filter.config);

export const extensionRoleOf = ({ phase }: TrafficExtensionSpec): GuardRole =>
  phase === "AUTHZ" ? "authorization" : "authentication";

export const requiresCertificate = ({ clients, passthrough }: ListenerView): boolean =>
  clients?.accept === "valid" && !passthrough;

/** A public rule admits every client, which says nothing about the encryption of its requests. */
const mayBeLiftedBy = (route: string, { guard, role }: GuardLoss): boolean =>
  ["authentication", "authorization", "script"].includes(role) &&
  namespaceOfName(guard) === namespaceOf(parseRouteKey(route).key);

/** A loss at its former target. */
type PlacedLoss = { readonly target: string; readonly loss: GuardLoss };

/** A rule that is closed at one listener. `isPartial`: only for some of its hosts there. */
export type LostAccess = RuleAccess & PlacedLoss & { readonly isPartial?: boolean };

export type LostGuardReader = {
  readonly lostAt: (routeKey: string, parent: ParentView) => readonly LostAccess[];
  /** Whether a route is served, and needs a guard that it has lost for none of its rules. */
  readonly isMadeGood: (routeKey: string, loss: GuardLoss) => boolean;
};

type LostGuardSources = Pick<AccessSources, "rules" | "declaredGuards"> & {
  readonly losses: Table<readonly GuardLoss[]>;
  readonly attachments: Table<AttachmentView>;
  readonly accessAt: AccessReader;
  readonly listenerGroups: Table<ListenerGroup>;
  readonly takenListeners?: Table<readonly TakenListener[]> | undefined;
};

const backendsOf = ({ rules, tcp, reencrypted, udp }: RulesView, rule: number) =>
  [
    ...(rules[rule]?.routes ?? []).flatMap(({ route }) => routeBackendsOf(route)),
    ...[tcp, reencrypted].flatMap((each) => each?.backends ?? []),
    ...(udp ? [udp] : []),
  ].flatMap(({ cluster }) => (cluster === undefined ? [] : (backendOfCluster(cluster) ?? [])));

/** Whether the guard let all requests of a route pass on these hosts. */
const wasLeftOpen = ({ within, except = [] }: GuardLoss, { origin, match }: Route, hosts: readonly string[]): boolean =>
  within?.every((path) => !pathsOverlap(path, match.path)) === true ||
  except.some(
    ({ routes, hostnames, path }) =>
      (routes?.includes(exceptedRouteKey(origin)) ?? true) &&
      (path === undefined || coversPaths(path, match.path)) &&
      hosts.every((host) => hostnames?.some((each) => coversHost(each, host)) ?? true),
  );

export function createLostGuardReader(graph: Graph, sources: LostGuardSources): LostGuardReader {
  const { losses, rules, attachments, accessAt, declaredGuards } = sources;
  // Hosts and statuses depend on single targets only in the few namespaces that have a loss.
  const hasLosses = graph.join<true>("namespacesWithLosses", {
    keysOf: [graph.index("lossesOfNamespace", losses, (_, target) => [namespaceOfName(target)])],
    compute: () => true,
  });
  const lossesAt = (target: string): readonly PlacedLoss[] =>
    hasLosses.get(namespaceOfName(target))
      ? (losses.get(target) ?? []).flatMap((loss) => (loss.role === "tls" ? [] : { target, loss }))
      : [];

  /** Whether a loss at this part of its target concerns a rule, and nothing takes the guard's place there. */
  function closes(
    route: string,
    gateway: string,
    at: AttachedListener,
    access: RuleAccess,
    loss: GuardLoss,
    part: string,
  ) {
    const { guard, role, parts, newParts, ports } = loss;
    const wasHeld = parts?.includes(part) ?? true;
    if (!wasHeld && (!newParts?.includes(part) || access.kind === "guarded")) return false;
    if (ports?.includes(at.port) === false) return false;
    const namespace = namespaceOfName(guard);
    if (access.isPublic && mayBeLiftedBy(route, loss)) return false;
    const routes = rules.get(route)?.rules[access.rule]?.routes.map((each) => each.route) ?? [];
    if (routes.length > 0 && routes.every((each) => wasLeftOpen(loss, each, at.hosts))) return false;
    const hasExtension = (declaredGuards.get(`Gateway ${gateway}`) ?? []).some(
      (each) =>
        each.isDeclared &&
        canReplace(each.role, role) &&
        namespaceOf(each.key) === namespace &&
        each.ports.includes(at.port) &&
        (each.ofService ?? each.gate) === undefined,
    );
    const { passages = [] } = access;
    // A rule that fails for another reason does not show which guards it has.
    if (passages.length === 0) return routes.some(({ action }) => failClosedCausesOf(action).length > 0);
    return (
      !hasExtension &&
      !passages.every(({ passed }) =>
        passed.some(
          ({ effect, filter }) =>
            filter?.origin?.namespace === namespace &&
            (effect === "guards" || (effect === "unknown" && role === "authorization")
              ? canReplace(guardRoleOf(filter), role)
              : role === "script" && isLoginScriptFilter(filter)),
        ),
      )
    );
  }

  /**
   * The hosts that have fallen to a listener from the one that had a guard. A narrower listener has taken its hosts on
   * purpose.
   */
  function fallenHosts({ parent, gateway }: ParentView, at: AttachedListener, { listener: former }: GuardLoss) {
    if (former?.gateway !== gateway || former.port !== at.port) return [];
    if (!coversHost(listenerOf(parent, at)?.hostname ?? anyHost, former.hostname)) return [];
    return at.hosts.flatMap((host) => intersectHostnames(host, former.hostname) ?? []);
  }

  const listenerOf = (parent: string, { listener }: AttachedListener) =>
    sources.listenerGroups.get(parent)?.listeners.find(({ name }) => name === listener);

  /** Like `closes`, for a loss that a route has from a listener. */
  function closesFallen(route: string, parent: ParentView, at: AttachedListener, access: RuleAccess, loss: GuardLoss) {
    const [hosts, now] = [fallenHosts(parent, at, loss), listenerOf(parent.parent, at)];
    if (hosts.length === 0 || now === undefined) return false;
    const hasOwnLogin =
      requiresCertificate(now) ||
      now.filters?.some((each) => each.origin === undefined && traitsOf(each).authenticates);
    if (
      hasOwnLogin &&
      canReplace("authentication", loss.role) &&
      namespaceOfName(parent.parent) === namespaceOfName(loss.guard)
    )
      return false;
    return closes(route, parent.gateway, { ...at, hosts }, access, loss, "");
  }

  /** The rules of a route at each listener of a parent. */
  const accessesOf = (route: string, parent: ParentView) =>
    parent.listeners.flatMap((at) => accessAt(route, { ...parent, listeners: [at] }).map((access) => ({ at, access })));

  function lostAt(route: string, parent: ParentView): readonly LostAccess[] {
    const view = rules.get(route);
    if (view === undefined) return [];
    const { ofRoute = [], ofListeners = [] } = Object.groupBy(
      lossesAt(kindAndKeyOf(parseRouteKey(route))),
      ({ loss }) => (loss.listener ? "ofListeners" : "ofRoute"),
    );
    const ofParent = lossesAt(parent.parent);
    const isOfSet = parent.parent.startsWith("ListenerSet ");
    // The guards of a whole Gateway also hold the listeners of its ListenerSets.
    const ofGateway = isOfSet ? lossesAt(`Gateway ${parent.gateway}`) : [];
    const ofWider = (isOfSet ? (sources.takenListeners?.get(parent.parent) ?? []) : []).flatMap(
      ({ by, parent: wider, name }) => lossesAt(wider).map((each) => ({ ...each, by, part: name })),
    );
    const mayBeAtBackends = view.clusters.some(({ origin }) => hasLosses.get(origin.namespace));
    if ([ofRoute, ofListeners, ofParent, ofGateway, ofWider].flat().length === 0 && !mayBeAtBackends) return [];
    return accessesOf(route, parent).flatMap(({ at, access }): LostAccess | [] => {
      if (access.kind === "no-backend") return [];
      const parentPart = parent.parent.startsWith("Service ") ? String(at.port) : at.listener;
      const candidates = [
        ...ofGateway.map((each) => ({ ...each, part: "" })),
        ...ofWider.filter(({ by }) => by === at.listener),
        ...ofParent.map((each) => ({ ...each, part: parentPart })),
        ...backendsOf(view, access.rule).flatMap((backend) =>
          lossesAt(kindAndKeyOf(backend)).map((each) => ({ ...each, part: String(backend.port) })),
        ),
        ...ofRoute.map((each) => ({ ...each, part: String(access.rule) })),
        // A copy of a rule had its guards from that rule.
        ...(access.kind === "guarded" ? [] : ofRoute).flatMap((each) =>
          rulesCopiedBy(access.rule, view).map((original) => ({ ...each, part: String(original) })),
        ),
      ];
      const found = candidates.find(({ loss, part }) => closes(route, parent.gateway, at, access, loss, part));
      if (found) return { ...access, target: found.target, loss: found.loss };
      const fallen = ofListeners.filter(({ loss }) => closesFallen(route, parent, at, access, loss));
      const isClosed = (host: string) => fallen.some(({ loss }) => coversHost(loss.listener?.hostname ?? "", host));
      return fallen[0] ? { ...access, ...fallen[0], isPartial: !at.hosts.every(isClosed) } : [];
    });
  }

  function isMadeGood(route: string, loss: GuardLoss): boolean {
    const all = (attachments.get(route)?.parents ?? []).flatMap((parent) =>
      accessesOf(route, parent).flatMap(({ at, access }) => {
        if (loss.listener === undefined) return closes(route, parent.gateway, at, access, loss, String(access.rule));
        return fallenHosts(parent, at, loss).length > 0 ? closesFallen(route, parent, at, access, loss) : [];
      }),
    );
    return all.length > 0 && !all.includes(true);
  }

  return { lostAt, isMadeGood };
}

/** The cause of a closed rule, and the lines that open it. `effect` says what becomes of its requests. */
export function describeLoss(route: string, { target, loss }: PlacedLoss, effect: string): string {
  // The mesh's default routes, whose names have a colon, are no objects that could be edited.
  const mayBePublic = mayBeLiftedBy(route, loss) && !parseRouteKey(route).key.includes(":");
  const declare = `, or declare the rule public with the route's label ${publicLabel}: "true" or its annotation ${publicRulesAnnotation}`;
  return describeLossAt(target, loss, effect) + (mayBePublic ? declare : "");
}
