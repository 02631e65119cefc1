// Evaluates the predicates of Envoy's matcher API for `gatewright explain`, as far as our configuration uses them.
import {
  FilterStateInputSchema,
  SourceIPInputSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/matching/common_inputs/network/v3/network_inputs_pb";
import { IpSchema } from "@gatewright/crd-types/proto/envoy/extensions/matching/input_matchers/ip/v3/ip_pb";
import {
  HttpRequestHeaderMatchInputSchema,
  HttpResponseHeaderMatchInputSchema,
} from "@gatewright/crd-types/proto/envoy/type/matcher/v3/http_inputs_pb";
import type {
  Matcher_MatcherList_Predicate,
  Matcher_MatcherList_Predicate_SinglePredicate,
} from "@gatewright/crd-types/proto/xds/type/matcher/v3/matcher_pb";
import { CannotSay, isAnyOfType, unpack } from "./known-fields.ts";
import { isInRanges, matchesRegex, type MaybeBoolean, maybeEvery, maybeNot, maybeSome } from "./matchers.ts";
import { headerOf, type ReplayRequest } from "./request.ts";

/** A datagram or connection has only a client. */
type PredicateInput = ReplayRequest | Pick<ReplayRequest, "client">;

export function matchesPredicate(
  predicate: Matcher_MatcherList_Predicate | undefined,
  request: PredicateInput,
): MaybeBoolean {
  const type = predicate?.matchType;
  switch (type?.case) {
    case "andMatcher":
      return maybeEvery(type.value.predicate.map((each) => matchesPredicate(each, request)));
    case "orMatcher":
      return maybeSome(type.value.predicate.map((each) => matchesPredicate(each, request)));
    case "notMatcher":
      return maybeNot(matchesPredicate(type.value, request));
    case "singlePredicate":
      return matchesSingle(type.value, request);
    default:
      throw new CannotSay("a matcher without a predicate");
  }
}

function matchesSingle(
  { input, matcher }: Matcher_MatcherList_Predicate_SinglePredicate,
  request: PredicateInput,
): MaybeBoolean {
  const source = input?.typedConfig;
  if (matcher.case === "customMatch" && isAnyOfType(SourceIPInputSchema, source))
    return isInRanges(unpack(IpSchema, matcher.value.typedConfig).cidrRanges, request.client);
  if (!("headers" in request)) throw new CannotSay("this predicate outside of HTTP");
  // No response exists yet.
  if (isAnyOfType(HttpResponseHeaderMatchInputSchema, source)) return false;
  const pattern = matcher.case === "valueMatch" ? matcher.value.matchPattern : undefined;
  if (pattern?.case === "exact")
    return request.filterState.get(unpack(FilterStateInputSchema, source).key) === pattern.value;
  const value = () => headerOf(request, unpack(HttpRequestHeaderMatchInputSchema, source).headerName);
  if (pattern?.case === "prefix") return value().startsWith(pattern.value);
  if (pattern?.case === "contains") return value().includes(pattern.value);
  if (pattern?.case !== "safeRegex") throw new CannotSay("this predicate of a matcher");
  return matchesRegex(pattern.value.regex, value());
}
