import type { Construct } from "constructs";
import * as api from "./generated/gateway-class.ts";
import type * as inputs from "./generated/inputs/gateway/v1.ts";
import type { Target } from "./references.ts";
import { type CommonOptions, objectOf, pathOf, requireKnown } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

export type GatewayClassOptions = CommonOptions & {
  /**
   * The operator that serves the class.
   * @default "gatewright.dev/gateway-controller"
   */
  readonly controllerName?: string;
  /**
   * The MeshConfig with the settings of its Gateways, in the operator's namespace.
   * @default - the operator's defaults
   */
  readonly settings?: Target<NonNullable<inputs.GatewayClassSpec["parametersRef"]>>;
  readonly description?: string;
};

const specOf = ({
  controllerName = "gatewright.dev/gateway-controller",
  settings,
  description,
}: GatewayClassOptions) => ({
  controllerName,
  ...(description !== undefined && { description }),
  ...(settings !== undefined && { parametersRef: settings }),
});

/**
 * A class of Gateways with common settings. Pass it to a Gateway as `className`.
 *
 * @example
 * ```ts
 * const internal = new gw.GatewayClass(chart, "internal", { description: "Gateways for the office network" });
 * new gw.Gateway(chart, "tools", { className: internal, listeners: { http: gw.Listener.http() } });
 * ```
 */
export class GatewayClass extends api.GatewayClass {
  constructor(scope: Construct, id: string, props: GatewayClassOptions | api.GatewayClassInput = {}) {
    requireKnown<GatewayClassOptions>(pathOf(scope, id), props, ["controllerName", "settings", "description"]);
    super(scope, id, objectOf(props, specOf));
    validateAtSynth(this);
  }
}
