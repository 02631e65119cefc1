// Reads manifests for `diff` and `exposure`, with the same samples for the placeholders of all sides.
import { chooseSamples, type Input } from "../check/index.ts";
import { mapPair, type Pair } from "../request-classes/index.ts";
import { inputObjects } from "./unseen/entry.ts";
import { type ReviewOptions, type ReviewSource, sourceFromInputs } from "./versions.ts";

/** Returns a function that reads one of these sides. */
function createSourceReader(
  sides: readonly (readonly Input[])[],
  options: ReviewOptions,
): (inputs: readonly Input[]) => ReviewSource {
  const { values = {} } = options;
  const faultless = options.earlierWork?.faultless;
  const sourcesWithoutSamples = new Map(
    options.samples ? [] : sides.map((inputs) => [inputs, sourceFromInputs(inputs, { values, faultless })]),
  );
  const samples = options.samples ?? chooseSamples([...sourcesWithoutSamples.values()].map(inputObjects), options);
  return (inputs) =>
    (Object.keys(samples).length === 0 && sourcesWithoutSamples.get(inputs)) || {
      ...sourceFromInputs(inputs, { values, samples, faultless }),
      samples,
    };
}

export const readSource = (inputs: readonly Input[], options: ReviewOptions): ReviewSource =>
  createSourceReader([inputs], options)(inputs);

export const readSourcePair = (sides: Pair<readonly Input[]>, options: ReviewOptions): Pair<ReviewSource> =>
  mapPair(sides, createSourceReader(sides, options));
