import type { MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import { bytesOfSize, type FilterClassSettings, type FormProblem } from "../kit/index.ts";

/**
 * The size limits of the cache in each worker thread of an Envoy: for all entries together, and for the body of one.
 */
export type CacheLimits = { readonly maxBytes: number; readonly maxBodyBytes: number };

const mebibyte = 1024 ** 2;

export function cacheLimitsIn({ cache }: MeshConfigSpec): FilterClassSettings<CacheLimits> {
  const problems: FormProblem[] = [];
  function bytesOf(field: "maxSize" | "maxResponseSize", byDefault: number, max: number, range: string): number {
    const stated = cache?.[field];
    const bytes = stated === undefined ? byDefault : bytesOfSize(stated);
    if (stated === undefined || (bytes >= (field === "maxSize" ? mebibyte : 1024) && bytes <= max))
      return Math.floor(bytes);
    problems.push({ field: `cache.${field}`, message: `${stated} is not a size from ${range}; the default applies` });
    return byDefault;
  }
  const maxBytes = bytesOf("maxSize", 32 * mebibyte, 1024 * mebibyte, "1Mi to 1Gi");
  const half = maxBytes / 2;
  const maxBodyBytes = bytesOf("maxResponseSize", Math.min(mebibyte, half), half, "1Ki to half of maxSize");
  return { settings: { maxBytes, maxBodyBytes }, problems };
}
