// Reads `spec.modules` of a MeshConfig: how Wasm and dynamic modules are fetched, verified and delivered to Envoy.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import { maxModuleBytes } from "../core/ir/index.ts";
import { parseQuantity } from "../core/kubernetes-facts/index.ts";
import type { ModulePolicy } from "../modules/index.ts";
import { asksForAgents } from "../stored/index.ts";

/** The version of Envoy in the default image. It is assumed until a proxy reports its own. */
const assumedEnvoyVersion = "1.40";
const defaultMaxBytes = 64 * 1024 * 1024;

export function modulePolicyOf(mesh: MeshConfig | undefined): ModulePolicy {
  const { versionEnforcement, maxSize = "", architecture, fetch, signatures } = mesh?.spec?.modules ?? {};
  return {
    delivery: asksForAgents(mesh?.spec) ? "Agent" : "Mirror",
    enforceEnvoyVersion: versionEnforcement !== "Disabled",
    maxBytes: Math.min(parseQuantity(maxSize) ?? defaultMaxBytes, maxModuleBytes),
    envoyVersion: assumedEnvoyVersion,
    ...(architecture !== undefined && { architecture }),
    ...(fetch && { fetch }),
    ...(signatures && { signatures }),
  };
}
