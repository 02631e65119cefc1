import type { PathChange, PathMatch } from "../../core/ir/index.ts";
import { hasHexLetterInEscape, pathPattern } from "../../filters/index.ts";

/** A path change in Envoy's terms. Every kind keeps the query. */
export type PathEdit =
  /** Replaces the whole path. */
  | { readonly kind: "replace"; readonly path: string }
  /** Replaces the prefix that the route has matched. */
  | { readonly kind: "prefix"; readonly prefix: string }
  | { readonly kind: "regex"; readonly pattern: string; readonly substitution: string };

/**
 * Translates Gateway API's segment-based `ReplacePrefixMatch` into Envoy's character-based rewrites. Undefined if the
 * path does not change.
 *
 * https://gateway-api.sigs.k8s.io/reference/spec/#httppathmodifier
 */
export function pathEdit(match: PathMatch, change: PathChange): PathEdit | undefined {
  if (change.kind === "regex") return change;
  // Only a prefix match leaves a remainder to keep.
  if (change.kind === "fullPath" || match.kind !== "prefix") return { kind: "replace", path: change.value };
  if (match.value === "/") {
    // `/` matches one character of `/a`, and what replaces it must bring a slash of its own.
    return change.value === "/" ? undefined : { kind: "prefix", prefix: `${change.value}/` };
  }
  if (change.value !== "/") {
    if (!hasHexLetterInEscape(match.value)) return { kind: "prefix", prefix: change.value };
    // In this case the route uses a regular expression, which matches the whole path.
    const substitution = change.value.replaceAll("\\", String.raw`\\`);
    return { kind: "regex", pattern: `^${pathPattern(match.value)}`, substitution };
  }
  // `/a` and `/a/b` become `/` and `/b`. All slashes after the prefix are removed: `//host` at the start of a path is
  // read as a host by browsers and by some servers.
  return { kind: "regex", pattern: `^${pathPattern(match.value)}/*`, substitution: "/" };
}
