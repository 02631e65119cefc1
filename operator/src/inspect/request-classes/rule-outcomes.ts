// Computes from the IR what a rule does with its requests, for `diff` and `exposure`. A share is a weighted part of the
// traffic.
import {
  casesForAllRequests,
  type ClientNetwork,
  clientNetworkOf,
  formatRange,
  guardContextOf,
  guardEffectsOf,
  judgeAddressList,
  judgeClientValidation,
  type Judgement,
} from "../../access/index.ts";
import {
  type AddressList,
  type AddressRange,
  admitsNobody,
  type Cause,
  failClosedCausesOf,
  type FilterChain,
  filterPathOf,
  filtersInOrder,
  filtersToBackend,
  formatHashSources,
  type ForwardAction,
  gatewayOf,
  isGuardExtension,
  isSubstituteResponse,
  keyOfOrigin,
  mayHaveReceiverGuards,
  type RequestFilter,
  resourceUseKey,
  type Route,
  type TrafficExtension,
} from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import {
  exceptionGateName,
  extensionGate,
  extensionMark,
  guardExtensionStub,
  hasClassSettings,
  isFilterOf,
} from "../../filters/index.ts";
import { isDeclaredGuard, listenerServingHost, listenersOfGateway } from "../../gatewayapi/index.ts";
import { findWinningL4Route, originToRef, problemsOfRule, routeLabel, rulesAtGateway } from "../explain/index.ts";
import type { ObjectFieldRef } from "../overview/index.ts";
import { type ComparedBackend, splitClusterWeight, toComparedBackend } from "./backends.ts";
import { always, any, type DescribedCondition, not, test } from "./condition.ts";
import { withCredentialSkips } from "./credentials.ts";
import {
  type ComparedFilter,
  describeFilter,
  prependExceptionCases,
  rewriteAssumptionAdder,
  unconditionalEffect,
} from "./filters.ts";
import { fingerprint } from "./fingerprint.ts";
import {
  comparedSetting,
  type ComparedSetting,
  createRequestOutcome,
  type MatchedRule,
  positionMarkerType,
  type RequestOutcome,
  type TrafficShare,
} from "./outcome.ts";
import {
  corsSettings,
  headerSettings,
  locationSettings,
  pathSettings,
  rewriteCheckSettings,
  timeoutSettings,
} from "./settings.ts";
import type { SelectedChain } from "./listener-hosts.ts";

export type OutcomeCase = DescribedCondition & {
  readonly outcome: RequestOutcome;
  /** Set for CORS preflights that Envoy answers. */
  readonly isPreflight?: boolean;
  readonly isUnusual?: boolean;
  /** One sample origin for each entry that the rule's CORS allows. */
  readonly origins?: readonly string[];
};

/**
 * A share with all filters on its way. `applyFilterEffects` later removes those that a set of requests skips or never
 * reaches.
 */
export type SharePlan = Omit<TrafficShare, "filters"> & {
  readonly filters: readonly ComparedFilter[];
  /** The settings that also apply to a filter's refusal. Only a route that forwards has any. */
  readonly ofResponses?: readonly ComparedSetting[];
};

const addressListsAt = ({ listener, chain }: Pick<SelectedChain, "listener" | "chain">) =>
  (listener?.udp ?? chain?.tcp)?.addressLists ?? [];

function clientNetworkAt({ configuration: { ir, isAssumed }, listener }: SelectedChain): ClientNetwork {
  const key = listener && gatewayOf(listener.proxy);
  return key === undefined || isAssumed?.({ kind: "Gateway", key })
    ? {}
    : clientNetworkOf(listener?.clients, ir.proxies.get(key));
}

/** The guards of a whole filter chain: address lists, client certificates and TrafficExtensions. */
export function filtersOfChain({ configuration, listener, chain }: SelectedChain): readonly ComparedFilter[] {
  const extensions = (chain && listener?.extensions) ?? [];
  return [
    ...addressListsAt({ listener, chain }).map((list) =>
      describeAddressList(list, listener?.udp !== undefined, clientNetworkAt({ configuration, listener })),
    ),
    ...clientCertificateGuards(chain),
    ...extensions
      .filter(({ stage }) => chain?.http ?? stage === "network")
      .map((each) => describeExtension({ configuration, listener }, each)),
  ];
}

