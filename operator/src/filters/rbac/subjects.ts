// Finds what an `rbac` filter tests, such as addresses or headers, which determines its position among the filters.
import { fromBinary, isMessage } from "@bufbuild/protobuf";
import { AnySchema, anyUnpack } from "@bufbuild/protobuf/wkt";
import { PermissionSchema, PrincipalSchema } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { HeaderMatcherSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { RBACPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { HttpRequestHeaderMatchInputSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/http_inputs_pb";
import { memoize } from "../../core/lib/index.ts";
import { canonicalHeaderName, type FilterTraits } from "../kit/index.ts";
import { geoIpHeadersReadBy } from "./geo-ip.ts";

/** A part of a request that a policy looks at. `presence` and `value` are those of a header. */
type PolicyInput =
  { readonly kind: "address" | "other" } | { readonly kind: "presence" | "value"; readonly header: string };

const addressPrincipals = new Set(["remoteIp", "sourceIp", "directRemoteIp"]);

/** The principals and permissions that say nothing of who the client is, or whose parts `inputsOf` inspects. */
const clientNeutralCases =
  /^(any|(and|or)(Ids|Rules)|not(Id|Rule)|header|urlPath|uriTemplate|destination\w+|requestedServerName)$/;

function inputsOf(message: unknown): readonly PolicyInput[] {
  if (typeof message !== "object" || message === null) return [];
  if (isMessage(message, HeaderMatcherSchema)) {
    const asksForPresence = (message.headerMatchSpecifier.case ?? "presentMatch") === "presentMatch";
    return [{ kind: asksForPresence ? "presence" : "value", header: canonicalHeaderName(message.name) }];
  }
  if (isMessage(message, AnySchema)) {
    const input = anyUnpack(message, HttpRequestHeaderMatchInputSchema);
    if (input) return [{ kind: "value", header: canonicalHeaderName(input.headerName) }];
    if (message.typeUrl.endsWith("SourceIPInput")) return [{ kind: "address" }];
    return message.typeUrl.includes(".ssl.") ? [{ kind: "other" }] : [];
  }
  const { case: part = "any" } = isMessage(message, PrincipalSchema)
    ? message.identifier
    : isMessage(message, PermissionSchema)
      ? message.rule
      : {};
  if (!clientNeutralCases.test(part)) return [{ kind: addressPrincipals.has(part) ? "address" : "other" }];
  return Object.values(message).flatMap(inputsOf);
}

export const rbacInputTraitsOf = memoize((bytes: Uint8Array): FilterTraits => {
  const { rules, matcher, shadowRules, shadowMatcher } = fromBinary(RBACPerRouteSchema, bytes).rbac ?? {};
  const geoIpHeaders = Object.values(geoIpHeadersReadBy(bytes));
  const clientInputs = (parts: unknown) =>
    inputsOf(parts).flatMap((each): PolicyInput | [] => {
      if (!("header" in each)) return each;
      return geoIpHeaders.includes(each.header) ? { kind: "address" } : each.header.startsWith(":") ? [] : each;
    });
  const all = clientInputs([rules, matcher, shadowRules, shadowMatcher]);
  const hasCondition = Object.values(rules?.policies ?? {}).some((each) => each.condition ?? each.checkedCondition);
  const compared = clientInputs([rules, matcher]).flatMap((each) => (each.kind === "value" ? each.header : []));
  return {
    ...(all.length > 0 && all.every(({ kind }) => kind === "address") && !hasCondition && { isByAddress: true }),
    ...(compared.length > 0 && { comparedHeaders: [...new Set(compared)] }),
  };
});
