import { kinds } from "@gatewright/crd-types";
import type { MeshConfig, MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import type { GatewayClass } from "@gatewright/crd-types/gateway/v1";
import { mergeSettings } from "../../gatewayapi/index.ts";
import type { ClusterFacts } from "./cluster-facts.ts";
import { resourcePathOf } from "./reader.ts";

/** A GatewayClass's MeshConfig, merged over the defaults. */
export async function readClassSettings(
  gatewayClass: GatewayClass | undefined,
  { reader, namespace }: ClusterFacts,
): Promise<MeshConfigSpec> {
  const reference = gatewayClass?.spec.parametersRef;
  const config =
    reference && (await reader.get<MeshConfig>(resourcePathOf(kinds.MeshConfig, namespace, reference.name)));
  return mergeSettings({ ofClass: config?.spec }).spec;
}