function clientCertificateGuards(chain: FilterChain | undefined): readonly ComparedFilter[] {
  const clients = chain?.tls?.clients;
  if (clients === undefined) return [];
  const [name, cases] = ["client certificate", casesForAllRequests(judgeClientValidation(clients))];
  return [{ name, type: name, ref: undefined, id: fingerprint(clients), isGuard: true, cases }];
}

/** `placeholder` is the filter that holds the extension's place, and its exceptions, among a rule's filters. */
function describeExtension(
  selection: Pick<SelectedChain, "configuration" | "listener">,
  extension: TrafficExtension,
  placeholder?: RequestFilter,
): ComparedFilter {
  const { store } = selection.configuration;
  const ref = originToRef(extension.origin);
  // The spec is compared in place of the code, since modules are not fetched.
  const spec = { ...store.objects.TrafficExtension.get(ref.key)?.spec, targetRefs: undefined, except: undefined };
  const isDeclared = isDeclaredGuard(store.objects.TrafficExtension.get(ref.key));
  const gate = guardExtensionStub(extension.origin, placeholder?.except);
  const { cases } = guardEffectsOf(gate, {
    ...guardContextOf(undefined, clientNetworkAt(selection)),
    isDeclared,
  });
  return {
    name: `${ref.kind} ${ref.key}`,
    type: "program",
    ref,
    id: fingerprint([spec, spec.valuesFrom && "config" in extension.code && extension.code.config]),
    isGuard: isGuardExtension(extension),
    cases: placeholder ? prependExceptionCases(placeholder, cases) : cases,
  };
}

/** The filters that every request passes. An extension for a Service, or with exceptions, counts as a rule's. */
function commonFilters(selection: SelectedChain): readonly ComparedFilter[] {
  const { listener } = selection;
  const extensions = listener?.extensions?.filter(({ ofService, skipKey }) => (ofService ?? skipKey) === undefined);
  return filtersOfChain(listener && extensions ? { ...selection, listener: { ...listener, extensions } } : selection);
}

const describeRequestFilters = (
  { configuration, listener }: SelectedChain,
  filters: readonly RequestFilter[] = [],
): readonly ComparedFilter[] =>
  filters.flatMap((filter) => {
    if (isFilterOf(extensionMark, filter) || isFilterOf(extensionGate, filter)) {
      const key = keyOfOrigin(filter.origin);
      const current = listener?.extensions?.find(({ ofService, skipKey }) => (ofService?.key ?? skipKey) === key);
      return current ? describeExtension({ configuration, listener }, current, filter) : [];
    }
    return filter.filter === exceptionGateName
      ? []
      : describeFilter(configuration, filter, clientNetworkAt({ configuration, listener }));
  });

const localReply = (status: number, text = String(status), id = String(status)) => ({
  status,
  end: comparedSetting(text, id),
});

const toBackend = (backend: ComparedBackend) => ({ backend, end: comparedSetting(backend.name, backend.id) });

/** The single share of requests that get a local reply with `status`, after the listener's filters. */
export const localReplyPlans = (
  selection: SelectedChain,
  status: number,
  filters = selection.host?.filters,
): readonly SharePlan[] => [
  {
    weight: 1,
    ...localReply(status),
    filters: [...commonFilters(selection), ...describeRequestFilters(selection, filters)],
    settings: {},
  },
];

export function toMatchedRule({ configuration, listener }: SelectedChain, ref: ObjectFieldRef, name: string) {
  const problems = problemsOfRule(configuration, ref, listener?.proxy ?? "").filter(({ isWarning }) => !isWarning);
  const label = `${ref.kind} ${ref.field?.startsWith("spec.rules") ? routeLabel(name).replace(/, match \d+$/, "") : ref.key}`;
  const rule: MatchedRule = { ref, label, lacks: problems.flatMap(({ subject }) => subject ?? []) };
  return { rule, reason: problems[0]?.reason, causes: problems };
}

/**
 * The errors for which Envoy does not get a cluster. A denial that is only a default does not count, since the input
 * may lack the MeshConfig that lifts it.
 */
