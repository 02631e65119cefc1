// Lets requests that match an HTTPFilter's `except` skip that filter on a listener. Envoy wraps each filter of a nested
// list in the matcher of its container. That matcher skips filters while a switch in filter state is on. So a filter
// with exceptions sits between one filter that sets the switch and one that clears it: docs/adr/0120-exceptions.md
import { ActionSchema } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { ExtensionWithMatcherPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/common/matching/v3/extension_matcher_pb";
import { SkipFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/common/matcher/action/v3/skip_action_pb";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { packAny } from "../../core/proto/index.ts";
import { decisionKey, formatFilterState, markPrefix, type NamedFilter } from "../../filters/index.ts";
import type { FilterConfigs } from "./chain.ts";
import { matcherAction, type MatcherInit, matcherWhen, stateMatcher } from "./predicates.ts";
import type { FilterStep, StepException } from "./step.ts";

const switchKey = "gatewright.skipping";

/** The name of the filters that set and clear the switch. */
const switchName = `${markPrefix}switch`;

/** The matcher of a container whose filters may have exceptions. The switch is on with `true` and with `not false`. */
export const skipWhileSwitched: MatcherInit = stateMatcher(
  switchKey,
  ["true", "not false"],
  matcherAction("skip", packAny(SkipFilterSchema, {})),
);

/** A host's matcher under a filter's name replaces the container's. This one never skips, so that the switch can be turned off. */
export const switchConfigs: FilterConfigs = {
  [switchName]: packAny(ExtensionWithMatcherPerRouteSchema, { xdsMatcher: {} }),
};

const setSwitch = (format: string, first: Readonly<Record<string, string>> = {}): NamedFilter => ({
  ...formatFilterState({ ...first, [switchKey]: format }),
  name: switchName,
});

const valueOf = (mark: string): string => `%FILTER_STATE(${mark}:PLAIN)%`;

const verdict = (name: string) => matcherAction(name, packAny(ActionSchema, { name }));

/**
 * Sets the mark to `true` or `false`, and the switch with it. A host's own matchers can read only headers, so shadow
 * rules of `rbac` decide. They refuse nothing, and always overwrite their result.
 */
function switchOn({ mark, predicate, instead }: StepException): readonly NamedFilter[] {
  if (instead === undefined) return [setSwitch(valueOf(mark))];
  const shadowMatcher = matcherWhen(predicate, verdict("true"), verdict("false"));
  return [
    { name: mark, typedConfig: packAny(RBACSchema, { shadowMatcher, shadowRulesStatPrefix: "except_" }) },
    setSwitch(valueOf(mark), { [mark]: `%DYNAMIC_METADATA(${decisionKey})%` }),
  ];
}

const switchOff = ({ mark, instead = [] }: StepException): readonly NamedFilter[] => [
  ...(instead.length === 0 ? [] : [setSwitch(`not ${valueOf(mark)}`), ...instead]),
  setSwitch("false"),
];

/** Puts the switches around each run of steps that have the same exception. */
export function withSwitches(steps: readonly FilterStep[]): readonly FilterStep[] {
  let opened: StepException | undefined;
  return steps.flatMap((step, index) => {
    const { exception } = step;
    if (exception === undefined) return step;
    const before = opened === undefined ? switchOn(exception) : [];
    const first = opened ?? exception;
    opened = steps[index + 1]?.exception?.mark === exception.mark ? first : undefined;
    return [{ filters: before }, step, { filters: opened === undefined ? switchOff(first) : [] }];
  });
}
