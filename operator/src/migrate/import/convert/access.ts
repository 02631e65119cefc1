// Converts nginx's address lists, and snippets that deny requests. A rule can have only one rbac filter, so they are
// merged into one.
import { parseCidr } from "../../../core/lib/index.ts";
import { addressRulesAt, conditionHolds, type HttpScheme } from "../nginx/locations.ts";
import { toFullMatchRegex } from "../nginx/patterns.ts";
import { type AddressRule, type NginxCondition, type NginxStatement, statementsOfKind } from "../nginx/snippet.ts";
import { headerOfVariable } from "../nginx/values.ts";
import { chunked, type ConvertedFilter, type LocationScope, noteSubject } from "./scope.ts";

export const denyAll: ConvertedFilter = {
  purpose: "blocked",
  spec: { rbac: { action: "DENY", policies: [{ name: "everybody" }] } },
};

const maxEntries = 32;

/**
 * The filters that allow or deny clients. In nginx a redirect runs before the address lists, so for a rule that
 * redirects, `includesAddressLists` is false and the address lists are left out.
 */
export function accessFilters(
  scope: LocationScope,
  statements: readonly NginxStatement[],
  scheme: HttpScheme,
  includesAddressLists: boolean,
): readonly ConvertedFilter[] {
  const rules = includesAddressLists ? addressRulesAt(scope.server, scope.location) : [];
  const denials = statementsOfKind(statements, "denial").filter(
    ({ when }) => when?.variable !== "scheme" || conditionHolds(when, scheme),
  );
  for (const { topic, status } of denials)
    if (status !== 403)
      scope.notes.add(noteSubject(scope, topic, "denial-status"), "differs", `denied requests get 403, not ${status}`);
  if (denials.length === 0 && rules.every(({ allows }) => allows)) return [];
  const plain = denials.length === 0 ? simpleRbacFilter(rules) : undefined;
  if (plain !== undefined) return [plain];
  const policies = [
    ...denials.map(({ when }) => ({ permissions: [toRbacPermission(when)], principals: [any] })),
    ...deniedPrincipals(rules).map((principal) => ({ permissions: [any], principals: [principal] })),
  ];
  const typedConfig = {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBACPerRoute",
    rbac: {
      rules: {
        action: "DENY",
        policies: Object.fromEntries(policies.map((policy, index) => [`deny-${index + 1}`, policy])),
      },
    },
  };
  return [{ purpose: "access", spec: { filter: "envoy.filters.http.rbac", typedConfig } }];
}

/**
 * The HTTPFilter with the simple `rbac` field, for a list that only allows or only denies. Undefined for other lists.
 */
function simpleRbacFilter(rules: readonly AddressRule[]): ConvertedFilter | undefined {
  const isAllowlist = rules.at(-1)?.range === "all" && rules.at(-1)?.allows === false;
  const listed = isAllowlist ? rules.slice(0, -1) : rules;
  if (
    listed.length === 0 ||
    listed.length > maxEntries ** 2 ||
    listed.some(({ allows, range }) => allows !== isAllowlist || range === "all")
  )
    return undefined;
  const policies = chunked(listed, maxEntries).map((chunk, index) => ({
    name: `addresses-${index + 1}`,
    principals: chunk.map(({ range }) => ({ cidr: range })),
  }));
  return { purpose: "access", spec: { rbac: { action: isAllowlist ? "ALLOW" : "DENY", policies } } };
}

const any = { any: true };

function clientPrincipal({ range }: AddressRule): object {
  const { address, prefixLength } = parseCidr(range);
  return range === "all" ? any : { remoteIp: { addressPrefix: address, prefixLen: prefixLength } };
}

/**
 * Converts nginx's address rules to the clients that they deny. A client is denied by a rule unless an earlier one
 * allows it.
 */
const deniedPrincipals = (rules: readonly AddressRule[]): readonly object[] =>
  rules.flatMap((rule, index) => {
    if (rule.allows) return [];
    const ids = rules
      .slice(0, index)
      .filter(({ allows }) => allows)
      .map(clientPrincipal);
    return ids.length === 0
      ? clientPrincipal(rule)
      : { andIds: { ids: [clientPrincipal(rule), { notId: { orIds: { ids } } }] } };
  });

function toRbacPermission(when: NginxCondition | undefined): object {
  if (when === undefined || when.variable === "scheme") return any;
  const { variable, pattern, isNegated } = when;
  // nginx's $host is in lower case and has no port, so the pattern for `:authority` must accept any case and a port.
  const regex =
    variable === "host"
      ? `(?i)${toFullMatchRegex(pattern.replaceAll("$", String.raw`\.?(?::\d*)?$$`))}`
      : toFullMatchRegex(pattern);
  const stringMatch = { safeRegex: { regex } };
  const name =
    headerOfVariable(variable) ?? { request_uri: ":path", request_method: ":method", host: ":authority" }[variable];
  const rule =
    name === undefined
      ? { urlPath: { path: stringMatch } }
      : { header: { name, stringMatch, treatMissingHeaderAsEmpty: true } };
  return isNegated ? { notRule: rule } : rule;
}
