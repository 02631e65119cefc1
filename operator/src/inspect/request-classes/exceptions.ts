// Turns a filter's `except` entries into conditions on requests for `diff`, from the predicates that Envoy gets.
import { create } from "@bufbuild/protobuf";
import { IpSchema } from "@gatewright/crd-types/proto/envoy/extensions/matching/input_matchers/ip/v3/ip_pb";
import { HttpRequestHeaderMatchInputSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/http_inputs_pb";
import {
  type Matcher_MatcherList_Predicate as Predicate,
  Matcher_MatcherList_PredicateSchema as PredicateSchema,
} from "@gatewright/crd-types/proto/xds/type/matcher/v3/matcher_pb";
import {
  type ExceptionBypass,
  type FilterException,
  type RequestFilter,
  withRuleExceptions,
} from "../../core/ir/index.ts";
import { CannotSay, unpack } from "../../core/replay/index.ts";
import { matchesExceptions } from "../../xds/index.ts";
import { all, always, any, type DescribedCondition, not, type RequestCondition, test } from "./condition.ts";
import { conditionOfPath, conditionOfRule } from "./matchers.ts";
import { hostTest } from "./space.ts";

const emptyOrigin = { kind: "", namespace: "", name: "" };

/**
 * Returns a condition for each entry of `except`: `when` is the predicate that Envoy evaluates, and `shown` is the
 * entry as the user wrote it. A listener's filter with entries for some routes must come from `filterPathOf`.
 */
export const exceptionConditions = (filter: RequestFilter): readonly DescribedCondition[] =>
  (withRuleExceptions(emptyOrigin, filter).except ?? []).map((entry) => ({
    when:
      Object.keys(entry).length === 0
        ? always
        : predicateToCondition(create(PredicateSchema, matchesExceptions({ ...filter, except: [entry] }))),
    shown: conditionAsWritten(entry),
  }));

const conditionAsWritten = ({
  hostnames,
  path,
  methods,
  clients,
  unless = [],
  detours = [],
}: FilterException): RequestCondition =>
  all([
    hostnames ? any(hostnames.map(hostTest)) : always,
    path ? conditionOfPath(path) : always,
    methods ? any(methods.map((method) => test("method", "exact", method))) : always,
    clients
      ? any(clients.map(({ address, prefixLength }) => test("client", "range", `${address}/${prefixLength}`)))
      : always,
    ...unless.map((rule) => not(conditionOfPath(rule.path))),
    ...detours.map(({ shown, shownOpen = [] }) =>
      not(all([conditionOfBypass(shown), ...shownOpen.map(conditionOfBypass).map(not)])),
    ),
  ]);

const conditionOfBypass = (shown: ExceptionBypass["shown"]) =>
  conditionOfRule({ ...shown, headers: [], queryParams: [] });

const pseudoHeaderSubjects = new Map(Object.entries({ ":path": "path", ":method": "method", ":authority": "host" }));

function predicateToCondition({ matchType: type }: Predicate): RequestCondition {
  if (type.case === "andMatcher") return all(type.value.predicate.map(predicateToCondition));
  if (type.case === "orMatcher") return any(type.value.predicate.map(predicateToCondition));
  if (type.case === "notMatcher") return not(predicateToCondition(type.value));
  const { input, matcher } = type.value ?? {};
  if (matcher?.case === "customMatch") {
    const { cidrRanges } = unpack(IpSchema, matcher.value.typedConfig);
    return any(
      cidrRanges.map(({ addressPrefix, prefixLen = 0 }) => test("client", "range", `${addressPrefix}/${prefixLen}`)),
    );
  }
  const { headerName } = unpack(HttpRequestHeaderMatchInputSchema, input?.typedConfig);
  const subject = pseudoHeaderSubjects.get(headerName) ?? `header ${headerName}`;
  const pattern = matcher?.value?.matchPattern;
  if (pattern?.case !== "safeRegex") throw new CannotSay("this kind of exception");
  return test(subject, "regex", pattern.value.regex);
}
