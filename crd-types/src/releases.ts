/** The releases that Gatewright is tested with. */
export const supportedReleases = {
  kubernetes: {
    /** Earlier API servers reject CRDs whose rules call `isIP`. */
    oldest: "1.31",
    /** The oldest Kubernetes for the experimental channel, whose CEL rules also call `format`. */
    oldestForExperimental: "1.32",
    newest: "1.38",
  },
  /** The supported releases of the Gateway API, in both channels and with all patches. */
  gatewayApi: { oldest: "v1.3", newest: "v1.7" },
} as const;

/**
 * Compares major and minor numbers, so `v1.31.4-gke.1` equals `1.31`. Negative if `version` is older, and NaN if it is not a
 * version.
 */
export function compareReleases(version: string, release: string): number {
  const rank = (text: string) => {
    const [, major, minor] = /^v?(\d+)\.(\d+)/.exec(text) ?? [];
    return Number(major) * 1000 + Number(minor);
  };
  return rank(version) - rank(release);
}
