// Converts `rateLimit` of Envoy Gateway's BackendTrafficPolicy. A rule for all requests, or for each client, becomes a
// typed limit (`localRateLimit` or `globalRateLimit`). Other rules become Envoy's rate limit descriptors.
import { escapeRegex } from "../../../core/regex/index.ts";
import { defaultRateLimitService } from "../../../gatewayapi/index.ts";
import { checkExtensionOrder, cidrRange } from "./authorization.ts";
import { createPolicyFilter, type EnvoyGatewayConversion, opaqueFilterSpec, type PolicyFilter } from "./conversion.ts";
import { type SpecField, specFieldOf, undefinedIfEmpty } from "./field.ts";
import { hasSelectors, rateLimitRulesIn } from "./limit-rules.ts";
import { routeKinds } from "./topology.ts";

const day = 86_400;
const unitSeconds = new Map(
  Object.entries({ Second: 1, Minute: 60, Hour: 3600, Day: day, Week: 7 * day, Month: 30 * day, Year: 365 * day }),
);
const windowSecondsOf = (rule: SpecField): number => unitSeconds.get(rule.at("limit.unit").text ?? "") ?? 1;
const requestsOf = (rule: SpecField): unknown => rule.at("limit.requests").value;

const selectorMatchesOf = (rule: SpecField, name: string): readonly SpecField[] =>
  rule
    .at("clientSelectors")
    .items.map((selector) => selector.at(name))
    .flatMap((field) => (Array.isArray(field.value) ? field.items : field.isSet ? field : []));

const isDistinct = (match: SpecField): boolean => match.at("type").text === "Distinct";

/** Envoy Gateway enforces a local rule without selectors, whatever its `shadowMode` says. */
const isShadow = (rule: SpecField): boolean =>
  rule.at("shadowMode").isTrue && (hasSelectors(rule) || !rule.path.includes("local"));

const targetsOnlyRoutes = ({ source }: SpecField): boolean =>
  ["targetRef", "targetRefs", "targetSelectors"]
    .map((name) => specFieldOf(source).at(name))
    .flatMap((field) => (Array.isArray(field.value) ? field.items : field.isSet ? field : []))
    .every((target) => routeKinds.includes(target.at("kind").text ?? ""));

/**
 * Whether a rule needs the route in its descriptor. Envoy Gateway has a counter for each route, unless a global rule is
 * `shared`. Our filters do so only if they are local and attached to routes.
 */
const needsRouteDescriptor = (rule: SpecField): boolean =>
  rule.path.includes("local") ? !targetsOnlyRoutes(rule) : !rule.at("shared").isTrue;

/** The typed form of a rule, if it has one. */
function typedLimit(rule: SpecField) {
  const ranges = selectorMatchesOf(rule, "sourceCIDR");
  const isPerClient = (range: SpecField) =>
    isDistinct(range) && range.at("value").text?.endsWith("/0") && !range.at("invert").isTrue;
  const hasCondition = ["headers", "methods", "path", "queryParams"].some(
    (name) => selectorMatchesOf(rule, name).length > 0,
  );
  const seconds = windowSecondsOf(rule);
  // A typed limit would also count the requests that lack a header.
  if (
    hasCondition ||
    !ranges.every(isPerClient) ||
    seconds > day ||
    needsRouteDescriptor(rule) ||
    rule.at("cost").isSet
  )
    return undefined;
  return {
    requests: requestsOf(rule),
    per: seconds < 60 ? "1s" : seconds < 3600 ? "1m" : `${seconds / 3600}h`,
    keys: ranges.length > 0 ? { clientAddress: true, ipv6PrefixLength: 128 } : undefined,
    mode: isShadow(rule) ? "AUDIT" : undefined,
  };
}

function pathMatcher(path: SpecField): object {
  const [type, value] = [path.at("type").text, path.at("value").text ?? "/"];
  if (type === "Exact") return { exact: value };
  return {
    safeRegex: {
      regex: type === "RegularExpression" ? value : `${escapeRegex(value.replace(/\/$/, ""))}(?:[/?#;].*)?`,
    },
  };
}

/** The methods of a rule are alternatives that share one counter, so they become one match. */
function methodMatch(methods: readonly SpecField[]) {
  const namesOf = (isInverted: boolean) =>
    new Set(
      methods.filter((each) => each.at("invert").isTrue === isInverted).map((each) => each.at("value").text ?? ""),
    );
  const [includedMethods, excludedMethods] = [namesOf(false), namesOf(true)];
  const isAny = excludedMethods.size > 1 || !includedMethods.isDisjointFrom(excludedMethods);
  const [first, ...others] = excludedMethods.size > 0 ? excludedMethods : includedMethods;
  const regex = isAny ? ".+" : [...includedMethods].map(escapeRegex).join("|");
  const stringMatch = isAny || others.length > 0 ? { safeRegex: { regex } } : { exact: first };
  return {
    descriptorValue: "match",
    expectMatch: isAny || excludedMethods.size === 0,
    headers: [{ name: ":method", stringMatch }],
  };
}

