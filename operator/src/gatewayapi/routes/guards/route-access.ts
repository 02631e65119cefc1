// Classifies each rule at each listener as guarded, declared public or unguarded, for `requireGuards` and warnings.
import {
  type ClientSettings,
  filtersOfRoute,
  keyOfOrigin,
  mapBackends,
  parseRouteTableKey,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  serviceChecksOf,
  type WeightedBackend,
  withBackendFilterLists,
} from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import type { Store } from "../../../core/store/index.ts";
import {
  accessVerdictOf,
  type BackendVerdict,
  backendVerdictsOf,
  type ClientNetwork,
  clientNetworkOf,
  declaredGuardJudgement,
  guardContextOf,
  guardLabel,
  issuerLimitsAccounts,
  judgeAddressList,
  judgeClientValidation,
  type Judgement,
  type PassedCheck,
  publicIssuerRemedy,
  type VerdictContext,
} from "../../../access/index.ts";
import { refuseAll, shortNameOf, traitsOf } from "../../../filters/index.ts";
import type { GuardRole } from "../../guard-losses.ts";
import { placeholderUid, publicLabel, type RouteObject, type RouteObjects } from "../../route-objects.ts";
import type { ListenerGroup, ListenerView, ParentView, RulesView, RuleView } from "../../views.ts";
import type { MistargetedGuardLookup } from "./missed-sections.ts";

/** The annotation that declares single rules public. It lists their names, with commas between them. */
export const publicRulesAnnotation = "gatewright.dev/public-rules";

export const publicRulesOf = (route?: Pick<RouteObject["object"], "metadata">): readonly string[] =>
  route?.metadata.annotations?.[publicRulesAnnotation]?.split(",").map((name) => name.trim()) ?? [];

/** A rule at one listener. */
export type RuleAccess = {
  readonly rule: number;
  readonly listener: string;
  readonly routeTable: string;
  /** Whether its route declares it public. */
  readonly isPublic: boolean;
  /** Who gets through to each backend of the rule. */
  readonly passages?: readonly BackendVerdict[];
} & (
  | /** `declared`: no guard, but the rule is public, solves an ACME challenge, or returns a fixed page to unauthenticated clients. `no-backend`: the rule forwards nothing. */
  { readonly kind: "guarded" | "declared" | "no-backend" }
  /** The rule has guards, but each of them exempts its whole route. */
  | { readonly kind: "excepted" }
  /** `remarks` say why the filters that its requests pass do not count. */
  | { readonly kind: "unguarded"; readonly remarks: readonly string[] }
);

/**
 * Evaluates access to the rules of a route at each listener of a parent that serves it. Only assumptions depend on
 * `network`.
 */
export type AccessReader = (routeKey: string, parent: ParentView, network?: ClientNetwork) => readonly RuleAccess[];

/** What a listener contributes to the guards of its routes. */
export type ListenerGuards = {
  readonly filters: readonly RequestFilter[];
  readonly addressLists: ListenerView["addressLists"];
  /** Its check of clients' certificates, if it has one. */
  readonly certificates: readonly Judgement[];
};

/** A TrafficExtension of phase AUTHN or AUTHZ. `ofService` is its key, if it runs only for a Service. */
export type ExtensionGuard = {
  readonly key: string;
  readonly role: GuardRole;
  /** Whether its author has declared that it refuses unauthenticated clients. */
  readonly isDeclared: boolean;
  readonly ports: readonly number[];
  readonly isForConnections: boolean;
  readonly ofService: string | undefined;
  /**
   * Set if it has exceptions: the filter that flags the requests which skip the extension. The analysis uses it in the
   * extension's place.
   */
  readonly gate?: RequestFilter;
};

/** The listeners that have filters or check connections, by `parentKey` and then by name. */
export const createListenerGuards = (
  graph: Graph,
  groups: Table<ListenerGroup>,
): Table<ReadonlyMap<string, ListenerGuards>> =>
  graph.join("listenerGuards", {
    keysOf: [
      graph.index("parentsWithGuards", groups, ({ listeners }, key) => (listeners.some(hasChecks) ? [key] : [])),
    ],
    compute: (key) =>
      new Map(
        groups
          .get(key)
          ?.listeners.filter(hasChecks)
          .map((each) => [each.name, guardsOfListener(each)]),
      ),
  });

