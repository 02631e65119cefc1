import { kinds } from "@gatewright/crd-types";
import type { MeshConfig, MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import type { GatewayClass } from "@gatewright/crd-types/gateway/v1";
import { type DefaultsName, defaultsAnnotation, isDefaultsName } from "@gatewright/crd-types/internal";
import { mergeSettings } from "../../gatewayapi/index.ts";
import type { ClusterFacts } from "./cluster-facts.ts";
import { resourcePathOf } from "./reader.ts";

/** A GatewayClass's MeshConfig, merged over the set of defaults `name`, which its annotation normally gives. */
export async function readClassSettings(
  gatewayClass: GatewayClass | undefined,
  { reader, namespace }: ClusterFacts,
  name: DefaultsName | undefined = [gatewayClass?.metadata.annotations?.[defaultsAnnotation]].find(isDefaultsName),
): Promise<MeshConfigSpec> {
  const reference = gatewayClass?.spec.parametersRef;
  const config =
    reference && (await reader.get<MeshConfig>(resourcePathOf(kinds.MeshConfig, namespace, reference.name)));
  return mergeSettings({ defaults: name, ofClass: config?.spec }).spec;
}
