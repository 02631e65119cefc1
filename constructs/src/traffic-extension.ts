import type { Construct } from "constructs";
import * as api from "./generated/traffic-extension.ts";
import type * as inputs from "./generated/inputs/extensions/v1alpha1.ts";
import { rejectField, listOf } from "./options.ts";
import type { Targets } from "./references.ts";
import { type CommonOptions, objectOf, pathOf } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

type Form = "lua" | "wasm" | "dynamicModule";

/** Requires exactly one of `lua`, `wasm` and `dynamicModule`. */
type Code = {
  [One in Form]: Required<Pick<inputs.TrafficExtensionSpec, One>> & { readonly [Other in Exclude<Form, One>]?: never };
}[Form];

export type TrafficExtensionOptions = CommonOptions &
  Code &
  Omit<inputs.TrafficExtensionSpec, Form | "targetRefs"> & {
    /**
     * Gateways or Services of the same namespace or, in the root namespace, GatewayClasses.
     * @default - what `selector` selects, else all Gateways of the namespace
     */
    readonly targets?: Targets<inputs.TrafficExtensionSpec>;
  };

/**
 * Runs Lua, WebAssembly or a native module in Envoy.
 *
 * @example
 * ```ts
 * const inlineCode = `
 *   function envoy_on_response(handle)
 *     handle:headers():remove("x-powered-by")
 *   end`;
 * new gw.TrafficExtension(chart, "hide-framework", { targets: [gateway], lua: { inlineCode } });
 * ```
 */
export class TrafficExtension extends api.TrafficExtension {
  constructor(scope: Construct, id: string, props: TrafficExtensionOptions | api.TrafficExtensionInput) {
    if ("targets" in props) rejectField(pathOf(scope, id), props, "targetRefs", "targets");
    const object = objectOf<inputs.TrafficExtensionSpec, TrafficExtensionOptions>(props, ({ targets, ...spec }) => ({
      ...spec,
      ...(targets !== undefined && { targetRefs: listOf("targets", targets) }),
    }));
    super(scope, id, object);
    validateAtSynth(this);
  }
}
