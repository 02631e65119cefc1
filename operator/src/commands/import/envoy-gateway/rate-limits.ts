// The rules of `rateLimit`. Those for all requests, or for each client, get a typed form, and the others Envoy's descriptors.
import { escapeRegex } from "../../../core/lib/index.ts";
import { defaultRateLimitService } from "../../../gatewayapi/index.ts";
import { checkExtensions, cidrRange } from "./authorization.ts";
import { type Conversion, type Filter, filterOf, opaque } from "./conversion.ts";
import { type Field, unlessEmpty } from "./field.ts";

const day = 86_400;
const unitSeconds = new Map(
  Object.entries({ Second: 1, Minute: 60, Hour: 3600, Day: day, Week: 7 * day, Month: 30 * day, Year: 365 * day }),
);
const secondsOf = (rule: Field): number => unitSeconds.get(rule.at("limit.unit").text ?? "") ?? 1;
const requestsOf = (rule: Field): unknown => rule.at("limit.requests").value;

const selected = (rule: Field, name: string): readonly Field[] =>
  rule
    .at("clientSelectors")
    .items.map((selector) => selector.at(name))
    .flatMap((field) => (Array.isArray(field.value) ? field.items : field.isSet ? field : []));

const isDistinct = (match: Field): boolean => match.at("type").text === "Distinct";

/** The typed form of a rule, if it has one. */
function typed(rule: Field) {
  const ranges = selected(rule, "sourceCIDR");
  const isOfAll = (range: Field) =>
    isDistinct(range) && range.at("value").text?.endsWith("/0") && !range.at("invert").isTrue;
  const hasCondition = ["headers", "methods", "path", "queryParams"].some((name) => selected(rule, name).length > 0);
  const seconds = secondsOf(rule);
  // A typed limit would also count the requests that lack a header.
  if (hasCondition || !ranges.every(isOfAll) || seconds > day) return undefined;
  return {
    requests: requestsOf(rule),
    per: seconds < 60 ? "1s" : seconds < 3600 ? "1m" : `${seconds / 3600}h`,
    keys: ranges.length > 0 ? { clientAddress: true, ipv6PrefixLength: 128 } : undefined,
    mode: rule.at("shadowMode").isTrue ? "AUDIT" : undefined,
  };
}

function pathMatcher(path: Field): object {
  const [type, value] = [path.at("type").text, path.at("value").text ?? "/"];
  if (type === "Exact") return { exact: value };
  return {
    safeRegex: {
      regex: type === "RegularExpression" ? value : `${escapeRegex(value.replace(/\/$/, ""))}(?:[/?#;].*)?`,
    },
  };
}

/** The actions of a rule, each with its entry in the descriptor. An entry without a value has a count for each value. */
function descriptorOf(rule: Field, method: Field | undefined, id: string) {
  const value = "match";
  const matcher = (match: Field) => {
    const text = match.at("value").text;
    return match.at("type").text === "RegularExpression" ? { safeRegex: { regex: text } } : { exact: text };
  };
  const matching = (match: Field, fields: object) => ({
    descriptorValue: value,
    expectMatch: !match.at("invert").isTrue,
    ...fields,
  });
  const header = (match: Field, name: string | undefined, stringMatch: object) =>
    ["headerValueMatch", matching(match, { headers: [{ name, stringMatch }] }), value] as const;
  const parts: readonly (readonly [action: string, fields: object, value?: string | undefined])[] = [
    ...selected(rule, "headers").map((match) => {
      const name = match.at("name").text;
      return isDistinct(match)
        ? (["requestHeaders", { headerName: name }] as const)
        : header(match, name, matcher(match));
    }),
    ...(method === undefined ? [] : [header(method, ":method", matcher(method))]),
    // Of several paths or ranges, Envoy Gateway uses only the last.
    ...selected(rule, "path")
      .slice(-1)
      .map((path) => header(path, ":path", pathMatcher(path))),
    ...selected(rule, "sourceCIDR")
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
    ...selected(rule, "queryParams").map((match) => {
      const name = match.at("name").text;
      return isDistinct(match)
        ? (["queryParameters", { queryParameterName: name }] as const)
        : ([
            "queryParameterValueMatch",
            matching(match, { queryParameters: [{ name, stringMatch: matcher(match) }] }),
            value,
          ] as const);
    }),
  ];
  const all = unlessEmpty(parts) ?? [["genericKey", { descriptorValue: value }, value] as const];
  return {
    actions: all.map(([action, fields], index) => ({ [action]: { descriptorKey: `${id}-${index}`, ...fields } })),
    entries: all.map(([, , each], index) => ({ key: `${id}-${index}`, value: each })),
  };
}

