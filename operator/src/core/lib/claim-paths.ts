/**
 * The most dot-separated parts for which all interpretations of a name are tried. Their number doubles with each part.
 */
const maxParts = 6;

/**
 * The paths in a JWT's payload that a dotted claim name can mean: each dot separates an object from its member, or is
 * part of a name. In a long name, only the first member's name may contain dots.
 */
export function claimPaths(name: string): readonly (readonly string[])[] {
  const parts = name.split(".");
  const paths = parts.flatMap((_, index) => {
    const first = parts.slice(0, index + 1).join(".");
    const rest = parts.slice(index + 1);
    const tails = rest.length === 0 || parts.length > maxParts ? [rest] : claimPaths(rest.join("."));
    return tails.map((tail) => [first, ...tail]);
  });
  return paths.filter((path) => !path.includes(""));
}
