// Converts `authorization` of Envoy Gateway's SecurityPolicy to rbac filters. There, the first matching rule decides.
// rbac policies have no order, so each excludes the requests of earlier rules with the opposite action.
import { escapeRegex } from "../../../core/regex/index.ts";
import { parseCidr } from "../../../core/lib/index.ts";
import { createPolicyFilter, type EnvoyGatewayConversion, opaqueFilterSpec, type PolicyFilter } from "./conversion.ts";
import { type SpecField, undefinedIfEmpty } from "./field.ts";
import { authFeatures, headersOverlap, headersReadBy, headersSetBy } from "./guard-headers.ts";
import type { FeatureReader } from "./policies.ts";
import { chunked } from "../convert/scope.ts";

const isAllowRule = (rule: SpecField): boolean => rule.at("action").text === "Allow";
const clientCidrsOf = (rule: SpecField): readonly string[] => rule.at("principal.clientCIDRs").texts;
const geolocationsOf = (rule: SpecField): readonly SpecField[] => rule.at("principal.clientIPGeoLocations").items;

const joinPrincipals =
  (operator: string) =>
  (ids: readonly object[]): readonly object[] =>
    ids.length > 1 ? [{ [operator]: { ids } }] : ids;
/** These functions return no principal for an empty list, and otherwise one principal. */
const [anyOf, allOf] = [joinPrincipals("orIds"), joinPrincipals("andIds")];
const noneOf = (ids: readonly object[]) => anyOf(ids).map((notId) => ({ notId }));
const matchesNobody = { notId: { any: true } };

export function cidrRange(cidr: string) {
  const { address, prefixLength } = parseCidr(cidr);
  return { addressPrefix: address, prefixLen: prefixLength };
}

const headerPrincipals = (name: string, values: readonly string[]) =>
  anyOf(values.map((exact) => ({ header: { name, stringMatch: { exact } } })));

function pathPrincipals(field: SpecField): readonly object[] {
  if (!field.isSet) return [];
  const [type, value] = [field.at("type").text, field.at("value").text ?? "/"];
  const prefix = value.replace(/\/$/, "");
  const matchers =
    type === "Exact" ? [{ exact: value }] : [{ prefix: `${prefix}/` }, ...(prefix ? [{ exact: prefix }] : [])];
  // Envoy Gateway matches a regex against the path with its query.
  const ids =
    type === "RegularExpression"
      ? [{ header: { name: ":path", stringMatch: { safeRegex: { regex: value } } } }]
      : anyOf(matchers.map((path) => ({ urlPath: { path } })));
  return field.at("invert").isTrue ? noneOf(ids) : ids;
}

function claimPrincipal(names: readonly string[], value: object): object {
  const path = ["claims", ...names].map((key) => ({ key }));
  return { sourcedMetadata: { metadataMatcher: { filter: "envoy.filters.http.jwt_authn", path, value } } };
}

function jwtPrincipals(
  { verdicts }: EnvoyGatewayConversion,
  field: SpecField,
  features: FeatureReader,
): readonly object[] {
  if (!field.isSet) return [];
  const text = (exact: string) => ({ stringMatch: { exact } });
  const inList = (exact: string) => ({ listMatch: { oneOf: text(exact) } });
  const asWord = (word: string) => ({ stringMatch: { safeRegex: { regex: `(?:.* )?${escapeRegex(word)}(?: .*)?` } } });
  const wordPrincipals = (name: string, word: string) =>
    [inList(word), asWord(word)].map((value) => claimPrincipal([name], value));
  // All providers store their claims under one key, so only the issuer distinguishes them.
  const providers = features("jwt").at("providers").items;
  const issuerOf = (provider: SpecField | undefined) => provider?.at("issuer").text ?? "";
  const issuer = issuerOf(providers.find((each) => each.at("name").text === field.at("provider").text));
  const sameIssuer = providers.filter((each) => issuerOf(each) === issuer);
  if (sameIssuer.length !== 1 || (issuer === "" && providers.length > 1))
    verdicts.refuse(
      field.at("provider"),
      "it must name a jwt provider that has a unique issuer, and that a policy in the input defines",
    );
  return [
    ...(providers.length > 1 ? [claimPrincipal(["iss"], text(issuer))] : []),
    ...field
      .at("scopes")
      .texts.flatMap((scope) => anyOf([...wordPrincipals("scope", scope), ...wordPrincipals("scp", scope)])),
    ...field.at("claims").items.flatMap((claim) => {
      const name = claim.at("name").text ?? "";
      const matcher = claim.at("valueType").text === "StringArray" ? inList : text;
      const has = (value: string) =>
        /^(scope|scp)$/.test(name) && matcher === inList
          ? wordPrincipals(name, value)
          : [claimPrincipal(name.split("."), matcher(value))];
      return anyOf(claim.at("values").texts.flatMap(has));
    }),
  ];
}

/** Envoy Gateway runs extensions before authorization and rate limits. Gatewright runs them afterwards. */
export function checkExtensionOrder({ all, verdicts }: EnvoyGatewayConversion, headers: SpecField): void {
  if (headers.items.length > 0 && all("EnvoyExtensionPolicy").length > 0)
    verdicts.refuse(headers, "it runs before extensions, so it sees what the client has sent", {
      ignore: "no extension sets or removes these headers",
    });
}

