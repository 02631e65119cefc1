// A backstop is a second counter for a local rate limit, which keeps its count when a route edit resets the limit's
// own. These are its fixed token buckets: docs/adr/0019-limits-stand-in-the-route-table.md
import { durationMs } from "@bufbuild/protobuf/wkt";
import type { LocalRateLimit } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/local_ratelimit/v3/local_rate_limit_pb";
import type { LocalLimitParameters } from "./counting.ts";
import { unlimitedTokenBucket } from "./form.ts";

export const backstopBuckets = {
  /**
   * The fill times, in seconds, that the buckets can have. All buckets have the same size, so a request's cost is
   * scaled: with a limit whose burst is 10, it costs about a tenth of the bucket.
   */
  fillTimes: [0.1, 1, 2, 5, 10, 30, 60, 120, 300, 600, 900, 1800, 3600, 21_600, 86_400, 604_800],
  /** The tokens in a bucket. Envoy accepts no cost above this. */
  capacity: 1_000_000_000,
  /** The buckets for each fill time and kind of key. Beyond that, Envoy evicts the least recently used. */
  perPool: 100_000,
  /**
   * The buckets that a limit keeps itself, if its backstop counts exactly. They hold its latest clients, whatever other
   * limits do to the pool.
   */
  smallTable: 100,
};

/** The seconds in which a limit's own bucket fills. */
export const fillTimeOf = ({ burst, perSecond }: LocalLimitParameters): number =>
  Number((burst / perSecond).toPrecision(12));

/** The fill times of the buckets in which a backstop counts a limit: its own, or else the two next to it. */
export function nearestBackstopFillTimes(limitParameters: LocalLimitParameters): readonly number[] {
  const [{ fillTimes }, limitFillTime] = [backstopBuckets, fillTimeOf(limitParameters)];
  const near = [fillTimes.findLast((time) => time <= limitFillTime), fillTimes.find((time) => time >= limitFillTime)];
  return [...new Set(near)].filter((time) => time !== undefined);
}

/** A cost is a whole number. Up to this burst, rounding it changes a limit by at most 0.01 %. */
const maxRoundedBurst = 100_000;

/** What a backstop cannot reproduce of a limit, as a clause. Undefined if it can take the limit's place. */
export function backstopMismatchReason(limitParameters: LocalLimitParameters | undefined): string | undefined {
  if (limitParameters === undefined || usesAdvancedFeatures(limitParameters.config))
    return "it is not a plain localRateLimit";
  const { fillTimes, capacity } = backstopBuckets;
  if (!fillTimes.includes(fillTimeOf(limitParameters)))
    return "its fill time, burst ÷ requests × per, is not a common one such as 1s, 1m or 1h";
  return limitParameters.burst > maxRoundedBurst && capacity % limitParameters.burst !== 0
    ? `its burst is over ${maxRoundedBurst} and does not divide ${capacity}`
    : undefined;
}

/**
 * Whether an opaque limit reports its tokens in headers, or counts in more than the bucket of `LocalLimitParameters`.
 */
function usesAdvancedFeatures({
  enableXRatelimitHeaders,
  rateLimits,
  descriptors,
  tokenBucket,
}: LocalRateLimit): boolean {
  const isEndless =
    tokenBucket?.fillInterval !== undefined &&
    durationMs(tokenBucket.fillInterval) <= 1000 &&
    tokenBucket.maxTokens === unlimitedTokenBucket.maxTokens &&
    tokenBucket.tokensPerFill === unlimitedTokenBucket.tokensPerFill;
  return (
    Boolean(enableXRatelimitHeaders) ||
    rateLimits.some(({ xRatelimitOption, limit }) => Boolean(xRatelimitOption) || limit !== undefined) ||
    (descriptors.length > 0 && !isEndless)
  );
}
