// Translates the `filters` of a route rule or backendRef, with the HTTPFilters that target the rule.
import type { HTTPRouteFilter, HTTPRouteMatch } from "@gatewright/crd-types/gateway/v1";
import {
  type CorsPolicy,
  type HeaderChange,
  type Mirror,
  type PathChange,
  type RedirectAction,
  type RequestFilter,
  extensionName,
  type ModuleOverride,
} from "../../../core/ir/index.ts";
import {
  type FilterTraits,
  hasOrderNeed,
  maxExceptedSettings,
  reroutesByRequestData,
  traitsOf,
} from "../../../filters/index.ts";
import { withRateLimitCounter } from "../../filters/index.ts";
import { toWrittenFilter } from "../../order/index.ts";
import type { Problem } from "../../problem.ts";
import type { RuleNeed, TargetingFilter, WrittenFilter } from "../../views.ts";
import { modifiedHeaderNames } from "../added-headers.ts";
import { translateCors, translateMirror } from "./mirror.ts";
import { translateExternalAuth } from "./external-auth.ts";
import { translateHeaderChange } from "./header-change.ts";
import { isPreciseHostname } from "../../../core/envoy-facts/index.ts";
import { translatePathChange } from "./path-change.ts";
import { translateRedirect } from "./redirect.ts";
import type { References, ResolvedFilterRef, ResolvedRuleSetting, UnresolvedBackendRef } from "../references.ts";
import type { RuleReport } from "../report.ts";
import { keepMostSpecificSettings } from "./specific-settings.ts";

type DirectResponseSetting = ResolvedRuleSetting & { readonly form: "answer" };

export type TranslatedFilters = {
  readonly requestHeaders?: HeaderChange;
  readonly responseHeaders?: HeaderChange;
  readonly cors?: CorsPolicy;
  readonly redirect?: RedirectAction;
  readonly answer?: DirectResponseSetting;
  /** The new host, from URLRewrite or from setting the `Host` request header. */
  readonly host?: string;
  readonly path?: PathChange;
  readonly idleTimeoutMs?: number;
  readonly overrides?: readonly ModuleOverride[];
  /** The gates (placeholder filters with exceptions) of the settings that some requests skip. */
  readonly gates?: readonly RequestFilter[];
  readonly mirrors: readonly Mirror[];
  /** The HTTPFilters that target the rule, and then ExternalAuth and the HTTPFilters that it lists, in their written order. */
  readonly requests: readonly RequestFilter[];
  /** What the Gateway's class must allow. */
  readonly needs: readonly RuleNeed[];
  /** The problems of the filters that are missing or invalid, and must not be left out. Their requests fail closed. */
  readonly blockers: readonly Problem[];
};

type FilterType = HTTPRouteFilter["type"];
type Payload = Exclude<keyof HTTPRouteFilter, "type">;

type FilterTypeInfo = {
  readonly payload: Payload;
  readonly isRepeatable?: true;
  /** Set if Envoy can apply this type of filter to a single backend too. */
  readonly isForBackends?: true;
  /** Set if this type of filter is allowed beside a redirect but has no effect there, since nothing is forwarded. */
  readonly isForwarding?: true;
};

const filterTypeInfo: Readonly<Record<FilterType, FilterTypeInfo>> = {
  RequestHeaderModifier: { payload: "requestHeaderModifier", isForBackends: true, isForwarding: true },
  ResponseHeaderModifier: { payload: "responseHeaderModifier", isForBackends: true },
  RequestMirror: { payload: "requestMirror", isRepeatable: true, isForwarding: true },
  RequestRedirect: { payload: "requestRedirect" },
  URLRewrite: { payload: "urlRewrite", isForBackends: true },
  CORS: { payload: "cors" },
  ExternalAuth: { payload: "externalAuth" },
  ExtensionRef: { payload: "extensionRef", isRepeatable: true, isForBackends: true },
};

const isForwarding = (type: FilterType): boolean =>
  Object.hasOwn(filterTypeInfo, type) && filterTypeInfo[type].isForwarding === true;

