import type { MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import { bytesOfSize, type FilterClassSettings, type FormProblem } from "../kit/index.ts";

/** The response cache's size limits in each Envoy worker: for all entries together, and for the body of one. */
export type CacheLimits = { readonly maxBytes: number; readonly maxBodyBytes: number };

const mebibyte = 1024 ** 2;

export function cacheLimitsIn({ cache }: MeshConfigSpec): FilterClassSettings<CacheLimits> {
  const problems: FormProblem[] = [];
  function bytesOf(field: "maxSize" | "maxResponseSize", byDefault: number, max: number, range: string): number {
    const size = cache?.[field];
    const bytes = size === undefined ? byDefault : bytesOfSize(size);
    if (size === undefined || (bytes >= (field === "maxSize" ? mebibyte : 1024) && bytes <= max))
      return Math.floor(bytes);
    problems.push({ field: `cache.${field}`, message: `${size} is not a size from ${range}; the default applies` });
    return byDefault;
  }
  const maxBytes = bytesOf("maxSize", 32 * mebibyte, 1024 * mebibyte, "1Mi to 1Gi");
  const half = maxBytes / 2;
  const maxBodyBytes = bytesOf("maxResponseSize", Math.min(mebibyte, half), half, "1Ki to half of maxSize");
  return { settings: { maxBytes, maxBodyBytes }, problems };
}