/** An action that every request matches. It is the only kind of action in which Envoy runs commands by default. */
const routeNameAction = {
  descriptorValue: "%ROUTE_NAME%",
  addressMatcher: { ranges: ["0.0.0.0/0", "::/0"].map(cidrRange) },
};

/**
 * The actions of a rule, each with its entry in the descriptor. An entry without a value gets a counter for each value.
 */
function descriptorOf(rule: SpecField) {
  const [id, value, methods] = [`rule${rule.path.at(-1)}-0`, "match", selectorMatchesOf(rule, "methods")];
  const matcher = (match: SpecField) => {
    const text = match.at("value").text;
    return match.at("type").text === "RegularExpression" ? { safeRegex: { regex: text } } : { exact: text };
  };
  const matching = (match: SpecField, fields: object) => ({
    descriptorValue: value,
    expectMatch: !match.at("invert").isTrue,
    ...fields,
  });
  const header = (match: SpecField, name: string | undefined, stringMatch: object) =>
    ["headerValueMatch", matching(match, { headers: [{ name, stringMatch }] }), value] as const;
  const parts: readonly (readonly [action: string, fields: object, value?: string | undefined])[] = [
    ...selectorMatchesOf(rule, "headers").map((match) => {
      const name = match.at("name").text;
      return isDistinct(match)
        ? (["requestHeaders", { headerName: name }] as const)
        : header(match, name, matcher(match));
    }),
    ...(methods.length === 0 ? [] : [["headerValueMatch", methodMatch(methods), value] as const]),
    // Of several paths or ranges, Envoy Gateway uses only the last.
    ...selectorMatchesOf(rule, "path")
      .slice(-1)
      .map((path) => header(path, ":path", pathMatcher(path))),
    ...selectorMatchesOf(rule, "sourceCIDR")
      .slice(-1)
      .map((range) => {
        const addressMatcher = {
          ranges: [cidrRange(range.at("value").text ?? "")],
          invertMatch: range.at("invert").isTrue,
        };
        const descriptorValue = isDistinct(range) ? "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%" : value;
        return [
          "remoteAddressMatch",
          { descriptorValue, addressMatcher },
          isDistinct(range) ? undefined : value,
        ] as const;
      }),
    ...selectorMatchesOf(rule, "queryParams").map((match) => {
      const name = match.at("name").text;
      return isDistinct(match)
        ? (["queryParameters", { queryParameterName: name }] as const)
        : ([
            "queryParameterValueMatch",
            matching(match, { queryParameters: [{ name, stringMatch: matcher(match) }] }),
            value,
          ] as const);
    }),
    ...(needsRouteDescriptor(rule) ? [["remoteAddressMatch", routeNameAction] as const] : []),
  ];
  const all = undefinedIfEmpty(parts) ?? [["genericKey", { descriptorValue: value }, value] as const];
  return {
    actions: all.map(([action, fields], index) => ({ [action]: { descriptorKey: `${id}-${index}`, ...fields } })),
    entries: all.map(([, , each], index) => ({ key: `${id}-${index}`, value: each })),
  };
}

const alwaysEnabled = { defaultValue: { numerator: 100 } };
const tokenBucketOf = (rule: SpecField) => ({
  maxTokens: requestsOf(rule),
  tokensPerFill: requestsOf(rule),
  fillInterval: `${windowSecondsOf(rule)}s`,
});

function convertLocalLimits({ notes }: EnvoyGatewayConversion, field: SpecField): readonly PolicyFilter[] {
  const rules = rateLimitRulesIn(field, "local");
  const [only, ...others] = rules.map(typedLimit);
  if (rules.length === 0) return [];
  if (only !== undefined && others.length === 0)
    return [createPolicyFilter(field, "local-limit", { localRateLimit: only })];
  // The rule without selectors counts only the requests that match no other rule.
  const defaultRule =
    rules.length > 1 || targetsOnlyRoutes(field) ? rules.find((rule) => !hasSelectors(rule)) : undefined;
  if (defaultRule && needsRouteDescriptor(defaultRule))
    notes.confirm(
      defaultRule.at("limit.requests").subject,
      "the rule without selectors has one counter for all routes; in Envoy Gateway, each route had its own",
    );
  const descriptors = rules.flatMap((rule) => (rule === defaultRule ? [] : { rule, ...descriptorOf(rule) }));
  const config = {
    statPrefix: "imported",
    tokenBucket: defaultRule
      ? tokenBucketOf(defaultRule)
      : { maxTokens: 2 ** 32 - 1, tokensPerFill: 2 ** 32 - 1, fillInterval: "1s" },
    filterEnabled: alwaysEnabled,
    filterEnforced: alwaysEnabled,
    enableXRatelimitHeaders: "DRAFT_VERSION_03",
    enableRetryAfterHeader: true,
    alwaysConsumeDefaultTokenBucket: false,
    maxDynamicDescriptors: 10_000,
    rateLimits: undefinedIfEmpty(descriptors.map(({ actions }) => ({ actions }))),
    descriptors: undefinedIfEmpty(
      descriptors.map(({ rule, entries }) => ({
        entries,
        tokenBucket: tokenBucketOf(rule),
        shadowMode: isShadow(rule) || undefined,
      })),
    ),
  };
  return [createPolicyFilter(field, "local-limit", opaqueFilterSpec("local_ratelimit", "LocalRateLimit", config))];
}