/** A rule has a descriptor for each of its methods. */
const descriptorsOf = (rule: Field) =>
  (unlessEmpty(selected(rule, "methods")) ?? [undefined]).map((method, index) =>
    descriptorOf(rule, method, `rule${rule.path.at(-1)}-${index}`),
  );

const always = { defaultValue: { numerator: 100 } };
const bucketOf = (rule: Field) => ({
  maxTokens: requestsOf(rule),
  tokensPerFill: requestsOf(rule),
  fillInterval: `${secondsOf(rule)}s`,
});

function localLimits(field: Field): readonly Filter[] {
  const rules = field.at("local.rules").items;
  const [only, ...others] = rules.map(typed);
  if (rules.length === 0) return [];
  if (only !== undefined && others.length === 0) return [filterOf(field, "local-limit", { localRateLimit: only })];
  // The rule without selectors counts only the requests that match no other rule.
  const usual = rules.find((rule) => rule.at("clientSelectors").items.length === 0);
  const descriptors = rules.flatMap((rule) =>
    rule === usual ? [] : descriptorsOf(rule).map((each) => ({ rule, ...each })),
  );
  const config = {
    statPrefix: "imported",
    tokenBucket: usual ? bucketOf(usual) : { maxTokens: 2 ** 32 - 1, tokensPerFill: 2 ** 32 - 1, fillInterval: "1s" },
    filterEnabled: always,
    filterEnforced: always,
    enableXRatelimitHeaders: "DRAFT_VERSION_03",
    enableRetryAfterHeader: true,
    alwaysConsumeDefaultTokenBucket: false,
    maxDynamicDescriptors: 10_000,
    rateLimits: unlessEmpty(descriptors.map(({ actions }) => ({ actions }))),
    descriptors: unlessEmpty(
      descriptors.map(({ rule, entries }) => ({
        entries,
        tokenBucket: bucketOf(rule),
        shadowMode: rule.at("shadowMode").value,
      })),
    ),
  };
  return [filterOf(field, "local-limit", opaque("local_ratelimit", "LocalRateLimit", config))];
}

function globalLimit({ options }: Conversion, field: Field, rule: Field): Filter {
  const purpose = `global-limit-${Number(rule.path.at(-1)) + 1}`;
  const form = typed(rule);
  const rateLimitHeaders = rule.at("xRateLimitHeaders").text !== "Off";
  if (form !== undefined) return filterOf(field, purpose, { globalRateLimit: { ...form, rateLimitHeaders } });
  const limit = { rateLimit: { requestsPerUnit: requestsOf(rule), unit: rule.at("limit.unit").text?.toUpperCase() } };
  const config = {
    domain: "gatewright",
    enableXRatelimitHeaders: rateLimitHeaders ? "DRAFT_VERSION_03" : undefined,
    enableRetryAfterHeader: true,
    disableXEnvoyRatelimitedHeader: true,
    filterEnforced: rule.at("shadowMode").isTrue ? { defaultValue: { numerator: 0 } } : undefined,
    rateLimits: descriptorsOf(rule).map(({ actions }) => ({ actions, limit })),
  };
  return filterOf(field, purpose, {
    ...opaque("ratelimit", "RateLimit", config),
    backendRef: defaultRateLimitService(options.rootNamespace),
  });
}

export function rateLimit(conversion: Conversion, field: Field): readonly Filter[] {
  const type = field.at("type").text;
  for (const rule of ["local", "global"].flatMap((scope) => field.at(`${scope}.rules`).items))
    for (const selector of rule.at("clientSelectors").items) checkExtensions(conversion, selector.at("headers"));
  return [
    ...(type === "Global" ? [] : localLimits(field)),
    ...(type === "Local" ? [] : field.at("global.rules").items.map((rule) => globalLimit(conversion, field, rule))),
  ];
}
