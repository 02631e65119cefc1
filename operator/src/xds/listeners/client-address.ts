// Cleans up `X-Forwarded-For`, so that Envoy finds the client's IP behind trusted proxies. Envoy reads only bare
// addresses in `X-Forwarded-For`. If it finds anything else, it treats the proxy as the client.
//
// So early header mutations reduce each entry to its address; a filter would run only after Envoy has chosen the
// client. If an entry is still unreadable, such as `unknown`, the request gets 403. With a placeholder address instead,
// no deny list would stop it.
//
// We work around such gaps in Envoy because users seldom control the clients and proxies, but only where the feature is
// in use, so that other requests pay nothing. clients/clients.test.ts, cases/credentials.test.ts and
// cases/streams.test.ts in test/e2e have each case; a workaround can go once its test passes without it.
//
// A trusted proxy's own header, such as `CF-Connecting-IP`, is copied into `X-Forwarded-For`, so that filters, logs and
// backends agree. Envoy's extension for such headers reads neither lists nor ports, and leaves a client's own
// `X-Forwarded-For` for the backend to trust. As a result, backends do not see the proxies that a request has passed
// before the trusted one.
import { HeaderValueOption_HeaderAppendAction as Append } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { ActionSchema, RBAC_Action } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import type { HttpFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import { SourcePortInputSchema } from "@gatewright/crd-types/proto/envoy/extensions/matching/common_inputs/network/v3/network_inputs_pb";
import type { ClientSettings } from "../../core/ir/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { type Mutation, writeHeader } from "../../filters/index.ts";
import { exactOrPrefixMatcher, headerMatches, matcherAction, matcherWhen, nestedMatcher } from "../filters/index.ts";
import { typedFilter } from "../typed-config.ts";

const forwardedForHeader = "x-forwarded-for";

/**
 * Matches a list of addresses that has an entry with a port, brackets, or the prefix that maps IPv4 to IPv6. Joined
 * together, the capture groups give the same list, with the last such entry reduced to its bare address.
 */
export const decoratedAddressPattern = String.raw`^(.*,|)[ \t]*(?:\[?::[fF]{4}:(\d+\.[\d.]+)\]?(?::\d+)?|(\d+\.[\d.]+):\d+|\[([\w:.]+)\](?::\d+)?)[ \t]*(,.*|)$`;

const forwardedForCel = `request.headers["${forwardedForHeader}"]`;

/**
 * A format string for the list with one entry reduced to its bare address. It is empty if no entry needs that, and
 * Envoy then leaves the header alone. Envoy compiles the pattern of `re.extract` for each call, so cheaper tests come
 * first.
 */
const bareAddressFormat = String.raw`%CEL(${forwardedForCel}.contains(":") && ${forwardedForCel}.matches(r"${decoratedAddressPattern}") ? re.extract(${forwardedForCel}, r"${decoratedAddressPattern}", r"\1\2\3\4\5") : "")%`;

/** An early header mutation that reduces one entry of `X-Forwarded-For` to its bare address, and keeps the others. */
export const bareAddressMutation = writeHeader(forwardedForHeader, bareAddressFormat, Append.OVERWRITE_IF_EXISTS);

/** Matches the last value of a list, as its only group. */
export const lastEntryPattern = String.raw`([^, \t]+)[, \t]*$`;

/**
 * Like `lastEntryPattern`, for values that always end in a port. CloudFront writes even IPv6 addresses that way,
 * without brackets.
 */
export const lastEntryWithPortPattern = String.raw`([^, \t]+?)(?::\d+)?[, \t]*$`;

/**
 * The value of `X-Forwarded-For` if a required header is missing. It is not an address, so `unreadableAddressFilters`
 * refuses the request.
 */
export const missingAddress = "missing";

/**
 * An early header mutation that sets `X-Forwarded-For` to the last value of the header in which trusted proxies name
 * the client. Envoy's own extension for such a header reads neither ports nor lists, and would leave a client's
 * `X-Forwarded-For` for backends to believe.
 */
export function copyAddressMutation(name: string, isRequired: boolean): Mutation {
  const headerCel = `request.headers["${name}"]`;
  const lastValueCel =
    name.toLowerCase() === "cloudfront-viewer-address"
      ? `re.extract(${headerCel}, r"${lastEntryWithPortPattern}", r"\\1")`
      : `(${headerCel}.contains(",") ? re.extract(${headerCel}, r"${lastEntryPattern}", r"\\1") : ${headerCel})`;
  const hasValue = `(${headerCel}.contains(",") ? ${headerCel}.matches(r"${lastEntryPattern}") : ${headerCel} != "")`;
  const value = `%CEL("${name}" in request.headers && ${hasValue} ? ${lastValueCel} : "${isRequired ? missingAddress : ""}")%`;
  return writeHeader(forwardedForHeader, value, Append.ADD_IF_ABSENT);
}

export const unreadableAddressFilterName = "gatewright.unreadable-address";

/**
 * A filter for the connections of trusted proxies. It refuses a request if its `X-Forwarded-For` has enough entries to
 * name the client, but Envoy could not read an address there.
 */
export function unreadableAddressFilters(
  trusted: ClientSettings["trustedProxies"],
  isFromTrusted: boolean,
): readonly Init<typeof HttpFilterSchema>[] {
  if (trusted?.kind !== "hops" && !isFromTrusted) return [];
  // Matches a header with enough entries to name the client. Envoy has appended the proxy's address by now, so there is
  // one comma for each trusted hop.
  const regex = String.raw`(?:[^,]*,){${trusted?.kind === "hops" ? trusted.count : 1}}\C*`;
  const denyIfUnreadable = matcherWhen(
    headerMatches(forwardedForHeader, regex, forwardedForHeader),
    rbacAction("unreadable-x-forwarded-for", RBAC_Action.DENY),
    allow,
  );
  // A client address with the port 0 comes from the header. So Envoy could read the header, and the request passes.
  const byPort = exactOrPrefixMatcher("port", packAny(SourcePortInputSchema, {}), [["0", allow]]);
  const matcher = { ...byPort, onNoMatch: nestedMatcher(denyIfUnreadable) };
  return [typedFilter(unreadableAddressFilterName, packAny(RBACSchema, { matcher }))];
}

const rbacAction = (name: string, verdict: RBAC_Action) =>
  matcherAction(name, packAny(ActionSchema, { name, action: verdict }));

const allow = rbacAction("allow", RBAC_Action.ALLOW);
