import type { TrafficExtensionSpec } from "@gatewright/crd-types/extensions/v1alpha1";
import type { Construct } from "constructs";
import * as api from "./generated/traffic-extension.ts";
import { rejectField } from "./options.ts";
import { localReference, requireSameNamespace, type Target } from "./references.ts";
import { type CommonOptions, objectOf, pathOf } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

type Form = "lua" | "wasm" | "dynamicModule";

/** Requires exactly one of `lua`, `wasm` and `dynamicModule`. */
type Code = {
  [One in Form]: Required<Pick<TrafficExtensionSpec, One>> & { readonly [Other in Exclude<Form, One>]?: never };
}[Form];

export type TrafficExtensionOptions = CommonOptions &
  Code &
  Omit<TrafficExtensionSpec, Form | "targetRefs"> & {
    /**
     * Gateways or Services of the same namespace or, in the root namespace, GatewayClasses.
     * @default - what `selector` selects, else all Gateways of the namespace
     */
    readonly targets?: readonly Target<"Gateway" | "GatewayClass" | "Service">[];
  };

/** Runs Lua, WebAssembly or a native module in Envoy. */
export class TrafficExtension extends api.TrafficExtension {
  constructor(scope: Construct, id: string, props: TrafficExtensionOptions | api.TrafficExtensionProps) {
    if ("targets" in props) rejectField(pathOf(scope, id), props, "targetRefs", "targets");
    const object = objectOf<TrafficExtensionSpec, TrafficExtensionOptions>(props, ({ targets, ...spec }) => ({
      ...spec,
      ...(targets !== undefined && { targetRefs: targets.map(localReference) }),
    }));
    super(scope, id, object);
    requireSameNamespace(this, "spec.targetRefs", object.spec.targetRefs);
    validateAtSynth(this);
  }
}