function denialsOf({ configuration, listener }: SelectedChain, { origin }: Route, cluster: string): readonly Cause[] {
  const proxy = listener?.proxy ?? "";
  if (configuration.ir.clusterUses.get(resourceUseKey(proxy, cluster)) !== undefined) return [];
  const denials = rulesAtGateway(configuration, originToRef(origin), proxy).flatMap((view) => view.denials);
  return denials.filter(({ isByDefault }) => !isByDefault);
}

/** The shares of an HTTP rule. `reason` says why it is invalid. `isLiteral` is as for `pathSettings`. */
export function planTrafficShares(
  selection: SelectedChain,
  route: Route,
  reason: string | undefined,
  isLiteral: boolean,
): readonly SharePlan[] {
  const { action, match, overrides = [] } = route;
  const ruleFilters = filtersInOrder(filterPathOf(selection.host ?? {}, route));
  const leadingFilters = [
    ...commonFilters(selection),
    ...overrides.map(({ origin, extension, config, filterName }): ComparedFilter => {
      const ref = originToRef(origin);
      const name = `${ref.kind} ${ref.key} (settings of a module)`;
      return {
        name,
        type: "program",
        ref,
        id: fingerprint([extension, config, filterName]),
        isGuard: false,
        cases: unconditionalEffect("unknown"),
      };
    }),
  ];
  const responseHeaderSettings = headerSettings("response", route.responseHeaders, action.kind === "respond");
  const ofResponses = [...responseHeaderSettings, ...corsSettings(route.cors)];
  const common = { weight: 1, filters: [...leadingFilters, ...describeRequestFilters(selection, ruleFilters)] };
  const failureReply = (status: number, causes = failClosedCausesOf(action)) => {
    const name = causes[0]?.reason ?? reason;
    return { ...localReply(status, name ? `${status} (${name})` : String(status)), causes };
  };
  if (action.kind === "redirect") {
    const rewrites = [...locationSettings(action), ...pathSettings(match.path, action.path, isLiteral)];
    const end = localReply(action.status, `${action.status} redirect`);
    return [{ ...common, ...end, settings: { rewrites, filters: ofResponses } }];
  }
  if (action.kind === "respond") {
    const { status, answer: declared } = action;
    const current = route.origin.kind === "HTTPFilter" && localReply(status, "the filter's own answer", "own");
    const end = declared
      ? localReply(status, `${status} (fixed response)`, `${status} ${declared.body}`)
      : current || failureReply(status);
    return [
      {
        ...common,
        ...end,
        settings: {
          filters:
            isSubstituteResponse(action) && route.cors
              ? [...responseHeaderSettings, comparedSetting("adds response header vary: Origin")]
              : ofResponses,
        },
      },
    ];
  }
  const { backends, failing } = action;
  const total = backends.reduce((sum, { weight }) => sum + weight, failing?.weight ?? 0) || 1;
  const failedShare = (weight: number, causes?: readonly Cause[]): SharePlan => ({
    ...common,
    ofResponses,
    weight,
    ...failureReply(failing?.status ?? 500, causes),
    settings: {},
  });
  const addRewriteAssumption = rewriteAssumptionAdder(selection.host, route);
  const shares = backends.flatMap((current) => {
    const denials = denialsOf(selection, route, current.cluster);
    if (denials.length > 0) return [failedShare(current.weight / total, denials)];
    const filterPath = selection.host ? filtersToBackend(selection.host, route, current) : [];
    const host = current.hostRewrite ?? action.rewrite?.host;
    const settings = {
      rewrites: [
        ...(host === undefined ? [] : [comparedSetting(`host becomes ${host}`)]),
        ...pathSettings(match.path, action.rewrite?.path, isLiteral),
        ...rewriteCheckSettings(action),
      ],
      timeouts: timeoutSettings(action),
      remainder: hashSettings(selection, action),
      filters: [
        ...[
          ...headerSettings("request", route.requestHeaders),
          ...headerSettings("backend's request", current.requestHeaders),
        ].map((each): ComparedSetting => ({ ...each, needsForwarding: true })),
        ...headerSettings("backend's response", current.responseHeaders),
        ...ofResponses,
        ...mirrorsOf(selection, action),
        ...filterPath.filter(hasClassSettings).map(({ filter }) => classSettings(selection, filter)),
      ],
    };
    const { credentials = [] } = selection.configuration.ir.clusters.get(current.members?.[0] ?? current.cluster) ?? {};
    const pathFilters = describeRequestFilters(selection, filterPath).map((filter) => {
      const credential = credentials.find(({ origin }) => origin && deepEqual(originToRef(origin), filter.ref));
      return credential ? withCredentialSkips(filter, credential, route) : filter;
    });
    const filtersInPath = [
      ...leadingFilters,
      ...(route.cors
        ? pathFilters.toSpliced(describeRequestFilters(selection, selection.host?.filters).length, 0, corsPosition)
        : pathFilters),
      ...(mayHaveReceiverGuards(current) ? [backendNodeGuards(current.receiver)] : []),
    ].map(addRewriteAssumption);
    return splitClusterWeight(selection.configuration, current.cluster, current.weight / total).map(
      ({ backend, weight }) =>
        backend
          ? { weight, ...toBackend(backend), filters: filtersInPath, settings, ofResponses }
          : failedShare(weight),
    );
  });
  return [...shares, ...(failing?.weight ? [failedShare(failing.weight / total)] : [])];
}

