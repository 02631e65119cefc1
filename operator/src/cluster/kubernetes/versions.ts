/**
 * Whether a resourceVersion is older than another. Versions are revisions of etcd, and may be compared within a kind:
 * https://kubernetes.io/docs/reference/using-api/api-concepts/#resource-versions. Undefined if one is no number.
 */
export function isOlder(version: string | undefined, other: string | undefined): boolean | undefined {
  if (!isRevision(version) || !isRevision(other)) return undefined;
  return version.length === other.length ? version < other : version.length < other.length;
}

const isRevision = (version: string | undefined): version is string =>
  version !== undefined && /^[1-9]\d*$/.test(version);
