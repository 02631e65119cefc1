/**
 * A binary search for the first of the suspects (Kubernetes objects) that makes Envoy NACK a resource. Each attempt has
 * the first few suspects and lacks the others, so n suspects take about log₂(n) attempts. If two objects fail only
 * together, the later one is found.
 */
export type CulpritSearch = {
  readonly suspects: readonly string[];
  /** Envoy accepts the resource with this many suspects. It is -1 until an attempt has passed. */
  readonly passing: number;
  /** Envoy rejects the resource with this many suspects, with `error`. */
  readonly failing: number;
  readonly error: string;
};

export type SearchStep =
  | { readonly kind: "attempt"; readonly kept: readonly string[]; readonly leftOut: readonly string[] }
  | { readonly kind: "found"; readonly culprit: string; readonly error: string }
  /** Envoy rejects the resource even without any suspect. */
  | { readonly kind: "none"; readonly error: string };

export const createCulpritSearch = (suspects: readonly string[], error: string): CulpritSearch => ({
  suspects,
  passing: -1,
  failing: suspects.length,
  error,
});

const middleOf = ({ passing: passingCount, failing: failingCount }: CulpritSearch): number =>
  Math.floor((passingCount + failingCount) / 2);

export function nextCulpritSearchStep(search: CulpritSearch): SearchStep {
  const { suspects, passing: passingCount, failing: failingCount, error } = search;
  const middle = middleOf(search);
  if (middle > passingCount)
    return { kind: "attempt", kept: suspects.slice(0, middle), leftOut: suspects.slice(middle) };
  const culprit = suspects[failingCount - 1];
  return culprit === undefined ? { kind: "none", error } : { kind: "found", culprit, error };
}

/** The search after the attempt of `nextCulpritSearchStep`. `error` is undefined if the attempt has passed. */
export const recordSearchAttempt = (search: CulpritSearch, error: string | undefined): CulpritSearch =>
  error === undefined ? { ...search, passing: middleOf(search) } : { ...search, failing: middleOf(search), error };
