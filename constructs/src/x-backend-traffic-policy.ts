import type { Construct } from "constructs";
import * as api from "./generated/x-backend-traffic-policy.ts";
import type * as inputs from "./generated/inputs/gateway-x/v1alpha1.ts";
import { listOf } from "./options.ts";
import type { Targets } from "./references.ts";
import { type CommonOptions, objectOf, pathOf, requireKnown } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

export type XBackendTrafficPolicyOptions = CommonOptions &
  Omit<inputs.BackendTrafficPolicySpec, "targetRefs"> & {
    /** Services, ServiceImports or XBackends of the same namespace. */
    readonly targets: Targets<inputs.BackendTrafficPolicySpec>;
  };

const specOf = ({ targets, ...settings }: XBackendTrafficPolicyOptions): inputs.BackendTrafficPolicySpec => ({
  targetRefs: listOf("targets", targets),
  ...settings,
});

/**
 * A retry budget for backends.
 *
 * @example
 * ```ts
 * new gw.XBackendTrafficPolicy(chart, "retry-budget", {
 *   targets: [service],
 *   retryConstraint: { budget: { percent: 20 } },
 * });
 * ```
 */
export class XBackendTrafficPolicy extends api.XBackendTrafficPolicy {
  constructor(scope: Construct, id: string, props: XBackendTrafficPolicyOptions | api.XBackendTrafficPolicyInput) {
    const known = ["targets", "retryConstraint", "sessionPersistence"] as const;
    requireKnown<XBackendTrafficPolicyOptions>(pathOf(scope, id), props, known);
    super(scope, id, objectOf(props, specOf));
    validateAtSynth(this);
  }
}
