// Hostnames of listeners and routes: exact, `*.suffix` (which matches any number of labels), or `*` for all.
import { coversHost } from "../../core/ir/index.ts";

/** Matches all hosts; the default hostname. */
export const anyHost = "*";

/** A hostname in lower case, since hostnames are case-insensitive (RFC 4343). A missing hostname becomes `*`. */
export const normalizeHostname = (hostname: string | undefined): string =>
  hostname === undefined || hostname === "" ? anyHost : hostname.toLowerCase();

export const isWildcard = (hostname: string): boolean => hostname.startsWith("*");

/** Whether `outer` matches every host that `inner` matches. */
export const coversHostname = coversHost;

/** The intersection of two hostnames, or undefined. Either one contains the other, or they are disjoint. */
export function intersectHostnames(left: string, right: string): string | undefined {
  if (coversHostname(left, right)) return right;
  return coversHostname(right, left) ? left : undefined;
}

/** The wildcards that cover a hostname, itself not included, from the closest to `*`. */
export function widerHostnames(hostname: string): readonly string[] {
  if (hostname === anyHost) return [];
  const wider: string[] = [];
  const first = isWildcard(hostname) ? 2 : 0;
  for (let dot = hostname.indexOf(".", first); dot !== -1; dot = hostname.indexOf(".", dot + 1))
    wider.push(`*${hostname.slice(dot)}`);
  return [...wider, anyHost];
}

/** Sorts the more specific first: exact ones, then wildcards with the longer suffix, then `*`. */
export function compareSpecificity(left: string, right: string): number {
  const byKind = Number(isWildcard(left)) - Number(isWildcard(right));
  return byKind === 0 ? right.length - left.length : byKind;
}