export type FilterContext = {
  readonly level: "rule" | "backend";
  /** Identifies the rule across all routes, such as `HTTPRoute shop/cart/0`. */
  readonly rule: string;
  readonly matches: readonly HTTPRouteMatch[];
  readonly references: References;
  readonly report: RuleReport;
  /** The HTTPFilters that target the rule. `target` identifies the requests that share a rate limit counter. */
  readonly targeting?: readonly (TargetingFilter & { readonly target: string })[];
  /** The gates of the settings to leave out. */
  readonly skips?: readonly RequestFilter[];
};

type CollectedFilters = { -readonly [K in keyof TranslatedFilters]: TranslatedFilters[K] } & {
  mirrors: Mirror[];
  requests: RequestFilter[];
  needs: RuleNeed[];
  blockers: Problem[];
};

/** Whether a filter that cannot be used may have been meant as a guard. */
export const mayBeGuard = ({ extensionRef, externalAuth }: HTTPRouteFilter): boolean =>
  (extensionRef ?? externalAuth) !== undefined;

export function translateFilters(
  filters: readonly HTTPRouteFilter[],
  field: string,
  context: FilterContext,
): TranslatedFilters {
  const { report, level } = context;
  const collected: CollectedFilters = { mirrors: [], requests: [], needs: [], blockers: [] };
  const seen = new Set<FilterType>();
  const entries: WrittenFilter[] = [];
  const { kept, gates } = keepMostSpecificSettings(context.targeting ?? [], filters, context.references, context.skips);
  for (const gate of gates) addGate(collected, gate, "", report);
  for (const each of kept) addTargetingFilter(each, collected, context);
  const targeting = [...collected.requests];
  for (const [index, filter] of filters.entries()) {
    const at = `${field}[${index}]`;
    if (!isWellFormed(filter, at, report)) continue;
    if (seen.has(filter.type) && filterTypeInfo[filter.type].isRepeatable !== true)
      report.refuse(at, `${filter.type} cannot be repeated`, "IncompatibleFilters");
    seen.add(filter.type);
    const before = { ...collected, requests: [...collected.requests] };
    applyFilterIfSupported(filter, at, collected, context);
    if (filters.length > 1) entries.push(...writtenEntriesOf(filter, report.fieldPath(at), before, collected));
  }
  if (entries.length > 1 && collected.requests.length > targeting.length)
    report.list({ place: level, targeting, entries });
  if (seen.has("CORS") && collected.requests.some((filter) => traitsOf(filter).isCors))
    report.refuse(
      field,
      "CORS and an HTTPFilter for envoy.filters.http.cors cannot be combined",
      "IncompatibleFilters",
    );
  if (seen.has("RequestRedirect") && seen.has("URLRewrite"))
    report.refuse(field, "RequestRedirect and URLRewrite cannot be combined", "IncompatibleFilters");
  if (seen.has("RequestRedirect"))
    for (const [index, { type }] of filters.entries())
      if (isForwarding(type))
        report.warn(
          `${field}[${index}]`,
          `${type} has no effect together with RequestRedirect: no request is forwarded`,
        );
  checkDirectResponseUse(filters, field, collected, report);
  return withRedirectPath(collected, field, report);
}

/**
 * The entries that one filter has added to the collected filters. Mirrors and response changes do not depend on their
 * position in the list.
 */
function writtenEntriesOf(
  { type, extensionRef }: HTTPRouteFilter,
  field: string,
  before: CollectedFilters,
  collected: CollectedFilters,
): readonly WrittenFilter[] {
  const filter = collected.requests[before.requests.length];
  if (filter !== undefined) return [toWrittenFilter(filter, field)];
  const entry = { title: extensionRef ? `HTTPFilter ${extensionRef.name}` : type, field };
  const adds = (part: keyof CollectedFilters) => collected[part] !== before[part];
  if (adds("cors")) return [{ ...entry, does: "cors" }];
  if (adds("redirect") || adds("answer")) return [{ ...entry, does: "answer" }];
  const url = (["path", "host"] as const).filter(adds).map((part) => `:${part}`);
  const change = { ...entry, does: "change" } as const;
  return [
    ...(adds("requestHeaders")
      ? [{ ...change, headers: modifiedHeaderNames(collected.requestHeaders), isModifier: true as const }]
      : []),
    ...(url.length > 0 ? [{ ...change, headers: url }] : []),
  ];
}