const hasChecks = ({ filters, clients, addressLists }: ListenerView): boolean =>
  (filters ?? clients ?? addressLists) !== undefined;

/** Invalid TLS options keep all clients out. Like a check of certificates, that is no filter of the listener's author. */
export const invalidTlsJudgement: Judgement = { effect: "guards" };

function guardsOfListener(listener: ListenerView): ListenerGuards {
  const { filters = [], filtersBehindRefusal, addressLists, clients, passthrough } = listener;
  const certificates = [
    ...(clients && !passthrough ? [judgeClientValidation(clients)] : []),
    ...(filtersBehindRefusal ? [invalidTlsJudgement] : []),
  ];
  return { filters: filtersBehindRefusal ?? filters, addressLists, certificates };
}

export type AccessSources = {
  readonly routeObjects: RouteObjects;
  readonly rules: Table<RulesView>;
  readonly listenerGuards: Table<ReadonlyMap<string, ListenerGuards>>;
  readonly clientSettings: Table<ClientSettings>;
  /** The Gateways with `requireGuards`. */
  readonly requirements: Table<unknown>;
  readonly missedSection: MistargetedGuardLookup;
  /** Keyed by `Gateway namespace/name`. */
  readonly declaredGuards: Table<readonly ExtensionGuard[]>;
};

export function createAccessReader({ objects }: Store, sources: AccessSources): AccessReader {
  const contextOf = (
    listener: ListenerGuards | undefined,
    extensionGuards: readonly ExtensionGuard[],
    network: ClientNetwork,
  ): VerdictContext => ({
    filters: [
      ...extensionGuards.flatMap(({ ofService, gate }) => (ofService ? [] : (gate ?? []))),
      ...(listener?.filters ?? []),
    ],
    besides: (backend) => [
      ...(listener?.certificates ?? []),
      ...extensionGuards
        .filter(({ ofService }) => ofService === undefined || backend?.serviceExtensions?.includes(ofService))
        .filter(({ gate }) => gate === undefined)
        .map(judgeExtension),
    ],
    circumstancesOf: ({ origin }) => {
      const extension = extensionGuards.find(({ gate }) => gate && gate.origin === origin);
      if (extension) return { ...guardContextOf(undefined, network), isDeclared: extension.isDeclared };
      const object = origin?.kind === "HTTPFilter" ? objects.HTTPFilter.get(keyOfOrigin(origin)) : undefined;
      return object?.metadata.uid === placeholderUid ? undefined : guardContextOf(object, network);
    },
  });

  return (routeKey, { parent, gateway, listeners }, network = clientNetworkOf(sources.clientSettings.get(gateway))) => {
    const view = sources.rules.get(routeKey);
    if (view === undefined) return [];
    const object = sources.routeObjects.get(routeKey)?.object;
    const [labels, publicRules] = [object?.metadata.labels ?? {}, publicRulesOf(object)];
    // If a guard's `sectionName` matches no rule of the route, the guard may have been meant for any rule.
    const ruleSectionsMatch = view.missesGuard === undefined || sources.requirements.get(gateway) === undefined;
    const isPublic = ruleSectionsMatch && labels[publicLabel] === "true";
    const isDeclared = (rule: RuleView) =>
      (rule.name !== undefined && publicRules.includes(rule.name)) ||
      (labels[acmeSolverLabel] === "true" && forwardingRoutesOf(rule).every(isAcmeChallengeRoute));
    const declared = sources.declaredGuards.get(`Gateway ${gateway}`) ?? [];
    return listeners.flatMap(({ listener, routeTable, hosts }): readonly RuleAccess[] => {
      if (hosts.length === 0) return [];
      const own = sources.listenerGuards.get(parent)?.get(listener);
      const extensionGuards = declared.filter(({ ports }) => ports.includes(parseRouteTableKey(routeTable).port));
      if (view.tcp ?? view.udp)
        return [
          {
            rule: 0,
            listener,
            routeTable,
            isPublic,
            ...classifyAccess(connectionVerdicts(view, own, extensionGuards, network), isPublic),
          },
        ];
      const context = contextOf(own, extensionGuards, network);
      return view.rules.map((declaredRule, index) => {
        const rule = withServiceGates(declaredRule, extensionGuards);
        const isRequired = sources.requirements.get(gateway) !== undefined;
        const parentSectionsMatch = !isRequired || sources.missedSection(parent, rule) === undefined;
        const isOpen = (isPublic && parentSectionsMatch) || isDeclared(rule);
        // The requests of an invalid match fall through to other rules, where only the listener's guards are certain to
        // apply.
        const fallThrough = isRequired
          ? rule.reserves?.flatMap(({ route }) => backendVerdictsOf(route, context))
          : undefined;
        const mayBeExcepted = ruleSectionsMatch && parentSectionsMatch;
        const access = fallThrough
          ? classifyAccess(fallThrough, isOpen, mayBeExcepted)
          : classifyRuleAccess(rule, context, isOpen, mayBeExcepted);
        return { rule: index, listener, routeTable, isPublic: isOpen, ...access };
      });
    });
  };
}

