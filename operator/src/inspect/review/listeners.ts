// Says in `diff` what a listener's edit means for routes that the input lacks, such as those of charts.
import { deepEqual, fieldOf, fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import type { ObjectFieldRef } from "../overview/index.ts";
import { mapPair, type Pair, type RequestClass, shareAccess } from "../request-classes/index.ts";
import { kindAndKey } from "./assumptions.ts";
import type { ChangeVerdict } from "./classify.ts";
import { distinct } from "./reported-outcome.ts";
import { generatorsIn } from "./unseen/index.ts";
import type { ReviewVersion } from "./versions.ts";

/**
 * Returns a function that adds `lost-guard` to a verdict if a listener loses its authentication and may have such
 * routes: a generator is not rendered (even an accepted one), or the Gateway has no route at all.
 */
export function createListenerClassifier(
  versions: Pair<ReviewVersion>,
): (verdict: ChangeVerdict, requestClass: RequestClass) => ChangeVerdict {
  const [, after] = versions;
  const hasRoutes = (gateway: string | undefined) =>
    versions.some(({ configuration: { attachments } }) =>
      [...attachments.keys()].some((key) => attachments.get(key)?.parents.some((each) => each.gateway === gateway)),
    );
  return (verdict, { outcomes, selected, isUnusual, listenerHost }) => {
    if (isUnusual || outcomes.some(({ rule }) => rule) || selected[1].chain?.http === undefined) return verdict;
    const [wasGuarded, isGuarded] = mapPair(outcomes, ({ shares }) =>
      shares.some((share) => share.refusedBy ?? shareAccess(share) === "guarded"),
    );
    if (!wasGuarded || isGuarded) return verdict;
    if (generatorsIn(after).unrendered.length === 0 && (after.isComplete || hasRoutes(listenerHost.gateway)))
      return verdict;
    return {
      ...verdict,
      kinds: distinct(["lost-guard", ...verdict.kinds]),
      remarks: [...verdict.remarks, "routes that are not in the input lose this guard"],
    };
  };
}

/** Names the listeners that admit other routes than before. */
export const allowedRoutesChangeNotes = (
  versions: Pair<ReviewVersion>,
  changed: readonly ObjectFieldRef[],
): readonly string[] =>
  (versions[1].isComplete ? [] : changed).flatMap((ref) => {
    const [before, after] = mapPair(versions, ({ objects }) => {
      const spec = fieldOf(objects.get(kindAndKey(ref))?.object, "spec");
      const ofListeners = listOf(fieldOf(spec, "listeners"))
        .map(fieldsOf)
        .map(({ name, allowedRoutes }) => [`allowedRoutes at listener ${textOf(name)}`, allowedRoutes] as const);
      return new Map<string, unknown>(
        spec ? [...ofListeners, ["allowedListeners", fieldOf(spec, "allowedListeners")]] : [],
      );
    });
    return [...after]
      .filter(([field, allowed]) => before.has(field) && !deepEqual(before.get(field), allowed))
      .map(
        ([field]) =>
          `${kindAndKey(ref)} has other ${field}, which may attach or detach routes that are not in the input.`,
      );
  });
