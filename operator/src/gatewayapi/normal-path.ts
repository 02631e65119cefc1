import { mapPercentEscapes } from "../core/regex/index.ts";

/**
 * The normal form for comparing paths: unreserved characters are decoded, and hexadecimal digits are in upper case.
 * Envoy normalizes request paths likewise before routing, except for the case of the digits.
 * https://www.rfc-editor.org/rfc/rfc3986#section-6.2.2
 */
export const normalPath = (path: string): string => path.replaceAll(/%[0-9a-fA-F]{2}/g, normalCharacter);

/** Normalizes the encoded characters of a regular expression, as `normalPath` does. The result matches hex digits in either case. */
export const normalPathRegex = (expression: string): string =>
  mapPercentEscapes(expression, (encoded) => {
    const normal = normalCharacter(encoded);
    if (normal === ".") return String.raw`\.`;
    return /%.*[A-F]/.test(normal) ? `%(?i:${normal.slice(1)})` : normal;
  });

function normalCharacter(encoded: string): string {
  const character = String.fromCharCode(Number.parseInt(encoded.slice(1), 16));
  return /[-A-Za-z0-9._~]/.test(character) ? character : encoded.toUpperCase();
}
