// What a rule does with its requests. Exceptions and policies of its filters divide them further.
import {
  type Cause,
  causesOf,
  useKey,
  admitsNobody,
  type FilterChain,
  filtersOnWay,
  formatHashSources,
  type ForwardAction,
  gatewayOf,
  isGuardedLater,
  isGuardExtension,
  keyOfOrigin,
  isStandIn,
  type RequestFilter,
  type Route,
  sequenceOf,
  type TrafficExtension,
  wayOf,
} from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { CannotSay } from "../../core/replay/index.ts";
import {
  type Case,
  circumstancesOf,
  effectsOf,
  everywhere,
  judgeClientValidation,
  type Judgement,
  type Network,
  networkOf,
} from "../../access/index.ts";
import { extensionGate, extensionMark, gateName, guardingGate, hasSettings, isOf } from "../../filters/index.ts";
import { isDeclaredGuard, listenersOfGateway, ownerOfHost } from "../../gatewayapi/index.ts";
import { connectionWinner, labelOf, problemsOfRule, rulesAtGateway, refOf } from "../explain/index.ts";
import type { Ref } from "../overview/index.ts";
import { describeAddressList } from "./address-lists.ts";
import { type Backend, backendOf, partsOf } from "./backends.ts";
import { all, always, type Condition, type Described, findRequest, not, type Space } from "./condition.ts";
import { withSkips } from "./credentials.ts";
import { afterExceptions, assumingSentPaths, describeFilter, type Filter, only } from "./filters.ts";
import { fingerprint } from "./fingerprint.ts";
import {
  createHandling,
  type Handling,
  positionMark,
  type Rule,
  type Setting,
  setting,
  type Share,
} from "./handling.ts";
import { preflight } from "./matchers.ts";
import {
  corsSettings,
  headerSettings,
  locationSettings,
  pathSettings,
  rewriteCheckSettings,
  timeoutSettings,
} from "./settings.ts";
import type { Entrance } from "./sites.ts";

export type Outcome = Described & {
  readonly handling: Handling;
  /** Set for CORS preflights that Envoy answers. */
  readonly isPreflight?: boolean;
  readonly isUnusual?: boolean;
  /** One sample origin for each entry that the rule's CORS allows. */
  readonly origins?: readonly string[];
};

/** A share before we know which of its filters apply. */
type Plan = Omit<Share, "filters"> & {
  readonly filters: readonly Filter[];
  /** The settings that also apply to a filter's refusal. Only a route that forwards has any. */
  readonly ofResponses?: readonly Setting[];
};

const addressListsAt = ({ listener, chain }: Pick<Entrance, "listener" | "chain">) =>
  (listener?.udp ?? chain?.tcp)?.addressLists ?? [];

function networkAt({ configuration: { ir, isAssumed }, listener }: Entrance): Network {
  const key = listener && gatewayOf(listener.proxy);
  return key === undefined || isAssumed?.({ kind: "Gateway", key })
    ? {}
    : networkOf(listener?.clients, ir.proxies.get(key));
}

/** The guards of a whole filter chain: address lists, client certificates and TrafficExtensions. */
export function filtersOfChain({ configuration, listener, chain }: Entrance): readonly Filter[] {
  const extensions = (chain && listener?.extensions) ?? [];
  return [
    ...addressListsAt({ listener, chain }).map((list) =>
      describeAddressList(list, listener?.udp !== undefined, networkAt({ configuration, listener })),
    ),
    ...clientCertificates(chain),
    ...extensions
      .filter(({ stage }) => chain?.http ?? stage === "network")
      .map((each) => program({ configuration, listener }, each)),
  ];
}

function clientCertificates(chain: FilterChain | undefined): readonly Filter[] {
  const clients = chain?.tls?.clients;
  if (clients === undefined) return [];
  const [name, cases] = ["client certificate", everywhere(judgeClientValidation(clients))];
  return [{ name, type: name, ref: undefined, id: fingerprint(clients), isGuard: true, cases }];
}

