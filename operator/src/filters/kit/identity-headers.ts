// Strips spoofed identity headers, in which a guard tells the backend who the client is.
import { framingHeaders } from "../../core/envoy-facts/index.ts";
import type { NamedFilter } from "./filter.ts";
import { removeHeader } from "./messages.ts";
import type { IdentityHeaders } from "./prepared.ts";
import { buildRequestHeaderMutation, headerVariantsPattern, removeHeaderVariantsExcept } from "./spellings.ts";

/** A name with one separator has three spellings. Removing each is cheaper than matching all headers to a pattern. */
function removeVariantsByName(name: string, keptNames: readonly string[]) {
  const words = name.toLowerCase().split(/[-_.]/);
  if (words.length !== 2) return undefined;
  const spellings = ["-", "_", "."].map((separator) => words.join(separator));
  return spellings.filter((each) => !keptNames.some((other) => other.toLowerCase() === each)).map(removeHeader);
}

/**
 * Builds a filter that runs before a guard, and removes what the client has sent in the headers that the guard sets. It
 * keeps the exact header names that the guard reads, `Authorization`, `Host`, and the headers that frame the request.
 */
export function removeForgedHeaders({ sets, reads }: IdentityHeaders): readonly NamedFilter[] {
  const kept = new Set(["", "authorization", "host", ...framingHeaders].map(headerVariantsPattern));
  const requestMutations = sets
    .filter((name) => !kept.has(headerVariantsPattern(name)))
    .flatMap((name) => removeVariantsByName(name, reads) ?? removeHeaderVariantsExcept(name, reads));
  return requestMutations.length === 0 ? [] : [buildRequestHeaderMutation(requestMutations)];
}