function checkDirectResponseUse(
  filters: readonly HTTPRouteFilter[],
  field: string,
  collected: CollectedFilters,
  report: RuleReport,
): void {
  const { answer: fixedResponse, redirect, path } = collected;
  if (fixedResponse === undefined) return;
  if (redirect !== undefined)
    report.refuse(field, `RequestRedirect and ${fixedResponse.filter} cannot be combined`, "IncompatibleFilters");
  const warn = (at: string, what: string) =>
    report.warn(at, `${what} has no effect together with ${fixedResponse.filter}: no request is forwarded`);
  for (const [index, { type }] of filters.entries())
    if (isForwarding(type) || type === "URLRewrite") warn(`${field}[${index}]`, type);
  if (path?.kind === "regex") warn(field, "pathRewrite");
}

/** Whether a filter sets the field for its type and no other. Reports it if not. */
function isWellFormed(filter: HTTPRouteFilter, at: string, report: RuleReport): boolean {
  const { type } = filter;
  if (!Object.hasOwn(filterTypeInfo, type)) {
    report.refuse(`${at}.type`, `${JSON.stringify(type)} is not supported`);
    return false;
  }
  const { payload } = filterTypeInfo[type];
  const otherFields = Object.values(filterTypeInfo).flatMap((row) =>
    row.payload !== payload && filter[row.payload] !== undefined ? [row.payload] : [],
  );
  if (otherFields.length > 0) report.refuse(at, `${type} does not support ${otherFields.join(", ")}`);
  if (filter[payload] === undefined) report.refuse(at, `${type} needs ${payload}`);
  return otherFields.length === 0 && filter[payload] !== undefined;
}

function applyFilterIfSupported(
  filter: HTTPRouteFilter,
  at: string,
  collected: CollectedFilters,
  context: FilterContext,
): void {
  const { report, level } = context;
  const errorCountBefore = report.invalid.length;
  if (level === "rule" || filterTypeInfo[filter.type].isForBackends) applyFilter(filter, at, collected, context);
  else report.refuse(at, `${filter.type} is supported on rules, not on backends`);
  if (mayBeGuard(filter)) collected.blockers.push(...report.invalid.slice(errorCountBefore));
}

function applyFilter(filter: HTTPRouteFilter, at: string, collected: CollectedFilters, context: FilterContext): void {
  const { report, references, matches } = context;
  const { requestRedirect, requestMirror, cors, externalAuth, extensionRef } = filter;
  if (requestRedirect !== undefined)
    collected.redirect = translateRedirect(requestRedirect, matches, `${at}.requestRedirect`, report);
  if (cors !== undefined) collected.cors = translateCors(cors, `${at}.cors`, report);
  if (requestMirror !== undefined) {
    const mirror = translateMirror(requestMirror, `${at}.requestMirror`, references, report);
    if (mirror !== undefined) collected.mirrors.push(mirror);
  }
  if (externalAuth !== undefined) {
    const auth = translateExternalAuth(externalAuth, references, "ruleAuthorization");
    if (auth.kind === "filter") collected.requests.push(auth.filter);
    else if (auth.kind === "refused") report.refuse(`${at}.externalAuth.${auth.field}`, auth.message);
    else addBlockingProblem(collected, auth, `${at}.externalAuth.backendRef`, report);
  }
  if (extensionRef !== undefined) {
    const target = references.filter(extensionRef);
    if (target.kind === "unresolved") addBlockingProblem(collected, target, `${at}.extensionRef`, report);
    else addResolvedFilter(target, `${at}.extensionRef`, `${context.rule} ${at}`, collected, context);
  }
  applyHeaderAndUrlChanges(filter, at, collected, context);
}