/** `standIn` is the filter that has the extension's exceptions on a rule. */
function program(
  entrance: Pick<Entrance, "configuration" | "listener">,
  extension: TrafficExtension,
  standIn?: RequestFilter,
): Filter {
  const { store } = entrance.configuration;
  const ref = refOf(extension.origin);
  // The spec is compared in place of the code, since modules are not fetched.
  const spec = { ...store.objects.TrafficExtension.get(ref.key)?.spec, targetRefs: undefined, except: undefined };
  const isDeclared = isDeclaredGuard(store.objects.TrafficExtension.get(ref.key));
  const gate = guardingGate(extension.origin, standIn?.except);
  const { cases } = effectsOf(gate, { ...circumstancesOf(undefined, networkAt(entrance)), isDeclared });
  return {
    name: `${ref.kind} ${ref.key}`,
    type: "program",
    ref,
    id: fingerprint([spec, spec.valuesFrom && "config" in extension.code && extension.code.config]),
    isGuard: isGuardExtension(extension),
    cases: standIn ? afterExceptions(standIn, cases) : cases,
  };
}

/** The filters of the chain that every request passes. An extension for a Service, or with exceptions, is among those of a rule. */
function commonFilters(entrance: Entrance): readonly Filter[] {
  const { listener } = entrance;
  const extensions = listener?.extensions?.filter(({ ofService, skipKey }) => (ofService ?? skipKey) === undefined);
  return filtersOfChain(listener && extensions ? { ...entrance, listener: { ...listener, extensions } } : entrance);
}

const describeAll = (
  { configuration, listener }: Entrance,
  filters: readonly RequestFilter[] = [],
): readonly Filter[] =>
  filters.flatMap((filter) => {
    if (isOf(extensionMark, filter) || isOf(extensionGate, filter)) {
      const key = keyOfOrigin(filter.origin);
      const own = listener?.extensions?.find(({ ofService, skipKey }) => (ofService?.key ?? skipKey) === key);
      return own ? program({ configuration, listener }, own, filter) : [];
    }
    return filter.filter === gateName
      ? []
      : describeFilter(configuration, filter, networkAt({ configuration, listener }));
  });

const answer = (status: number, text = String(status), id = String(status)) => ({ status, end: setting(text, id) });

const toBackend = (backend: Backend) => ({ backend, end: setting(backend.name, backend.id) });

/** Envoy responds by itself, after the listener's filters. */
export const ownAnswer = (entrance: Entrance, status: number): readonly Plan[] => [
  {
    weight: 1,
    ...answer(status),
    filters: [...commonFilters(entrance), ...describeAll(entrance, entrance.host?.filters)],
    settings: {},
  },
];

export function ruleOf({ configuration, listener }: Entrance, ref: Ref, name: string) {
  const problems = problemsOfRule(configuration, ref, listener?.proxy ?? "").filter(({ isWarning }) => !isWarning);
  const label = `${ref.kind} ${ref.field?.startsWith("spec.rules") ? labelOf(name).replace(/, match \d+$/, "") : ref.key}`;
  const rule: Rule = { ref, label, lacks: problems.flatMap(({ subject }) => subject ?? []) };
  return { rule, reason: problems[0]?.reason };
}

/** Why Envoy does not get a cluster. A mere default does not count, since the input may lack the MeshConfig. */
function denialsOf({ configuration, listener }: Entrance, { origin }: Route, cluster: string): readonly Cause[] {
  const proxy = listener?.proxy ?? "";
  if (configuration.ir.clusterUses.get(useKey(proxy, cluster)) !== undefined) return [];
  const denials = rulesAtGateway(configuration, refOf(origin), proxy).flatMap((view) => view.denials);
  return denials.filter(({ isByDefault }) => !isByDefault);
}

