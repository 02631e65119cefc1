import type { Construct } from "constructs";
import * as api from "./generated/x-telemetry-policy.ts";
import type * as inputs from "./generated/inputs/gateway-x/v1alpha1.ts";
import { listOf } from "./options.ts";
import type { Targets } from "./references.ts";
import { type CommonOptions, objectOf, pathOf, requireKnown } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

export type XTelemetryPolicyOptions = CommonOptions &
  Omit<inputs.TelemetryPolicySpec, "targetRefs"> & {
    /** Gateways of the same namespace. */
    readonly targets: Targets<inputs.TelemetryPolicySpec>;
  };

const specOf = ({ targets, ...settings }: XTelemetryPolicyOptions): inputs.TelemetryPolicySpec => ({
  targetRefs: listOf("targets", targets),
  ...settings,
});

/**
 * Tracing for Gateways.
 *
 * @example
 * ```ts
 * new gw.XTelemetryPolicy(chart, "traces", {
 *   targets: [gateway],
 *   tracing: {
 *     mode: "Enabled",
 *     provider: { backendRef: { name: "otel-collector", port: 4317 } },
 *     samplingRate: { numerator: 5 },
 *   },
 * });
 * ```
 */
export class XTelemetryPolicy extends api.XTelemetryPolicy {
  constructor(scope: Construct, id: string, props: XTelemetryPolicyOptions | api.XTelemetryPolicyInput) {
    requireKnown<XTelemetryPolicyOptions>(pathOf(scope, id), props, ["targets", "tracing"]);
    super(scope, id, objectOf(props, specOf));
    validateAtSynth(this);
  }
}
