import type { Construct } from "constructs";
import { copyOf } from "./copies.ts";
import * as api from "./generated/service-policy.ts";
import type * as inputs from "./generated/inputs/config/v1.ts";
import { rejectField, listOf } from "./options.ts";
import type { Targets } from "./references.ts";
import { append, type CommonOptions, type Mutable, objectOf, pathOf } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

export type ServicePolicyOptions = CommonOptions &
  Omit<inputs.ServicePolicySpec, "targetRefs"> & {
    /** Services of the same namespace, or single ports of them. */
    readonly targets: Targets<inputs.ServicePolicySpec>;
  };

function specOf(options: ServicePolicyOptions): inputs.ServicePolicySpec {
  const { metadata: _, targets, ...settings } = options;
  return { targetRefs: listOf("targets", targets), ...settings };
}

/**
 * Load balancing, health checks, outlier detection, circuit breakers, load shedding, failover and mTLS of Services.
 *
 * @example
 * ```ts
 * new gw.ServicePolicy(chart, "cart-health", {
 *   targets: [service],
 *   healthCheck: { http: { path: "/healthz" }, interval: "2s" },
 *   circuitBreaker: { maxRequests: 200 },
 * });
 * ```
 */
export class ServicePolicy extends api.ServicePolicy {
  readonly #spec: Mutable<inputs.ServicePolicySpec>;

  constructor(scope: Construct, id: string, props: ServicePolicyOptions | api.ServicePolicyInput) {
    rejectField(pathOf(scope, id), props, "targetRefs", "targets");
    const object = objectOf(props, specOf);
    super(scope, id, object);
    this.#spec = object.spec;
    validateAtSynth(this);
  }

  /** Applies the policy to one more backend, like an entry of `targets`. */
  addTarget(target: ServicePolicyOptions["targets"][number]): void {
    this.#spec.targetRefs = append(this.#spec.targetRefs, copyOf(target));
  }
}
