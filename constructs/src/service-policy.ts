import type { ServicePolicySpec, TargetRef } from "@gatewright/crd-types/config/v1";
import type { Construct } from "constructs";
import * as api from "./generated/service-policy.ts";
import { rejectField } from "./options.ts";
import { type BackendKind, localReference, type NamedObject, requireSameNamespace, type Target } from "./references.ts";
import { type CommonOptions, objectOf, pathOf } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

export type ServicePolicyOptions = CommonOptions &
  Omit<ServicePolicySpec, "targetRefs"> & {
    /** Services of the same namespace, or single ports of them. */
    readonly targets: readonly Target<BackendKind, NamedObject | TargetRef>[];
  };

function specOf(options: ServicePolicyOptions): ServicePolicySpec {
  const { metadata: _, targets, ...settings } = options;
  return { targetRefs: targets.map((target) => ("apiGroup" in target ? localReference(target) : target)), ...settings };
}

/** Load balancing, health checks, outlier detection, circuit breakers, load shedding, failover and mTLS of Services. */
export class ServicePolicy extends api.ServicePolicy {
  constructor(scope: Construct, id: string, props: ServicePolicyOptions | api.ServicePolicyProps) {
    rejectField(pathOf(scope, id), props, "targetRefs", "targets");
    const object = objectOf(props, specOf);
    super(scope, id, object);
    requireSameNamespace(this, "spec.targetRefs", object.spec.targetRefs);
    validateAtSynth(this);
  }
}