/** The shares of an HTTP rule. `reason` says why it is invalid. `isLiteral` is as for `pathSettings`. */
export function plansOf(
  entrance: Entrance,
  route: Route,
  reason: string | undefined,
  isLiteral: boolean,
): readonly Plan[] {
  const { action, match, overrides = [] } = route;
  const ofRule = sequenceOf(wayOf(entrance.host ?? {}, route));
  const first = [
    ...commonFilters(entrance),
    ...overrides.map(({ origin, extension, config, filterName }): Filter => {
      const ref = refOf(origin);
      const name = `${ref.kind} ${ref.key} (settings of a module)`;
      return {
        name,
        type: "program",
        ref,
        id: fingerprint([extension, config, filterName]),
        isGuard: false,
        cases: only("unknown"),
      };
    }),
  ];
  const ofHeaders = headerSettings("response", route.responseHeaders, action.kind === "respond");
  const ofResponses = [...ofHeaders, ...corsSettings(route.cors)];
  const common = { weight: 1, filters: [...first, ...describeAll(entrance, ofRule)] };
  const failure = (status: number, causes = causesOf(action)) => {
    const name = causes[0]?.reason ?? reason;
    return { ...answer(status, name ? `${status} (${name})` : String(status)), causes };
  };
  if (action.kind === "redirect") {
    const rewrites = [...locationSettings(action), ...pathSettings(match.path, action.path, isLiteral)];
    const end = answer(action.status, `${action.status} redirect`);
    return [{ ...common, ...end, settings: { rewrites, filters: ofResponses } }];
  }
  if (action.kind === "respond") {
    const { status, answer: stated } = action;
    const own = route.origin.kind === "HTTPFilter" && answer(status, "the filter's own answer", "own");
    const end = stated
      ? answer(status, `${status} (fixed response)`, `${status} ${stated.body}`)
      : own || failure(status);
    return [
      {
        ...common,
        ...end,
        settings: {
          filters:
            isStandIn(action) && route.cors
              ? [...ofHeaders, setting("adds response header vary: Origin")]
              : ofResponses,
        },
      },
    ];
  }
  const { backends, failing } = action;
  const total = backends.reduce((sum, { weight }) => sum + weight, failing?.weight ?? 0) || 1;
  const failed = (weight: number, causes?: readonly Cause[]): Plan => ({
    ...common,
    ofResponses,
    weight,
    ...failure(failing?.status ?? 500, causes),
    settings: {},
  });
  const beforeRewrite = assumingSentPaths(entrance.host, route);
  const shares = backends.flatMap((own) => {
    const denials = denialsOf(entrance, route, own.cluster);
    if (denials.length > 0) return [failed(own.weight / total, denials)];
    const way = entrance.host ? filtersOnWay(entrance.host, route, own) : [];
    const host = own.hostRewrite ?? action.rewrite?.host;
    const settings = {
      rewrites: [
        ...(host === undefined ? [] : [setting(`host becomes ${host}`)]),
        ...pathSettings(match.path, action.rewrite?.path, isLiteral),
        ...rewriteCheckSettings(action),
      ],
      timeouts: timeoutSettings(action),
      remainder: hashSettings(entrance, action),
      filters: [
        ...[
          ...headerSettings("request", route.requestHeaders),
          ...headerSettings("backend's request", own.requestHeaders),
        ].map((each): Setting => ({ ...each, needsForwarding: true })),
        ...headerSettings("backend's response", own.responseHeaders),
        ...ofResponses,
        ...mirrorsOf(entrance, action),
        ...way.filter(hasSettings).map(({ filter }) => classSettings(entrance, filter)),
      ],
    };
    const { credentials = [] } = entrance.configuration.ir.clusters.get(own.members?.[0] ?? own.cluster) ?? {};
    const ofWay = describeAll(entrance, way).map((filter) => {
      const credential = credentials.find(({ origin }) => origin && deepEqual(refOf(origin), filter.ref));
      return credential ? withSkips(filter, credential, route) : filter;
    });
    const passed = [
      ...first,
      ...(route.cors ? ofWay.toSpliced(describeAll(entrance, entrance.host?.filters).length, 0, corsPosition) : ofWay),
      ...(isGuardedLater(own) ? [atNode(own.receiver)] : []),
    ].map(beforeRewrite);
    return partsOf(entrance.configuration, own.cluster, own.weight / total).map(({ backend, weight }) =>
      backend ? { weight, ...toBackend(backend), filters: passed, settings, ofResponses } : failed(weight),
    );
  });
  return [...shares, ...(failing?.weight ? [failed(failing.weight / total)] : [])];
}

