// Lets requests that match an HTTPFilter's `except` skip that filter on a listener. Envoy wraps each filter of a nested
// list in the matcher of its container. That matcher skips filters while a switch in filter state is on. So a filter
// with exceptions sits between one filter that sets the switch and one that clears it: operator/src/access/README.md
import { ActionSchema } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { ExtensionWithMatcherPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/common/matching/v3/extension_matcher_pb";
import { SkipFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/common/matcher/action/v3/skip_action_pb";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { packAny } from "../../core/proto/index.ts";
import { buildSetFilterState, type NamedFilter, skipDecisionMetadataKey, skipFlagPrefix } from "../../filters/index.ts";
import type { FilterConfigs } from "./chain.ts";
import { matcherAction, type MatcherInit, matcherWhen, stateMatcher } from "./predicates.ts";
import type { FilterStep, StepException } from "./step.ts";

const switchKey = "gatewright.skipping";

/** The name of the filters that set and clear the switch. */
const switchName = `${skipFlagPrefix}switch`;

/** The matcher of a container whose filters may have exceptions. The switch is on with `true` and with `not false`. */
export const skipWhileSwitchOnMatcher: MatcherInit = stateMatcher(
  switchKey,
  ["true", "not false"],
  matcherAction("skip", packAny(SkipFilterSchema, {})),
);

/** A host's matcher under a filter's name replaces the container's. This one never skips, so that the switch can be turned off. */
export const skipSwitchConfigs: FilterConfigs = {
  [switchName]: packAny(ExtensionWithMatcherPerRouteSchema, { xdsMatcher: {} }),
};

const setSwitch = (format: string, first: Readonly<Record<string, string>> = {}): NamedFilter => ({
  ...buildSetFilterState({ ...first, [switchKey]: format }),
  name: switchName,
});

const filterStateFormat = (mark: string): string => `%FILTER_STATE(${mark}:PLAIN)%`;

const verdictAction = (name: string) => matcherAction(name, packAny(ActionSchema, { name }));

/**
 * Sets the exception's flag (`mark`) to `true` or `false`, and the switch with it. A host's own matchers can read only
 * headers, so shadow rules of `rbac` decide. They refuse nothing, and always overwrite their result.
 */
function switchOnFilters({ mark, predicate, instead }: StepException): readonly NamedFilter[] {
  if (instead === undefined) return [setSwitch(filterStateFormat(mark))];
  const shadowMatcher = matcherWhen(predicate, verdictAction("true"), verdictAction("false"));
  return [
    { name: mark, typedConfig: packAny(RBACSchema, { shadowMatcher, shadowRulesStatPrefix: "except_" }) },
    setSwitch(filterStateFormat(mark), { [mark]: `%DYNAMIC_METADATA(${skipDecisionMetadataKey})%` }),
  ];
}

const switchOffFilters = ({ mark, instead = [] }: StepException): readonly NamedFilter[] => [
  ...(instead.length === 0 ? [] : [setSwitch(`not ${filterStateFormat(mark)}`), ...instead]),
  setSwitch("false"),
];

/** Puts the switches around each run of steps that have the same exception. */
export function withSkipSwitches(steps: readonly FilterStep[]): readonly FilterStep[] {
  let openException: StepException | undefined;
  return steps.flatMap((step, index) => {
    const { exception } = step;
    if (exception === undefined) return step;
    const before = openException === undefined ? switchOnFilters(exception) : [];
    const first = openException ?? exception;
    openException = steps[index + 1]?.exception?.mark === exception.mark ? first : undefined;
    return [{ filters: before }, step, { filters: openException === undefined ? switchOffFilters(first) : [] }];
  });
}