/** A request that one rule refuses still counts for the others, so the rules that are enforced share one filter. */
function convertGlobalLimits(conversion: EnvoyGatewayConversion, field: SpecField): readonly PolicyFilter[] {
  const { shared = [], own: perRoute = [] } = Object.groupBy(rateLimitRulesIn(field, "global"), (rule) =>
    needsRouteDescriptor(rule) ? "own" : "shared",
  );
  for (const rule of perRoute.length > 0 ? shared : [])
    conversion.notes.confirm(
      rule.at("shared").subject,
      "a request that a shared rule refuses still counts for the unshared rules, and vice versa",
    );
  const groups = Map.groupBy(rateLimitRulesIn(field, "global"), (rule) => (isShadow(rule) ? rule : "enforced"));
  return [...groups.values()].flatMap(([rule, ...others]) =>
    rule ? globalLimitFilter(conversion, field, rule, others) : [],
  );
}

function hitsAddendOf(cost: SpecField) {
  if (!cost.isSet) return undefined;
  return cost.at("from").text === "Metadata"
    ? { format: `%DYNAMIC_METADATA(${cost.at("metadata.namespace").text}:${cost.at("metadata.key").text})%` }
    : { number: cost.at("number").value };
}

/** What a global rule counts when the request begins, and what it adds when the response has ended. */
function rateLimitEntriesOf(rule: SpecField) {
  const count = {
    actions: descriptorOf(rule).actions,
    limit: { rateLimit: { requestsPerUnit: requestsOf(rule), unit: rule.at("limit.unit").text?.toUpperCase() } },
  };
  const responseCost = hitsAddendOf(rule.at("cost.response"));
  return [
    { ...count, hitsAddend: hitsAddendOf(rule.at("cost.request")) },
    ...(responseCost ? [{ ...count, hitsAddend: responseCost, applyOnStreamDone: true }] : []),
  ];
}

function globalLimitFilter(
  { options }: EnvoyGatewayConversion,
  field: SpecField,
  rule: SpecField,
  others: readonly SpecField[],
): PolicyFilter {
  const rules = [rule, ...others];
  const purpose = `global-limit-${Number(rule.path.at(-1)) + 1}`;
  const typedSpec = others.length === 0 ? typedLimit(rule) : undefined;
  const rateLimitHeaders = rules.some((each) => each.at("xRateLimitHeaders").text !== "Off");
  if (typedSpec !== undefined)
    return createPolicyFilter(field, purpose, { globalRateLimit: { ...typedSpec, rateLimitHeaders } });
  const config = {
    domain: "gatewright",
    enableXRatelimitHeaders: rateLimitHeaders ? "DRAFT_VERSION_03" : undefined,
    enableRetryAfterHeader: true,
    disableXEnvoyRatelimitedHeader: true,
    filterEnforced: rule.at("shadowMode").isTrue ? { defaultValue: { numerator: 0 } } : undefined,
    rateLimits: rules.flatMap(rateLimitEntriesOf),
  };
  return createPolicyFilter(field, purpose, {
    ...opaqueFilterSpec("ratelimit", "RateLimit", config),
    backendRef: defaultRateLimitService(options.rootNamespace),
  });
}

export function convertRateLimit(conversion: EnvoyGatewayConversion, field: SpecField): readonly PolicyFilter[] {
  for (const rule of ["local", "global"].flatMap((scope) => field.at(`${scope}.rules`).items))
    for (const selector of rule.at("clientSelectors").items) checkExtensionOrder(conversion, selector.at("headers"));
  // Envoy Gateway writes the same descriptor for each method.
  for (const rule of rateLimitRulesIn(field, "local").filter((each) => selectorMatchesOf(each, "methods").length > 1))
    conversion.notes.add(
      rule.at("clientSelectors").subject,
      "differs",
      "the rule's methods share one counter; with such a rule, Envoy Gateway 1.10 returns 404 for the whole listener",
    );
  return [...convertLocalLimits(conversion, field), ...convertGlobalLimits(conversion, field)];
}