/** CORS runs after the listener's filters, so only the refusals of later guards get its headers. */
const corsPosition: Filter = {
  name: "CORS",
  type: positionMark,
  ref: undefined,
  id: "CORS",
  isGuard: false,
  cases: only("changes"),
};

const classSettings = ({ host }: Entrance, filter: string): Setting =>
  setting(`the class's settings for ${filter}`, fingerprint([host?.filterSettings?.[filter]]));

function atNode(receiver: unknown): Filter {
  const name = "the guards at the backend's node";
  return { name, type: name, ref: undefined, id: fingerprint([receiver]), isGuard: true, cases: only("unknown") };
}

/** The order of the backends counts, since it decides which hashes each of them gets. */
function hashSettings({ configuration }: Entrance, { hashBy, backends }: ForwardAction): readonly Setting[] {
  if (hashBy === undefined) return [];
  const order = backends.map(({ cluster }) => backendOf(configuration, cluster)?.name).join(", ");
  return [setting(`a hash of ${formatHashSources(hashBy)} chooses among ${order}`)];
}

const mirrorsOf = ({ configuration }: Entrance, { mirrors }: ForwardAction): readonly Setting[] =>
  mirrors.map(({ cluster, fraction: { numerator, denominator }, withoutHeaders }) => {
    const { name = "nowhere", id } = backendOf(configuration, cluster) ?? {};
    const share = numerator / denominator;
    return setting(
      `mirrors ${Number((share * 100).toPrecision(3))}% to ${name}`,
      fingerprint([share, id, withoutHeaders]),
    );
  });

const closed = { weight: 1, end: setting("no connection"), filters: [], settings: {} };

/** A route that `requireGuards` closes keeps its line in `exposure`, as an HTTP rule does. */
const closedBy = (found: ReturnType<typeof ruleOf> | undefined): [Rule | undefined, readonly Plan[]] =>
  found?.reason !== "GuardRequired"
    ? [undefined, [closed]]
    : [found.rule, [{ ...closed, end: setting(`no connection (${found.reason})`) }]];

function ruleOfConnections(entrance: Entrance, host: string, port: number) {
  const { configuration, listener } = entrance;
  if (listener === undefined) return undefined;
  const stated = listenersOfGateway(configuration.listenerGroups, listener.proxy).filter(
    (each) => each.port === port && (each.protocol === "UDP") === (listener.udp !== undefined),
  );
  const owner = ownerOfHost(stated, host);
  const winner = connectionWinner(configuration, {
    entry: undefined,
    host,
    listener: owner,
    routeTable: owner?.routeTable,
  });
  return winner && ruleOf(entrance, winner.ref, winner.ref.key);
}

/** What happens to connections that no HTTP filter chain takes. */
export function outcomeOfConnections(entrance: Entrance, host: string, port: number): Outcome {
  const { configuration, listener, chain, service } = entrance;
  const whole = (rule: Rule | undefined, shares: readonly Plan[]) => ({
    when: always,
    shown: always,
    handling: createHandling(rule, apply(shares, new Map())),
  });
  if (chain === undefined && service !== undefined) {
    const name = `Service ${service}:${port}, without Envoy`;
    const backend = { name, ref: { kind: "Service", key: service }, id: name, standbys: [] };
    return whole(undefined, [{ ...closed, ...toBackend(backend) }]);
  }
  const cluster = listener?.udp?.cluster;
  const { backends = cluster ? [{ cluster, weight: 1 }] : [], failingWeight = 0 } = chain?.tcp ?? {};
  if ((chain ?? listener?.udp) === undefined || addressListsAt(entrance).some(admitsNobody))
    return whole(undefined, [closed]);
  const found = ruleOfConnections(entrance, host, port);
  if (backends.length === 0) return whole(...closedBy(found));
  const total = backends.reduce((sum, { weight }) => sum + weight, failingWeight);
  const settings = { filters: chain?.tls ? [setting("terminates TLS")] : [] };
  const shares = [
    ...backends.flatMap((each) => partsOf(configuration, each.cluster, each.weight / total)),
    ...(failingWeight > 0 ? [{ backend: undefined, weight: failingWeight / total }] : []),
  ].map(({ backend, weight }) =>
    backend ? { weight, ...toBackend(backend), filters: filtersOfChain(entrance), settings } : { ...closed, weight },
  );
  return whole(found?.rule, shares);
}

