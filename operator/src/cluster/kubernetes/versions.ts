/**
 * Whether a resourceVersion is older than another. Versions are revisions of etcd, and may be compared within a kind:
 * https://kubernetes.io/docs/reference/using-api/api-concepts/#resource-versions. Undefined if either is not a number.
 */
export function isOlderVersion(version: string | undefined, other: string | undefined): boolean | undefined {
  if (!isRevision(version) || !isRevision(other)) return undefined;
  return version.length === other.length ? version < other : version.length < other.length;
}

const isRevision = (version: string | undefined): version is string =>
  version !== undefined && /^[1-9]\d*$/.test(version);

/** The newest of the versions that are known. */
export const newestVersionOf = (versions: readonly (string | undefined)[]): string | undefined =>
  versions.reduce((newest, each) => (newest === undefined || isOlderVersion(newest, each) ? each : newest), undefined);

/**
 * The delays after which a list is repeated if it is older than what we have seen, about 5 s in all. Several API
 * servers on one SQL database can lag by a second. If a list is still too old after these, etcd has been restored.
 */
export const staleListDelaysMs: readonly number[] = [50, 150, 300, 500, 500, 1_000, 1_000, 1_500];