function conditionsOf(conversion: EnvoyGatewayConversion, rule: SpecField, features: FeatureReader): readonly object[] {
  const headers = rule.at("principal.headers");
  checkExtensionOrder(conversion, headers);
  return [
    ...anyOf(clientCidrsOf(rule).map((cidr) => ({ remoteIp: cidrRange(cidr) }))),
    ...headerPrincipals(":method", rule.at("operation.methods").texts),
    ...pathPrincipals(rule.at("operation.path")),
    ...headers.items.flatMap((header) => headerPrincipals(header.at("name").text ?? "", header.at("values").texts)),
    ...jwtPrincipals(conversion, rule.at("principal.jwt"), features),
  ];
}

const maxPrincipals = 32;

/** The clients of a rule that has either CIDR ranges or geolocations, as principals of the typed `rbac`. */
function principalsOf({ needs }: EnvoyGatewayConversion, rule: SpecField): readonly object[] {
  const countries = geolocationsOf(rule).flatMap((place) => place.at("country").text?.toUpperCase() ?? []);
  const asns = geolocationsOf(rule).flatMap((place) => place.at("asn").value ?? []);
  if (countries.length > 0) needs.push(["databases", "country"]);
  if (asns.length > 0) needs.push(["databases", "asn"]);
  return [
    ...clientCidrsOf(rule).map((cidr) => ({ cidr })),
    ...(countries.length > 0 ? [{ countries }] : []),
    ...(asns.length > 0 ? [{ asns }] : []),
  ];
}

/** Converts the rules to the typed `rbac`, which also works for TCP, TLS and UDP. */
function addressListFilters(
  conversion: EnvoyGatewayConversion,
  field: SpecField,
  rules: readonly SpecField[],
  allowsByDefault: boolean,
): readonly PolicyFilter[] {
  const listOf = (action: string, all: readonly object[]) => ({
    action,
    policies: chunked(all, maxPrincipals).map((principals, index) => ({
      name: `${action.toLowerCase()}-${index + 1}`,
      principals,
    })),
  });
  const denials = rules.flatMap((rule, index) => {
    const allowed = undefinedIfEmpty(rules.slice(0, index).filter(isAllowRule).flatMap(clientCidrsOf));
    const spec = {
      rbac: listOf("DENY", principalsOf(conversion, rule)),
      except: allowed && [{ clientCIDRs: allowed }],
    };
    return isAllowRule(rule) ? [] : createPolicyFilter(field, `deny-${index + 1}`, spec);
  });
  if (allowsByDefault) return denials;
  const allowed = rules.filter(isAllowRule).flatMap((rule) => principalsOf(conversion, rule));
  const rbac =
    allowed.length > 0 ? listOf("ALLOW", allowed) : listOf("DENY", [{ cidr: "0.0.0.0/0" }, { cidr: "::/0" }]);
  return [...denials, createPolicyFilter(field, "allow", { rbac })];
}

/**
 * Whether the typed `rbac` can express a rule. Its exceptions take only CIDR ranges, so no deny rule may follow an
 * allowed geolocation.
 */
function isAddressList(rule: SpecField, conditions: readonly object[], later: readonly SpecField[]): boolean {
  const geolocations = geolocationsOf(rule);
  if (geolocations.length === 0) return clientCidrsOf(rule).length > 0 && conditions.length === 1;
  const isPlain = geolocations.every((place) => place.at("country").isSet !== place.at("asn").isSet);
  return isPlain && conditions.length === 0 && (!isAllowRule(rule) || later.every(isAllowRule));
}

export function convertAuthorization(
  conversion: EnvoyGatewayConversion,
  field: SpecField,
  features: FeatureReader,
): readonly PolicyFilter[] {
  const rules = field.at("rules").items;
  const allowsByDefault = field.at("defaultAction").text === "Allow";
  const conditions = rules.map((rule) => conditionsOf(conversion, rule, features));
  if (rules.every((rule, index) => isAddressList(rule, conditions[index] ?? [], rules.slice(index + 1))))
    return addressListFilters(conversion, field, rules, allowsByDefault);
  for (const rule of rules.filter((each) => geolocationsOf(each).length > 0))
    conversion.verdicts.refuse(
      rule.at("principal.clientIPGeoLocations"),
      "each rule must have only CIDR ranges, or only geolocations with a country or an asn, and no deny rule may follow an allowed geolocation",
      { ignore: "convert the rest without this field" },
    );
  // If none of a rule's conditions can be converted, the rule fails closed: an allow rule admits nobody, and a deny
  // rule refuses everybody.
  const matches = rules.map(
    (rule, index) => allOf(conditions[index] ?? [])[0] ?? (isAllowRule(rule) ? matchesNobody : { any: true }),
  );
  const policyExcludingDenied = (ids: readonly object[], end: number) => {
    const denied = matches.filter((_, index) => index < end && !isAllowRule(rules[index] ?? field));
    return {
      permissions: [{ any: true }],
      principals: undefinedIfEmpty(allOf([...ids, ...noneOf(denied)])) ?? [{ any: true }],
    };
  };
  const policies = [
    ...rules.flatMap((rule, index) =>
      isAllowRule(rule) ? [[`rule-${index + 1}`, policyExcludingDenied(matches.slice(index, index + 1), index)]] : [],
    ),
    ...(allowsByDefault ? [["default", policyExcludingDenied([], rules.length)]] : []),
  ];
  const rbac = { rules: { action: "ALLOW", policies: Object.fromEntries(policies) } };
  const filter = createPolicyFilter(field, "authorization", opaqueFilterSpec("rbac", "RBACPerRoute", { rbac }));
  // After a different authentication filter, the same rules see different headers. So a route with its own
  // authentication needs its own copy of this filter.
  const earlier = authFeatures
    .map(features)
    .filter((login) => headersOverlap(headersSetBy(login), headersReadBy(field)));
  return [{ ...filter, key: filter.key + JSON.stringify(earlier.map(({ value }) => value)) }];
}