/** Leaves out the filters that are skipped, and ends a share at a filter that refuses it. */
const apply = (plans: readonly Plan[], effects: ReadonlyMap<Filter, Judgement>): readonly Share[] =>
  plans.map((plan) => {
    const applied = plan.filters
      .map((filter) => ({ ...filter, ...(effects.get(filter) ?? filter.cases[0] ?? { effect: "unknown" as const }) }))
      .filter(({ effect }) => effect !== "skipped")
      // A request that has passed a guard also passes a copy of that guard.
      .filter(
        ({ id, effect }, index, passed) => effect !== "guards" || passed.findIndex((each) => each.id === id) === index,
      );
    const end = applied.findIndex(({ effect }) => effect === "refuses");
    const refusedBy = applied[end];
    if (refusedBy === undefined) return { ...plan, filters: applied };
    const { name, ref, status = 500 } = refusedBy;
    const refusal = answer(status, `${status} by ${ref === undefined && status === 500 ? "an invalid guard" : name}`);
    return {
      weight: plan.weight,
      ...refusal,
      refusedBy,
      ...(refusedBy.causes && { causes: refusedBy.causes }),
      filters: applied.slice(0, end),
      settings: { filters: plan.ofResponses ?? [] },
    };
  });

/** The most outcomes that one rule may have. */
const maxOutcomes = 500;

type Division = Described & { readonly effects: ReadonlyMap<Filter, Case> };

/** Divides the requests that meet `match` by the cases of the filters that they pass. */
export function outcomesOf(
  rule: Rule | undefined,
  plans: readonly Plan[],
  match: Condition,
  space: Space,
): readonly Outcome[] {
  const filters = [...new Set(plans.flatMap((plan) => plan.filters))];
  let divisions: readonly Division[] = [{ when: always, shown: always, effects: new Map() }];
  for (const filter of filters.filter(({ cases }) => cases.length > 1)) {
    divisions = divisions.flatMap((division) =>
      filter.cases.flatMap((own, index): readonly Division[] => {
        const earlier = filter.cases.slice(0, index);
        const narrow = (form: keyof Described) =>
          all([
            division[form],
            own[form],
            ...earlier.flatMap((each) => (form === "shown" && each.isUnusual ? [] : not(each[form]))),
          ]);
        const when = narrow("when");
        if (findRequest(all([match, when]), space) === undefined) return [];
        return [{ when, shown: narrow("shown"), effects: new Map([...division.effects, [filter, own]]) }];
      }),
    );
    if (divisions.length > maxOutcomes) throw new CannotSay(`more than ${maxOutcomes} combinations of exceptions`);
  }
  return divisions.map(({ when, shown, effects }) => ({
    when,
    shown,
    isUnusual: effects.values().some(({ isUnusual }) => isUnusual),
    handling: createHandling(rule, apply(plans, effects)),
  }));
}

/** Envoy answers the CORS preflights for a rule with `cors`, so that they reach no backend. */
export function withPreflights(
  entrance: Entrance,
  { cors }: Route,
  outcomes: (plans?: readonly Plan[]) => readonly Outcome[],
): readonly Outcome[] {
  if (cors === undefined) return outcomes();
  const answered = ownAnswer(entrance, 200).map((plan) => ({
    ...plan,
    end: setting("the answer to a CORS preflight"),
    settings: { filters: corsSettings(cors) },
    ofResponses: corsSettings(cors),
  }));
  const origins = cors.allowOrigins.map((origin) =>
    origin === "*" ? "https://any.example" : origin.replaceAll("*", "any"),
  );
  const narrow = (condition: Condition, isPreflight: boolean) => (each: Outcome) => ({
    ...each,
    when: all([each.when, condition]),
    shown: isPreflight ? all([each.shown, condition]) : each.shown,
    origins,
    isPreflight,
  });
  return [...outcomes().map(narrow(not(preflight), false)), ...outcomes(answered).map(narrow(preflight, true))];
}
