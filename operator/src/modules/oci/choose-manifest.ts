import { ModuleFault } from "../fault.ts";
import type { IndexEntry } from "./manifest.ts";

/**
 * Chooses the image for a processor architecture from an index. Skips the attestations that builders also list there:
 * https://docs.docker.com/build/metadata/attestations/attestation-storage/
 */
export function chooseManifest(
  manifests: readonly IndexEntry[],
  architecture: string | undefined,
  name: string,
): IndexEntry {
  const images = manifests.filter(
    ({ annotations, platform }) =>
      annotations["vnd.docker.reference.type"] === undefined && platform?.architecture !== "unknown",
  );
  const wanted = architecture ?? "amd64";
  const matching = images.filter(({ platform }) => platform?.os === "linux" && platform.architecture === wanted);
  // Prefer the baseline variant of the architecture: none, `v8` for arm64, or `v1` for amd64.
  const usual = matching.find(({ platform }) => ["", "v8", "v1"].includes(platform?.variant ?? ""));
  const found = usual ?? matching[0] ?? images.find(({ platform }) => platform === undefined);
  // If the module needs no particular architecture, as with wasm, any image will do.
  const chosen = found ?? (architecture === undefined ? images[0] : undefined);
  if (chosen !== undefined) return chosen;
  const offered = images.map(({ platform }) => `${platform?.os}/${platform?.architecture}`);
  throw new ModuleFault(
    "IncompatiblePlatform",
    `${name} has no build for linux/${wanted}, only for ${[...new Set(offered)].slice(0, 8).join(", ") || "no platform"}`,
  );
}