/** Gives each backend the gates of its Service's extensions. */
function withServiceGates(rule: RuleView, extensionGuards: readonly ExtensionGuard[]): RuleView {
  if (!extensionGuards.some(({ ofService, gate }) => ofService && gate)) return rule;
  const withGates = (backend: WeightedBackend) => {
    const own = extensionGuards.filter(({ ofService = "" }) => backend.serviceExtensions?.includes(ofService));
    return withBackendFilterLists(backend, {
      serviceChecks: [...serviceChecksOf(backend), ...own.flatMap(({ gate }) => gate ?? [])],
    });
  };
  return { ...rule, routes: rule.routes.map((each) => ({ ...each, route: mapBackends(each.route, withGates) })) };
}

const judgeExtension = ({ isDeclared }: ExtensionGuard): Judgement =>
  isDeclared ? declaredGuardJudgement : { effect: "unknown" };

const forwardingRoutesOf = ({ routes }: RuleView): readonly Route[] =>
  routes.map(({ route }) => route).filter((route) => routeBackendsOf(route).length > 0);

/**
 * A rule with a `directResponse` forwards only the requests that skip it, so the response blocks all other requests.
 */
function classifyRuleAccess(rule: RuleView, context: VerdictContext, isDeclared: boolean, mayBeExcepted: boolean) {
  const verdictsWithGates = (counts: (gate: RequestFilter) => boolean) =>
    forwardingRoutesOf(rule).flatMap((route) => {
      const gates = route.skips?.filter((gate) => gate.config === "answer" && counts(gate)) ?? [];
      const filters = [...(context.filters ?? []), ...gates.map((gate) => ({ ...gate, ...refuseAll }))];
      return backendVerdictsOf(route, { ...context, filters });
    });
  const statuses = rule.routes.flatMap(({ route: { action } }) => (action.kind === "respond" ? action.status : []));
  const refuses = statuses.every((status) => status >= 400 && status < 500);
  // Any other direct response, such as a maintenance page, is not a guard: its path exceptions declare nothing public,
  // and removing it loses no protection.
  const showsPage = !refuses && verdictsWithGates(exceptsOnlyClients).every(({ access }) => access === "guarded");
  return classifyAccess(
    verdictsWithGates(() => refuses),
    isDeclared || showsPage,
    mayBeExcepted,
  );
}

const exceptsOnlyClients = ({ except = [] }: RequestFilter): boolean => except.every(({ clients }) => clients);