function addBlockingProblem(
  collected: CollectedFilters,
  problem: UnresolvedBackendRef,
  field: string,
  report: RuleReport,
): void {
  collected.blockers.push(report.unresolve(field, problem));
}

/**
 * Adds a filter that targets the rule. An unusable guard makes the rule fail closed; any other unusable filter is left
 * out.
 */
function addTargetingFilter(
  { filter, isGuard, standIn, target }: TargetingFilter & { readonly target: string },
  collected: CollectedFilters,
  context: FilterContext,
): void {
  const found = context.references.attached(filter);
  if (found.kind === "setting") return applySetting(found, "", collected, context);
  if (found.kind === "extension") {
    const extension = { ...found.extension, isTargeting: true } as const;
    return addResolvedFilter(
      { ...found, extension },
      "",
      target,
      collected,
      context,
      isGuard ? {} : { costs: "filter", ...(standIn && { standIn }) },
    );
  }
  if (standIn) collected.requests.push({ ...standIn, isTargeting: true });
  // The filter's own status says that the route is served without it.
  if (!isGuard) return;
  const message = `HTTPFilter ${filter}, which guards the rule, cannot be used; requests get 500`;
  addBlockingProblem(collected, { ...found, message }, "", context.report);
}

/** `counterScope` identifies the requests that share a rate limit counter. */
function addResolvedFilter(
  target: ResolvedFilterRef,
  field: string,
  counterScope: string,
  collected: CollectedFilters,
  context: FilterContext,
  ifDisallowed?: Pick<RuleNeed, "costs" | "standIn">,
): void {
  if (target.kind === "setting") return applySetting(target, field, collected, context);
  const { report, level } = context;
  const { extension, need } = target;
  const traits = traitsOf(extension);
  if (level === "backend" && (reroutesByRequestData(traits) || traits.replacesResponses))
    report.refuse(field, `${extension.filter} is supported on rules, not on backends`);
  if (need !== undefined) collected.needs.push({ ...need, at: report.fieldPath(field), ...ifDisallowed });
  const sameKindFilter = collected.requests.findLast(({ filter }) => filter === extension.filter);
  const isFallback = traits.isCors && extension.except && sameKindFilter?.isTargeting;
  const why = sameKindFilter && !isFallback ? singleInstanceReason(traits) : undefined;
  if (why !== undefined)
    report.refuse(
      field,
      `HTTPFilters ${sameKindFilter?.origin?.name} and ${extension.origin.name} both configure ${extension.filter}, which ${level === "rule" ? "a rule" : "a backend"} can configure only once: ${why}`,
      "IncompatibleFilters",
    );
  collected.requests.push(withRateLimitCounter(counterScope, extension));
}

/** Why a list cannot have two filters of a kind. Each filter of the other kinds gets an instance of its own in Envoy. */
function singleInstanceReason(traits: FilterTraits): string | undefined {
  if (traits.isCors) return "Envoy has one CORS policy for a request";
  if (traits.storesResponses) return "a request uses one cache";
  return hasOrderNeed(traits, "wholeBody") ? "each of them would need to be the first to get the body" : undefined;
}

function applySetting(
  target: ResolvedRuleSetting,
  at: string,
  collected: CollectedFilters,
  { report, level, skips }: FilterContext,
): void {
  const { gate, origin } = target;
  if (skips?.some((each) => each.origin?.name === origin.name)) return;
  if (gate) addGate(collected, gate, at, report);
  const name = target.form === "answer" ? target.filter : target.form;
  if (level === "backend") report.refuse(at, `${name} is supported on rules, not on backends`);
  else if (target.form === "pathRewrite") setPath(collected, target.path, at, report);
  else if (target.form === "moduleOverride") addOverride(collected, target, at, report);
  else if (target.form === "answer") setDirectResponse(collected, target, at, report);
  else if (collected.idleTimeoutMs === undefined) collected.idleTimeoutMs = target.timeoutMs;
  else report.refuse(at, "idleTimeout cannot be repeated", "IncompatibleFilters");
}

