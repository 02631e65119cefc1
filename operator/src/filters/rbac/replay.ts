import { type Permission, type Principal, RBAC_Action } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import {
  answers,
  every,
  type FilterReplay,
  isInRanges,
  isUnsettled,
  linesOf,
  matchesHeader,
  matchesString,
  mayAnswer,
  type Maybe,
  not,
  type Request,
  some,
  splitPath,
  unpack,
} from "../../core/replay/index.ts";

/**
 * What `explain` says of `rbac`. It evaluates addresses, paths and headers, and leaves certificates, claims and
 * expressions undecided.
 */
export const replayRbac: FilterReplay = (config, request, isSecret) => {
  const { rules, matcher } = unpack(RBACSchema, config);
  const open = mayAnswer(403, `its policies deny the request${request.client === undefined ? " (see --from)" : ""}`);
  if (matcher !== undefined || isSecret) return open;
  if (rules === undefined || rules.action === RBAC_Action.LOG) return { text: "allows all requests" };
  const results = Object.entries(rules.policies).map(([name, policy]) => ({
    name,
    matches: every([
      some(policy.permissions.map(({ rule }) => evaluate(rule, request))),
      some(policy.principals.map(({ identifier }) => evaluate(identifier, request))),
      (policy.condition ?? policy.checkedCondition) === undefined || undefined,
    ]),
  }));
  const matched = results.find(({ matches }) => matches);
  if (matched === undefined && results.some(({ matches }) => matches === undefined)) return open;
  const isAllowList = rules.action === RBAC_Action.ALLOW;
  const text = `${matched ? `policy ${matched.name}` : "no policy"} ${isAllowList ? "allows" : "denies"} the request`;
  return (matched !== undefined) === isAllowList ? { text } : answers(403, "rbac_access_denied_matched_policy", text);
};

function evaluate(term: Permission["rule"] | Principal["identifier"], request: Request): Maybe {
  switch (term.case) {
    case "any":
      return true;
    case "andRules":
    case "orRules":
      return (term.case === "andRules" ? every : some)(term.value.rules.map(({ rule }) => evaluate(rule, request)));
    case "andIds":
    case "orIds":
      return (term.case === "andIds" ? every : some)(
        term.value.ids.map(({ identifier }) => evaluate(identifier, request)),
      );
    case "notRule":
      return not(evaluate(term.value.rule, request));
    case "notId":
      return not(evaluate(term.value.identifier, request));
    case "header": {
      const name = term.value.name.toLowerCase();
      return isUnsettled(request, name) ? undefined : matchesHeader(term.value, linesOf(request, name));
    }
    case "urlPath":
      return matchesString(term.value.rule.value, splitPath(request.path).path);
    case "remoteIp":
      return isInRanges([term.value], request.client);
    default:
      return undefined;
  }
}
