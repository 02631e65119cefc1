import { latestDefaults } from "@gatewright/crd-types/internal";
import { assumedDefaults, lacksClass } from "../../inspect/overview/index.ts";
import type { ReviewOptions, ReviewVersion } from "../../inspect/review/index.ts";

/**
 * Runs a review. If the review had to assume the class's defaults, and the latest defaults give a different result,
 * adds a note that says so.
 */
export function notingDefaults<
  Versions extends readonly ReviewVersion[],
  Result extends { readonly notes: readonly string[] },
>(
  options: ReviewOptions,
  translate: (options: ReviewOptions) => Versions,
  review: (versions: Versions) => Result,
): Result {
  const versions = translate(options);
  const result = review(versions);
  const assumes = (version: ReviewVersion) => lacksClass(version.changes, options.controllerName) && mayDiffer(version);
  if (options.defaults !== undefined || !versions.some(assumes)) return result;
  const latest = review(translate({ ...options, defaults: latestDefaults }));
  return JSON.stringify(latest) === JSON.stringify(result)
    ? result
    : { ...result, notes: [...result.notes, assumedDefaults] };
}

/**
 * Whether the latest defaults could change the result. Under older defaults, anything that the latest would reorder or
 * reject gets a warning; only a default Gateway does not.
 */
const mayDiffer = ({ changes, configuration: { statuses } }: ReviewVersion): boolean =>
  changes.some(({ object }) => object?.kind === "Gateway" && object.spec.defaultScope === "All") ||
  [...statuses.keys()].some((key) => statuses.get(key)?.problems?.some(({ isWarning }) => isWarning));