/** CORS runs after the listener's filters, so only the refusals of later guards get its headers. */
const corsPosition: ComparedFilter = {
  name: "CORS",
  type: positionMarkerType,
  ref: undefined,
  id: "CORS",
  isGuard: false,
  cases: unconditionalEffect("changes"),
};

const classSettings = ({ host }: SelectedChain, filter: string): ComparedSetting =>
  comparedSetting(`the class's settings for ${filter}`, fingerprint([host?.filterSettings?.[filter]]));

function backendNodeGuards(receiver: unknown): ComparedFilter {
  const name = "the guards at the backend's node";
  const cases = unconditionalEffect("unknown");
  return { name, type: name, ref: undefined, id: fingerprint([receiver]), isGuard: true, cases };
}

/** The order of the backends counts, since it decides which hashes each of them gets. */
function hashSettings(
  { configuration }: SelectedChain,
  { hashBy, backends }: ForwardAction,
): readonly ComparedSetting[] {
  if (hashBy === undefined) return [];
  const order = backends.map(({ cluster }) => toComparedBackend(configuration, cluster)?.name).join(", ");
  return [comparedSetting(`a hash of ${formatHashSources(hashBy)} chooses among ${order}`)];
}

const mirrorsOf = ({ configuration }: SelectedChain, { mirrors }: ForwardAction): readonly ComparedSetting[] =>
  mirrors.map(({ cluster, fraction: { numerator, denominator }, withoutHeaders }) => {
    const { name = "nowhere", id } = toComparedBackend(configuration, cluster) ?? {};
    const share = numerator / denominator;
    return comparedSetting(
      `mirrors ${Number((share * 100).toPrecision(3))}% to ${name}`,
      fingerprint([share, id, withoutHeaders]),
    );
  });

const closedConnectionShare = { weight: 1, end: comparedSetting("no connection"), filters: [], settings: {} };

/** A route that is closed for lack of a guard keeps its line in `exposure`, as an HTTP rule does. */
const closedConnectionPlan = (
  matchedRule: ReturnType<typeof toMatchedRule> | undefined,
): [MatchedRule | undefined, readonly SharePlan[]] =>
  matchedRule?.reason !== "GuardRequired" && matchedRule?.reason !== "GuardLost"
    ? [undefined, [closedConnectionShare]]
    : [
        matchedRule.rule,
        [
          {
            ...closedConnectionShare,
            causes: matchedRule.causes,
            end: comparedSetting(`no connection (${matchedRule.reason})`),
          },
        ],
      ];

function ruleOfConnections(selection: SelectedChain, host: string, port: number) {
  const { configuration, listener } = selection;
  if (listener === undefined) return undefined;
  const declared = listenersOfGateway(configuration.listenerGroups, listener.proxy).filter(
    (each) => each.port === port && (each.protocol === "UDP") === (listener.udp !== undefined),
  );
  const owner = listenerServingHost(declared, host);
  const winner = findWinningL4Route(configuration, {
    entry: undefined,
    host,
    listener: owner,
    routeTable: owner?.routeTable,
  });
  return winner && toMatchedRule(selection, winner.ref, winner.ref.key);
}

