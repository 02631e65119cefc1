/** A minor version of Envoy. */
export type EnvoyVersion = { readonly major: number; readonly minor: number };

/** Reads `1.40`, also as `v1.40` or `1.40.2`: what follows the minor version changes nothing for modules. */
export function parseEnvoyVersion(text: string): EnvoyVersion | undefined {
  const match = /^v?(\d{1,4})\.(\d{1,4})(?:\.\d{1,4})?(?:[-+][\w.+-]{1,64})?$/.exec(text.trim());
  return match === null ? undefined : { major: Number(match[1]), minor: Number(match[2]) };
}

export const formatEnvoyVersion = ({ major, minor }: EnvoyVersion): string => `${major}.${minor}`;

/** Negative if `one` is older. */
export const compareEnvoyVersions = (one: EnvoyVersion, other: EnvoyVersion): number =>
  one.major - other.major || one.minor - other.minor;
