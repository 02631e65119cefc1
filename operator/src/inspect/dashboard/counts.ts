// Adds up request counts and estimates latency quantiles. It also runs in the browser, so it imports only types.
import type { RequestCounts } from "./items.ts";

export const noCounts: RequestCounts = { requests: 0, clientErrors: 0, serverErrors: 0, durations: [] };

/** Adds two sets of counts, or subtracts the second if `sign` is -1. */
export function addCounts(left: RequestCounts, right: RequestCounts, sign: 1 | -1 = 1): RequestCounts {
  const [leftBuckets = [], rightBuckets = []] = [left.durations, right.durations];
  return {
    requests: left.requests + sign * right.requests,
    clientErrors: left.clientErrors + sign * right.clientErrors,
    serverErrors: left.serverErrors + sign * right.serverErrors,
    durations: (leftBuckets.length > rightBuckets.length ? leftBuckets : rightBuckets).map(
      (_, at) => (leftBuckets[at] ?? 0) + sign * (rightBuckets[at] ?? 0),
    ),
  };
}

/** The upper bounds of the buckets of Envoy's histograms, up to a minute. One more bucket has the rest. */
export const bucketBoundsMs = [
  0.5, 1, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 30_000, 60_000,
] as const;

/** Estimates the duration that a share of the requests stay below, as Prometheus does. Undefined without requests. */
export function quantileMs(buckets: readonly number[], share: number): number | undefined {
  let left = share * buckets.reduce((sum, each) => sum + each, 0);
  for (const [index, requests] of buckets.entries()) {
    const fromMs = bucketBoundsMs[index - 1] ?? 0;
    if (requests > 0 && left <= requests)
      return fromMs + (((bucketBoundsMs[index] ?? fromMs) - fromMs) * left) / requests;
    left -= requests;
  }
  return undefined;
}