/** What happens to connections that no HTTP filter chain takes. */
export function outcomeOfConnections(selection: SelectedChain, host: string, port: number): OutcomeCase {
  const { configuration, listener, chain, service } = selection;
  const unconditionalCase = (rule: MatchedRule | undefined, shares: readonly SharePlan[]) => ({
    when: always,
    shown: always,
    outcome: createRequestOutcome(rule, applyFilterEffects(shares, new Map())),
  });
  if (chain === undefined && service !== undefined) {
    const name = `Service ${service}:${port}, without Envoy`;
    const backend = { name, ref: { kind: "Service", key: service }, id: name, standbys: [] };
    return unconditionalCase(undefined, [{ ...closedConnectionShare, ...toBackend(backend) }]);
  }
  const cluster = listener?.udp?.cluster;
  const { backends = cluster ? [{ cluster, weight: 1 }] : [], failingWeight = 0 } = chain?.tcp ?? {};
  if ((chain ?? listener?.udp) === undefined || addressListsAt(selection).some(admitsNobody))
    return unconditionalCase(undefined, [closedConnectionShare]);
  const matchedRule = ruleOfConnections(selection, host, port);
  if (backends.length === 0) return unconditionalCase(...closedConnectionPlan(matchedRule));
  const total = backends.reduce((sum, { weight }) => sum + weight, failingWeight);
  const settings = { filters: chain?.tls ? [comparedSetting("terminates TLS")] : [] };
  const shares = [
    ...backends.flatMap((each) => splitClusterWeight(configuration, each.cluster, each.weight / total)),
    ...(failingWeight > 0 ? [{ backend: undefined, weight: failingWeight / total }] : []),
  ].map(({ backend, weight }) =>
    backend
      ? { weight, ...toBackend(backend), filters: filtersOfChain(selection), settings }
      : { ...closedConnectionShare, weight },
  );
  return unconditionalCase(matchedRule?.rule, shares);
}

/** Leaves out the filters that are skipped, and ends a share at a filter that refuses it. */
export const applyFilterEffects = (
  plans: readonly SharePlan[],
  effects: ReadonlyMap<ComparedFilter, Judgement>,
): readonly TrafficShare[] =>
  plans.map((plan) => {
    const applied = plan.filters
      .map((filter) => ({ ...filter, ...(effects.get(filter) ?? filter.cases[0] ?? { effect: "unknown" as const }) }))
      .filter(({ effect }) => effect !== "skipped")
      // A request that has passed a guard also passes a copy of that guard.
      .filter(
        ({ id, effect }, index, filtersInPath) =>
          effect !== "guards" || filtersInPath.findIndex((each) => each.id === id && each.effect === effect) === index,
      );
    const end = applied.findIndex(({ effect }) => effect === "refuses");
    const refusedBy = applied[end];
    if (refusedBy === undefined) return { ...plan, filters: applied };
    const { name, ref, status = 500 } = refusedBy;
    const refusal = localReply(
      status,
      `${status} by ${ref === undefined && status === 500 ? "an invalid guard" : name}`,
    );
    return {
      weight: plan.weight,
      ...refusal,
      refusedBy,
      ...(refusedBy.causes && { causes: refusedBy.causes }),
      filters: applied.slice(0, end),
      settings: { filters: plan.ofResponses ?? [] },
    };
  });

const clientIn = (ranges: readonly AddressRange[]) =>
  any(ranges.map((range) => test("client", "range", formatRange(range))));

/** Describes the `rbac` filter of a TCP, TLS or UDP port. */
function describeAddressList({ origin, ...list }: AddressList, isUdp: boolean, network: ClientNetwork): ComparedFilter {
  const { action, ranges, except } = list;
  const ref = originToRef(origin);
  return {
    name: `${ref.kind} ${ref.key} (rbac)`,
    type: "rbac",
    ref,
    id: fingerprint([list]),
    isGuard: true,
    cases: casesForAllRequests(judgeAddressList({ origin, ...list }, isUdp, network)),
    admits: {
      when: any([clientIn(except), action === "allow" ? clientIn(ranges) : not(clientIn(ranges))]),
      isExact: true,
    },
  };
}
