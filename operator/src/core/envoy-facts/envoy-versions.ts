// The versions of Envoy that Gatewright supports: docs/reference/platforms.md#versions.

/** The version that Gatewright is tested with, and runs by default. */
export const testedEnvoy = "1.40.2";

/**
 * The oldest minor version that gets configuration. Envoy ignores fields that it does not know, so an older one would
 * run guards without some of their settings: 1.39 passes a forged header to the backend. Before you raise it, consider
 * that the Envoys of the previous release then get no changes until an upgrade has replaced them.
 */
const oldest = { major: 1, minor: 40 };

export const oldestEnvoy = `${oldest.major}.${oldest.minor}`;

/** Whether a version such as `1.39.3` or `1.41.0-dev` is older than we support. */
export function isEnvoyTooOld(version: string): boolean {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  return major < oldest.major || (major === oldest.major && minor < oldest.minor);
}

/** The end of a sentence about an Envoy that is too old. */
export const tooOldMessage = (version: string): string =>
  `has version ${version}, but Gatewright needs Envoy ${oldestEnvoy} or newer`;

/** The words that follow the name of an Envoy whose `node.cluster` has the suffix of another generation. */
export const otherGenerationMessage =
  "was started by a release with another generation of filter chains, and keeps its last configuration until its pod is replaced";
