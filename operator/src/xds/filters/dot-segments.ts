// The HTTP filter that refuses path traversal such as `/a/..;x/b`, which could bypass the auth filters of `/b`.
import { badRequestEntry, type ChainBuilder } from "./chain.ts";

export const dotSegmentsFilterName = "gatewright.dot-segments";

/** The first pattern is cheap, so nearly all requests never reach the regular expression. */
const patterns = [
  { case: "contains", value: ".;" },
  { case: "safeRegex", value: { regex: String.raw`[^?]*/\.\.?;.*` } },
] as const;

/**
 * Matchers for a path that still has a dot segment with parameters. Servlet containers read `/a/..;x/b` as `/b`. Envoy
 * 1.40 resolves such a segment too, but before it decodes dots and backslashes, so `/a/%2e%2e;x/b` would bypass the
 * guards of `/b`.
 */
export const dotSegmentMatchers = patterns.map(
  (matchPattern) =>
    ({ name: ":path", headerMatchSpecifier: { case: "stringMatch", value: { matchPattern } } }) as const,
);

/** The chain's entry that returns 400 for dot segments, unless the virtual host switches it off. */
export const dotSegmentsEntry: ChainBuilder = () => [badRequestEntry(dotSegmentsFilterName, dotSegmentMatchers)];