function connectionVerdicts(
  { tcp, reencrypted, udp }: RulesView,
  listener: ListenerGuards | undefined,
  extensionGuards: readonly ExtensionGuard[],
  network: ClientNetwork,
): readonly BackendVerdict[] {
  if (udp?.cluster === undefined && ![tcp, reencrypted].some((each) => each?.backends.length)) return [];
  const lists = [...(listener?.addressLists ?? []), ...((udp ?? tcp)?.addressLists ?? [])];
  const passed: readonly PassedCheck[] = [
    ...(listener?.certificates ?? []),
    ...extensionGuards.filter(({ isForConnections }) => isForConnections && udp === undefined).map(judgeExtension),
    ...lists.map((list) => ({
      ...judgeAddressList(list, udp !== undefined, network),
      filter: { filter: "rbac", config: list, origin: list.origin },
    })),
  ];
  return [{ ...accessVerdictOf(passed), passed, isExcepted: false }];
}

const isOpenLoginOnPurpose = ({ filter, assumptions = [] }: PassedCheck): boolean =>
  assumptions.includes(issuerLimitsAccounts) && filter?.acknowledged?.includes("public-issuer") === true;

/** `public-issuers.ts` refuses the public tokens here, unless it takes another check for one that chooses among them. */
const isGuardedByOtherIssuers = ({ access, passed }: BackendVerdict): boolean =>
  access === "open" &&
  passed.some(({ withoutPublicTokens }) => withoutPublicTokens) &&
  passed.every(({ assumptions = [] }) => assumptions.every((each) => !each.isFalse || each === issuerLimitsAccounts));

function classifyAccess(passages: readonly BackendVerdict[], isDeclared: boolean, mayBeExcepted = true) {
  if (passages.length === 0) return { kind: "no-backend", passages } as const;
  const unguarded = passages.filter(({ access }) => access !== "guarded");
  if (unguarded.length === 0) return { kind: "guarded", passages } as const;
  if (isDeclared || unguarded.every(({ passed }) => passed.some(isOpenLoginOnPurpose)))
    return { kind: "declared", passages } as const;
  const open = unguarded.filter(({ isExcepted }) => !isExcepted || !mayBeExcepted);
  if (open.length === 0) return { kind: "excepted", passages } as const;
  if (unguarded.every(isGuardedByOtherIssuers)) return { kind: "guarded", passages } as const;
  const remarks = [...new Set(open.flatMap(({ passed }) => passed.flatMap(notAGuardReasons)))];
  return { kind: "unguarded", passages, remarks } as const;
}

/** Tells a rule's author why a filter does not count as a guard. */
function notAGuardReasons({ filter, effect, assumptions }: PassedCheck): readonly string[] {
  if (filter === undefined && effect === "unknown")
    return [`a TrafficExtension counts only if it fails closed, and has the label ${guardLabel}: "true"`];
  if (filter === undefined || effect === "changes") return [];
  const { origin } = filter;
  const title = origin ? `${origin.kind} ${keyOfOrigin(origin)}` : shortNameOf(filter.filter);
  if (assumptions?.includes(issuerLimitsAccounts))
    return [`${title} admits every account of an issuer where anybody can register: ${publicIssuerRemedy}`];
  if (assumptions) return [`${title} admits an address that any client can forge`];
  if (effect !== "unknown") return [`${title} admits unauthenticated clients`];
  return [
    `${title} may admit unauthenticated clients${traitsOf(filter).runsCode ? `, and lacks the label ${guardLabel}` : ""}`,
  ];
}

/** cert-manager puts this label on the routes that it creates for HTTP-01 challenges. */
const acmeSolverLabel = "acme.cert-manager.io/http01-solver";

/** The solver's label exempts only the ACME challenge path, so that it cannot be used to declare a route public. */
function isAcmeChallengeRoute(route: Route): boolean {
  const { match, action } = route;
  return (
    match.path.kind !== "regex" &&
    `${match.path.value}/`.startsWith("/.well-known/acme-challenge/") &&
    action.kind === "forward" &&
    action.rewrite?.path === undefined &&
    !filtersOfRoute(route).some((filter) => traitsOf(filter).rewritesPath)
  );
}
