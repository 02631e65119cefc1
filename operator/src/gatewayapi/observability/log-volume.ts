import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import { configurationTraits } from "../../core/ir/index.ts";
import type { Inputs } from "../inputs.ts";
import type { Problem } from "../problem.ts";
import { isWithin } from "../proxy-settings.ts";

/**
 * Warns if the log's file is on a volume that some Envoys of the Gateway or mesh lack; the caller then logs to the
 * standard output. Otherwise those Envoys would reject the file, and all Gateways of the class would lose it until the
 * MeshConfig changes.
 */
export function missingLogVolume(
  key: string,
  path: string,
  { spec }: MeshConfig,
  { placements }: Inputs,
): Problem | undefined {
  const mounts = (spec?.proxy?.volumeMounts ?? []).filter(({ mountPath }) => isWithin(path, mountPath));
  if (mounts.length === 0) return undefined;
  if (!configurationTraits(key).hasVolumes)
    return warning("the mesh has no volumes, so it logs to the standard output");
  const mounted = placements.get(key)?.mountPaths;
  return mounted === undefined || mounts.every(({ mountPath }) => mounted.includes(mountPath))
    ? undefined
    : warning(`requests are logged to the standard output until all Envoys of Gateway ${key} have the volume`);
}

const warning = (message: string): Problem => ({
  reason: "NoEffect",
  field: "spec.telemetry.accessLog.path",
  isWarning: true,
  message,
});
