// Classifies a single filter: whether it is a guard, which blocks unauthenticated clients, for which requests, and
// under which assumptions. `verdict.ts` combines these effects for a route.
import { type DescMessage, fromBinary, type MessageShape } from "@bufbuild/protobuf";
import { acknowledgedBy } from "@gatewright/crd-types/internal";
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { RBAC } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { ExtAuthzSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_authz/v3/ext_authz_pb";
import { ExternalProcessorSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_proc/v3/ext_proc_pb";
import {
  type JwtAuthentication,
  JwtAuthenticationSchema,
  type JwtRequirement,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/jwt_authn/v3/config_pb";
import {
  RBACPerRouteSchema,
  RBACSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import type { AddressList, ClientValidation, RequestFilter } from "../../core/ir/index.ts";
import { memoize } from "../../core/lib/index.ts";
import { CannotSay } from "../../core/replay/index.ts";
import {
  all,
  always,
  conditionOfMatch,
  corsPreflightCondition,
  type DescribedCondition,
  never,
  not,
  operandsOf,
  type RequestCondition,
} from "../../core/conditions/index.ts";
import {
  type AddressSource,
  type Assumption,
  assumptionsOfAddresses,
  assumptionsOfTokens,
  type ClientNetwork,
  codeRefusesAnonymous,
  formatRange,
  guardLabel,
  issuerLimitsAccounts,
  isWideRange,
  noSpoofedDatagrams,
} from "./assumptions.ts";
import {
  admittedAddresses,
  allowedRequests,
  type ClientKind,
  decidesByAddress,
  type MethodTest,
  methodTestsOf,
} from "./rbac.ts";
import {
  buildFilter,
  hasDecodableConfig,
  isEnvoyFilter,
  isFilterOf,
  issuerRefusal,
  oidc,
  type RefusedIssuers,
  respond,
  restrictsAccess,
  setsTrustedHeaders,
  shortNameOf,
  traitsOf,
} from "../../filters/index.ts";

/**
 * - `guards`: the filter blocks unauthenticated clients.
 * - `restricts`: it refuses some requests, but unauthenticated clients can pass, as with a rate limit or a deny list.
 * - `unknown`: it may do either, as a script may.
 * - `changes`: it is not a guard.
 * - `skipped`: it lets the request pass, whoever sends it.
 * - `refuses`: it returns an error, whoever sends the request.
 */
export type GuardEffect = "guards" | "restricts" | "unknown" | "changes" | "skipped" | "refuses";

/** An effect, with the assumptions that it depends on. A guard with a false assumption only `restricts`. */
export type Judgement = { readonly effect: GuardEffect; readonly assumptions?: readonly Assumption[] };

/** Hardly any client sends the requests of an `isUnusual` case, so the other cases are shown as if it did not exist. */
export type EffectCase = DescribedCondition & Judgement & { readonly isUnusual?: boolean };

/** Adds assumptions to a judgement that says unauthenticated clients are blocked. */
export function withAssumptions<J extends Judgement>(added: readonly Assumption[], judgement: J): J {
  const { effect, assumptions: own = [] } = judgement;
  if (added.length === 0 || (effect !== "guards" && effect !== "refuses")) return judgement;
  const assumptions = [...new Set([...own, ...added])];
  const fails = effect === "guards" && assumptions.some(({ isFalse }) => isFalse);
  return { ...judgement, assumptions, effect: fails ? "restricts" : effect };
}

/** What the effects of a filter depend on, besides its configuration. */
export type GuardContext = {
  /** Whether the filter has values from a Secret, which must not appear in a displayed condition. */
  readonly isSecret: boolean;
  /** Whether the filter has the `guardLabel`. */
  readonly isDeclared: boolean;
  readonly network: ClientNetwork;
  /** Set to judge for a stranger who has a token of a public issuer. */
  readonly hasPublicToken?: true;
  /** Set to judge a `jwt` together with the filter that refuses its tokens of public issuers. */
  readonly refusesPublicTokens?: true;
};

export const guardContextOf = (object: HTTPFilter | undefined, network: ClientNetwork): GuardContext => ({
  isSecret: object?.spec.valuesFrom !== undefined,
  isDeclared: object?.metadata.labels?.[guardLabel] === "true",
  network: acknowledgedBy(object).includes("proxy-address") ? { ...network, admitsProxies: true } : network,
});

export type GuardEffects = {
  /** The first case that holds for a request applies. The last one always holds. */
  readonly cases: readonly EffectCase[];
  /** The status of the effect `refuses`. */
  readonly status?: number;
  /** For a policy: the requests that it admits. If this condition is not exact, the policy may refuse some of them. */
  readonly admits?: { readonly when: RequestCondition; readonly isExact: boolean };
  /** For a policy: the parts that depend on the method. */
  readonly methodTests?: readonly MethodTest[];
};

export const casesForAllRequests = (judgement: Judgement): readonly EffectCase[] => [
  { when: always, shown: always, ...judgement },
];

export const unconditionalEffect = (effect: GuardEffect): readonly EffectCase[] => casesForAllRequests({ effect });

const guardAssuming = (assumptions: readonly Assumption[]): Judgement =>
  withAssumptions<Judgement>(assumptions, { effect: "guards" });

/** The judgement on code that has the `guardLabel`. */
export const declaredGuardJudgement = guardAssuming([codeRefusesAnonymous]);

/** The configuration that Envoy gets for this filter, if it has this type. */
function builtConfigOf<Desc extends DescMessage>(filter: RequestFilter, schema: Desc): MessageShape<Desc> | undefined {
  const found = buildFilter(filter).filters.find(({ typedConfig }) => typedConfig?.typeUrl?.endsWith(schema.typeName));
  return found && fromBinary(schema, found.typedConfig?.value ?? new Uint8Array());
}

/** The authentication filters that cannot be configured to allow a request without credentials. */
const strictAuthFilters = new Set(["apiKeyAuth", "basicAuth", "externalAuth", "forwardAuth"]);

const knownEffectsOf = memoize<object, Map<string, GuardEffects>>(() => new Map());

/** The effects of a filter on the requests that its exceptions do not cover. */
export function guardEffectsOf(filter: RequestFilter, context: GuardContext): GuardEffects {
  const { config, except = [] } = filter;
  // Its conditions are about other paths than those of requests.
  if (filter.secondRun) return { cases: unconditionalEffect("restricts") };
  // All uses of an HTTPFilter share its configuration.
  const variants = knownEffectsOf(typeof config === "object" && config !== null ? config : filter);
  const id = JSON.stringify([filter.filter, filter.acknowledged, context]);
  let own = variants.get(id);
  if (own === undefined) variants.set(id, (own = effectsOfConfig(filter, context)));
  if (except.length === 0) return own;
  const ranges = except.flatMap(({ clients = [] }) => clients.map(formatRange)).filter((range) => !isWideRange(range));
  if (ranges.length === 0) return own;
  const assumptions = assumptionsOfAddresses("request", ranges, context.network);
  return { ...own, cases: own.cases.map((each) => withAssumptions(assumptions, each)) };
}

/** The effects of a filter's configuration alone. */
export const configEffectsOf = (filter: RequestFilter): GuardEffects =>
  guardEffectsOf({ ...filter, except: [] }, guardContextOf(undefined, {}));

function effectsOfConfig(filter: RequestFilter, context: GuardContext): GuardEffects {
  const type = shortNameOf(filter.filter);
  if (isFilterOf(respond, filter)) return { cases: unconditionalEffect("refuses"), status: filter.config.status };
  if (isFilterOf(oidc, filter))
    return {
      cases: casesForAllRequests(
        guardAssuming(filter.config.tokenIssuers.flatMap((each) => assumptionsOfTokens(each, false))),
      ),
    };
  if (isFilterOf(issuerRefusal, filter)) return { cases: casesOfIssuerRefusal(filter.config) };
  if (strictAuthFilters.has(type)) return { cases: unconditionalEffect("guards") };
  if (!hasDecodableConfig(filter))
    return { cases: unconditionalEffect(traitsOf(filter).isGuard ? "unknown" : "changes") };
  try {
    if (type === "rbac") return effectsOfRbac(filter, context);
    if (type === "jwt") return { cases: casesOfJwt(filter, context) };
  } catch (error) {
    if (!(error instanceof CannotSay)) throw error;
    return { cases: unconditionalEffect("unknown") };
  }
  const extAuthz = type === "ext_authz" ? builtConfigOf(filter, ExtAuthzSchema) : undefined;
  if (
    extAuthz &&
    !(extAuthz.failureModeAllow || extAuthz.shadowMode || extAuthz.filterEnabled || extAuthz.filterEnabledMetadata)
  )
    return { cases: unconditionalEffect("guards") };
  return { cases: casesForAllRequests(judgeByTraits(filter, context)) };
}

function judgeByTraits(filter: RequestFilter, { isDeclared }: GuardContext): Judgement {
  const traits = traitsOf(filter);
  if (traits.authenticates) return { effect: "unknown" };
  if (traits.runsCode ?? (traits.isGuard && traits.changesAnyHeader))
    return isDeclared && !failsOpen(filter) ? declaredGuardJudgement : { effect: "unknown" };
  return { effect: restrictsAccess(traits) && !setsTrustedHeaders(traits) ? "restricts" : "changes" };
}

function failsOpen(filter: RequestFilter): boolean {
  const processor = builtConfigOf(filter, ExternalProcessorSchema);
  return processor !== undefined && (processor.failureModeAllow || processor.observabilityMode);
}

function effectsOfRbac(filter: RequestFilter, context: GuardContext): GuardEffects {
  const { rules, matcher } = builtConfigOf(filter, RBACSchema) ?? {};
  const authoredRules = isEnvoyFilter(filter)
    ? fromBinary(RBACPerRouteSchema, filter.config.value).rbac?.rules
    : undefined;
  if (matcher !== undefined) return { cases: unconditionalEffect("unknown") };
  if (rules === undefined || authoredRules === undefined) return { cases: unconditionalEffect("skipped") };
  const casesOf = (
    client: ClientKind,
    effect: GuardEffect,
    forged: readonly AddressSource[] = [],
  ): readonly EffectCase[] => {
    const conditionIn = (form: RBAC) => {
      const passes = allowedRequests(form, client, { ...context, forged });
      return effect === "refuses" ? not(passes) : passes;
    };
    const [when, shown] = [conditionIn(rules), conditionIn(authoredRules)];
    // Each alternative is a case of its own, so that it can be shown with its own path.
    const alternatives = operandsOf("any", shown);
    const parts = alternatives.length > 1 ? alternatives : [];
    return [...parts.map((part) => ({ when: all([when, part]), shown: part, effect })), { when, shown, effect }];
  };
  // The requests that are blocked only because of the client's address. In each case, the client also forges the
  // address sources of the earlier cases.
  const forgeable = admittedAddresses(authoredRules)
    .map(({ source, ranges }) => ({
      source,
      assumptions: assumptionsOfAddresses(source, ranges, context.network),
    }))
    .filter(({ assumptions }) => assumptions.length > 0);
  const byAddress = forgeable.flatMap(({ assumptions }, index) => {
    const forged = forgeable.slice(0, index + 1).map(({ source }) => source);
    return casesOf("clever stranger", "guards", forged).map((each) => withAssumptions(assumptions, each));
  });
  const cases = [
    ...casesOf("someone", "refuses"),
    ...casesOf("everyone", "skipped"),
    ...casesOf("stranger", "restricts"),
    ...casesOf("clever stranger", "unknown"),
    ...byAddress,
    ...unconditionalEffect("guards"),
  ];
  const isExact = !context.isSecret && decidesByAddress(rules);
  return {
    cases,
    status: 403,
    admits: { when: allowedRequests(rules, "sender", context), isExact },
    methodTests: methodTestsOf(rules),
  };
}

function casesOfJwt(filter: RequestFilter, { isSecret, refusesPublicTokens }: GuardContext): readonly EffectCase[] {
  const config = builtConfigOf(filter, JwtAuthenticationSchema);
  const mayAcceptAny = filter.acknowledged?.includes("any-audience") === true;
  if (config === undefined || config.filterStateRules !== undefined) return unconditionalEffect("unknown");
  const ruleCases = config.rules.map(({ match, requirementType: type }): EffectCase => {
    const when = match ? conditionOfMatch(match) : never;
    if (isSecret && (when.kind !== "test" || when.value !== "/")) throw new CannotSay("rules with secret values");
    const requirement = type.case === "requirementName" ? config.requirementMap[type.value] : type.value;
    return {
      when,
      shown: when,
      ...(needsToken(requirement)
        ? guardAssuming(
            assumptionsOfJwt(requirement, config, mayAcceptAny).filter(
              (each) => !refusesPublicTokens || each !== issuerLimitsAccounts,
            ),
          )
        : { effect: "restricts" }),
    };
  });
  const exempt = config.bypassCorsPreflight ? corsPreflightCondition : never;
  return [{ when: exempt, shown: exempt, effect: "skipped" }, ...ruleCases, ...unconditionalEffect("skipped")];
}

/** The refusal stands for the guard that it forms with the `jwt` before it. */
function casesOfIssuerRefusal({ login }: RefusedIssuers): readonly EffectCase[] {
  if (login === undefined) return unconditionalEffect("restricts");
  const exempt = login.skipsPreflights ? corsPreflightCondition : never;
  const guards = guardAssuming(assumptionsOfTokens("", login.acceptsAnyAudience));
  return [{ when: exempt, shown: exempt, effect: "skipped" }, ...casesForAllRequests(guards)];
}

function needsToken(requirement: JwtRequirement | undefined): boolean {
  const type = requirement?.requiresType;
  if (type?.case === "requiresAll") return type.value.requirements.some(needsToken);
  if (type?.case === "requiresAny") return type.value.requirements.every(needsToken);
  return type?.case === "providerName" || type?.case === "providerAndAudiences";
}

function assumptionsOfJwt(
  requirement: JwtRequirement | undefined,
  config: JwtAuthentication,
  mayAcceptAny: boolean,
): readonly Assumption[] {
  const type = requirement?.requiresType;
  if (type?.case === "requiresAll" || type?.case === "requiresAny") {
    const parts = type.value.requirements
      .filter(needsToken)
      .map((each) => assumptionsOfJwt(each, config, mayAcceptAny));
    return type.case === "requiresAll" && parts.some(({ length }) => length === 0) ? [] : parts.flat();
  }
  const { providerName = "", audiences = [] } = type?.case === "providerAndAudiences" ? type.value : {};
  const provider = config.providers[type?.case === "providerName" ? type.value : providerName];
  // `subjects` names the accounts that pass.
  if (provider === undefined || provider.subjects !== undefined) return [];
  return assumptionsOfTokens(provider.issuer, mayAcceptAny && audiences.length + provider.audiences.length === 0);
}

/** The `rbac` filter of a TCP, TLS or UDP port blocks unauthenticated clients if it admits only narrow ranges. */
export function judgeAddressList(
  { action, ranges, except }: AddressList,
  isUdp: boolean,
  network: ClientNetwork,
): Judgement {
  const admitted = [...(action === "allow" ? ranges : []), ...except].map(formatRange);
  const refusesRest = action === "allow" || ranges.filter(({ prefixLength }) => prefixLength === 0).length === 2;
  if (!refusesRest || admitted.some(isWideRange)) return { effect: "restricts" };
  if (admitted.length === 0) return guardAssuming([]);
  const assumptions = assumptionsOfAddresses(isUdp ? "socket" : "connection", admitted, network);
  return guardAssuming(isUdp ? [...assumptions, noSpoofedDatagrams] : assumptions);
}

export const judgeClientValidation = ({ accept }: ClientValidation): Judgement => ({
  effect: accept === "valid" ? "guards" : "restricts",
});