function addGate(collected: CollectedFilters, gate: RequestFilter, at: string, report: RuleReport): void {
  collected.gates = [...(collected.gates ?? []), gate];
  if (collected.gates.length === maxExceptedSettings + 1)
    report.refuse(at, `at most ${maxExceptedSettings} settings of a rule can have exceptions`, "IncompatibleFilters");
}

function setDirectResponse(
  collected: CollectedFilters,
  fixedResponse: DirectResponseSetting,
  at: string,
  report: RuleReport,
): void {
  if (collected.answer !== undefined)
    report.refuse(at, `${fixedResponse.filter} cannot be repeated`, "IncompatibleFilters");
  collected.answer = fixedResponse;
}

function addOverride(
  collected: CollectedFilters,
  target: ResolvedRuleSetting & { form: "moduleOverride" },
  at: string,
  report: RuleReport,
): void {
  const { origin, namespace = origin.namespace, name, config } = target;
  const extension = extensionName({ namespace, name });
  if (collected.overrides?.some((other) => other.extension === extension))
    report.refuse(at, `TrafficExtension ${namespace}/${name} is overridden twice`, "IncompatibleFilters");
  collected.overrides = [...(collected.overrides ?? []), { origin, extension, config, builds: [] }];
}

function setPath(collected: CollectedFilters, path: PathChange, field: string, report: RuleReport): void {
  if (collected.path !== undefined && [collected.path.kind, path.kind].includes("regex"))
    report.refuse(field, pathChangedTwice, "IncompatibleFilters");
  collected.path = path;
}

const pathChangedTwice = "the path is changed twice: by pathRewrite and by another filter";

/** Moves a `pathRewrite` into the rule's RequestRedirect, if it has one, where it sets the path of `Location`. */
function withRedirectPath(collected: CollectedFilters, field: string, report: RuleReport): TranslatedFilters {
  const { redirect, path } = collected;
  if (redirect === undefined || path?.kind !== "regex") return collected;
  if (redirect.path !== undefined) report.refuse(field, pathChangedTwice, "IncompatibleFilters");
  return { ...collected, redirect: { ...redirect, path } };
}

/** Translates header modifiers and URLRewrite, which work both on a rule and on a backendRef. */
function applyHeaderAndUrlChanges(
  filter: HTTPRouteFilter,
  at: string,
  collected: CollectedFilters,
  { report, matches }: FilterContext,
): void {
  const { requestHeaderModifier, responseHeaderModifier, urlRewrite } = filter;
  if (requestHeaderModifier !== undefined) {
    const field = `${at}.requestHeaderModifier`;
    const { change, host } = translateHeaderChange(requestHeaderModifier, field, report, "request");
    if (change !== undefined) collected.requestHeaders = change;
    if (host !== undefined) setHost(collected, host, field, report);
  }
  if (responseHeaderModifier !== undefined) {
    const field = `${at}.responseHeaderModifier`;
    const { change } = translateHeaderChange(responseHeaderModifier, field, report, "response");
    if (change !== undefined) collected.responseHeaders = change;
  }
  if (urlRewrite === undefined) return;
  const { hostname, path: modifier } = urlRewrite;
  const path = modifier && translatePathChange(modifier, matches, `${at}.urlRewrite.path`, report);
  if (path !== undefined) setPath(collected, path, `${at}.urlRewrite.path`, report);
  if (hostname === undefined) return;
  if (!isPreciseHostname(hostname))
    report.refuse(
      `${at}.urlRewrite.hostname`,
      `${JSON.stringify(hostname)} must be a valid hostname without a wildcard`,
    );
  setHost(collected, hostname, `${at}.urlRewrite.hostname`, report);
}

function setHost(collected: CollectedFilters, host: string, field: string, report: RuleReport): void {
  if (collected.host !== undefined)
    report.refuse(field, "the host is changed twice: by URLRewrite and by a request header", "IncompatibleFilters");
  collected.host = host;
}
