import { kinds } from "@gatewright/crd-types";
import type { MeshConfig, MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import type { GatewayClass } from "@gatewright/crd-types/gateway/v1";
import { type DefaultsName, defaultsAnnotation, isDefaultsName } from "@gatewright/crd-types/internal";
import { mergeSettings } from "../../gatewayapi/index.ts";
import type { ClusterFacts } from "./cluster-facts.ts";
import { pathOf } from "./reader.ts";

/** The class's settings over the set of defaults `name`. Without that argument, the class's annotation names the set. */
export async function settingsOf(
  ofClass: GatewayClass | undefined,
  { reader, namespace }: ClusterFacts,
  name: DefaultsName | undefined = [ofClass?.metadata.annotations?.[defaultsAnnotation]].find(isDefaultsName),
): Promise<MeshConfigSpec> {
  const reference = ofClass?.spec.parametersRef;
  const stated = reference && (await reader.get<MeshConfig>(pathOf(kinds.MeshConfig, namespace, reference.name)));
  return mergeSettings({ defaults: name, ofClass: stated?.spec }).spec;
}
