import type { Duration } from "cdk8s";

const unitsMs = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };

/** The milliseconds of a Duration, without floating-point error: cdk8s converts 2.01 s to 2009.9999999999998 ms. */
export const millisecondsOf = (value: Duration): number =>
  Number(value.toMilliseconds({ integral: false }).toPrecision(15));

/** Converts a cdk8s Duration to the text that duration fields take: `duration(Duration.seconds(90))` is `1m30s`. */
export function duration(value: Duration): string {
  let restMs = millisecondsOf(value);
  if (!Number.isInteger(restMs)) throw new RangeError(`duration: ${restMs} ms is not a whole number of milliseconds`);
  let text = "";
  for (const [unit, ms] of Object.entries(unitsMs)) {
    if (restMs >= ms) text += `${Math.floor(restMs / ms)}${unit}`;
    restMs %= ms;
  }
  return text || "0s";
}
