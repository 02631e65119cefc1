// Decides which Envoy versions may load a dynamic module, by its annotation, its manifest.yaml or its ABI.
import { compareEnvoyVersions, type EnvoyVersion, formatEnvoyVersion, parseEnvoyVersion } from "./envoy-version.ts";

/** The range of Envoy versions that a module declares. Either end may be open. */
export type VersionClaim =
  | { readonly kind: "range"; readonly oldest?: EnvoyVersion; readonly newest?: EnvoyVersion }
  /** The declared value is not a version. */
  | { readonly kind: "unreadable"; readonly text: string };

/** Says which Envoy a module was built for: on the manifest, on its entry in an index, or as a label of the image. */
export const envoyVersionAnnotation = "io.envoyproxy.envoy.version";

/**
 * Envoy guarantees that a module works on the version that it was built for, and on the next one.
 *
 * https://www.envoyproxy.io/docs/envoy/latest/intro/arch_overview/advanced/dynamic_modules
 */
export function claimBuiltFor(text: string): VersionClaim {
  const version = parseEnvoyVersion(text);
  if (version === undefined) return { kind: "unreadable", text };
  return { kind: "range", oldest: version, newest: { ...version, minor: version.minor + 1 } };
}

/** Parses a range of Envoy versions, as the manifest.yaml of a module states it. Undefined if neither end is given. */
export function claimForRange(oldest: string | undefined, newest: string | undefined): VersionClaim | undefined {
  const ends = { oldest: oldest && parseEnvoyVersion(oldest), newest: newest && parseEnvoyVersion(newest) };
  if (oldest && !ends.oldest) return { kind: "unreadable", text: oldest };
  if (newest && !ends.newest) return { kind: "unreadable", text: newest };
  if (!ends.oldest && !ends.newest) return undefined;
  return {
    kind: "range",
    ...(ends.oldest && { oldest: ends.oldest }),
    ...(ends.newest && { newest: ends.newest }),
  };
}

const lastEnvoyWithFirstAbi = { major: 1, minor: 40 };

/** The Envoy versions that load an ABI, by its `major.minor`: from the one that introduced it. */
const envoyRangeByAbi: Readonly<Record<string, VersionClaim>> = {
  "v0.1": { kind: "range", oldest: { major: 1, minor: 38 }, newest: lastEnvoyWithFirstAbi },
  "v0.2": { kind: "range", oldest: { major: 1, minor: 40 }, newest: { major: 1, minor: 41 } },
};

/** The versions of Envoy that have an ABI, given as `v0.2.0` for example. Undefined for an unknown ABI. */
export const claimForAbi = (version: string): VersionClaim | undefined =>
  envoyRangeByAbi[version.split(".").slice(0, 2).join(".")];

/**
 * The Envoy version to put into the annotation of a module with this ABI. It is the last but one that loads the ABI,
 * because `claimBuiltFor` adds the next version.
 */
export function annotationVersionForAbi(version: string): string | undefined {
  const claim = claimForAbi(version);
  const newest = claim?.kind === "range" ? claim.newest : undefined;
  return newest && formatEnvoyVersion({ ...newest, minor: newest.minor - 1 });
}

/**
 * Gives an open range of versions an end, since no module runs on every later Envoy. The end is the last Envoy that
 * loads the file's ABI (by default, the first ABI), but at least the version after the range's oldest.
 */
export function boundOpenVersionRange(
  claim: VersionClaim | undefined,
  ofAbi: VersionClaim | undefined,
): VersionClaim | undefined {
  if (claim?.kind !== "range" || claim.oldest === undefined || claim.newest !== undefined) return claim;
  const next = { ...claim.oldest, minor: claim.oldest.minor + 1 };
  const last = (ofAbi?.kind === "range" && ofAbi.newest) || lastEnvoyWithFirstAbi;
  return { ...claim, newest: compareEnvoyVersions(last, next) > 0 ? last : next };
}

/** Why a module with this claim must not be loaded by that version of Envoy, or undefined. */
export function versionClaimProblem(claim: VersionClaim | undefined, running: EnvoyVersion): string | undefined {
  const proxy = `the proxy runs ${formatEnvoyVersion(running)}`;
  if (claim === undefined)
    return `nothing says which Envoy the module was built for, and ${proxy}: set ${envoyVersionAnnotation} on its image or extension`;
  if (claim.kind === "unreadable")
    return `"${claim.text.slice(0, 50)}" is not an Envoy version such as 1.40, and ${proxy}`;
  const { oldest, newest } = claim;
  const isTooOld = oldest !== undefined && compareEnvoyVersions(running, oldest) < 0;
  const isTooNew = newest !== undefined && compareEnvoyVersions(running, newest) > 0;
  return isTooOld || isTooNew ? `the module requires Envoy ${formatRange(oldest, newest)}, but ${proxy}` : undefined;
}

function formatRange(oldest: EnvoyVersion | undefined, newest: EnvoyVersion | undefined): string {
  if (oldest === undefined) return newest === undefined ? "of any version" : `${formatEnvoyVersion(newest)} or older`;
  if (newest === undefined) return `${formatEnvoyVersion(oldest)} or newer`;
  return compareEnvoyVersions(oldest, newest) === 0
    ? formatEnvoyVersion(oldest)
    : `${formatEnvoyVersion(oldest)} to ${formatEnvoyVersion(newest)}`;
}
