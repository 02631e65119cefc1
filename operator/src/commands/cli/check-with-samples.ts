// Lets `check` treat a placeholder without a value as `exposure` does, if it is invalid as it is written.
import { type CheckOptions, type CheckResult, type Input, unfilledErrorsIn } from "../../inspect/check/index.ts";

type Check = (options: CheckOptions) => Promise<CheckResult | undefined> | CheckResult;

export async function checkWithSamples(inputs: readonly Input[], options: CheckOptions, check: Check) {
  const asWritten = await check(options);
  const unfilled = asWritten === undefined ? [] : unfilledErrorsIn(asWritten);
  if (unfilled.length === 0) return asWritten;
  const { chooseSamples, reportSamples } = await import("../../inspect/review/index.ts");
  const placeholders = chooseSamples(inputs, options);
  const result = await check({ ...options, ...placeholders });
  return result && reportSamples(result, placeholders.samples, unfilled);
}
