// Recognizes the usual rewrites, which only move whole segments of a normalized path, so that they need no check at run
// time.

/** Matches a literal segment, or a group that captures exactly one segment. */
const segmentPattern = String.raw`/(?:[\w-]+|\((?:\[\^/\]|\\[dw]|\[0-9\])\+\))`;

/** Matches the ways to capture the rest of a path: `/(.*)`, `(/.*)`, and the `(/|$)(.*)` of ingress-nginx. */
const restOfPathPattern = String.raw`(?:/|\(/\|\$\))\(\.[*+]\)|\(/\.[*+]\)\??`;

/** `translatePathRewrite` encloses a pattern, so that it covers the whole path. */
const wrappedPattern = /^\^\.\*\?\(\?:(.*)\)\.\*\$$/;

const wholeSegments = new RegExp(
  String.raw`^(?:\(\?i\))?\^?(?:${segmentPattern})*(?:(?:${restOfPathPattern})\$?|/|/?\$)$`,
);

/** A replacement without dots and escapes, in which each group ends a segment. */
const plainReplacement = /^(?:[\w/-]|\\\d(?=\/|$))*$/;

/** Whether a client may be able to choose a path that the substitution turns into one with a dot segment. */
export const mayCreateDotSegment = (pattern: string, substitution: string): boolean =>
  /\\\d/.test(substitution) &&
  !(wholeSegments.test(wrappedPattern.exec(pattern)?.[1] ?? "") && plainReplacement.test(substitution));
