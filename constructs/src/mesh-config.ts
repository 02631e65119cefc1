import type { Construct } from "constructs";
import { copyOf } from "./copies.ts";
import * as api from "./generated/mesh-config.ts";
import type * as inputs from "./generated/inputs/config/v1.ts";
import type { CommonOptions } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

export type MeshConfigOptions = CommonOptions & inputs.MeshConfigSpec;

/**
 * The settings that only an administrator may choose, for all Gateways of a class.
 *
 * @example
 * ```ts
 * const settings = new gw.MeshConfig(chart, "settings", {
 *   metadata: { namespace: "gatewright-system" },
 *   hostOwners: [{ hostname: "shop.example.com", namespaces: ["shop"] }],
 * });
 * new gw.GatewayClass(chart, "public", { settings });
 * ```
 */
export class MeshConfig extends api.MeshConfig {
  constructor(scope: Construct, id: string, props: MeshConfigOptions | api.MeshConfigInput = {}) {
    const { metadata, spec, ...options } = props;
    const isGiven = spec !== undefined || Object.keys(options).length === 0;
    super(scope, id, isGiven ? props : { ...(metadata !== undefined && { metadata }), spec: copyOf(options) });
    validateAtSynth(this);
  }
}
