// Derives the deprecated boolean flags of earlier releases from a filter's traits: what it provides and needs.
import {
  countsByIdentity,
  decidesByClaims,
  hasOrderNeed,
  reroutesByRequestData,
  type FilterTraits,
} from "../filters/index.ts";

function flagsOf(traits: FilterTraits, name: string) {
  const { provides, limit, isCors, reselectsRoute, replacesResponses, changesAnyHeader, changesMessages } = traits;
  return {
    vouches: provides === "country",
    verifiesClaims: provides === "claims",
    verifiesClient: provides === "client",
    needsClaims: decidesByClaims(traits),
    isLimit: limit === "local",
    isSharedLimit: limit === "global",
    needsBackend: limit === "global",
    needsIdentity: countsByIdentity(traits),
    countsByClaims: limit !== undefined && hasOrderNeed(traits, "claims"),
    countsByClient: hasOrderNeed(traits, "client"),
    choosesRouteAnew: reroutesByRequestData(traits),
    isBridge: reselectsRoute === true && !reroutesByRequestData(traits),
    hasOwnEntry: isCors,
    variesByOrigin: isCors,
    runsLast: hasOrderNeed(traits, "finalRequest"),
    waitsFirst: hasOrderNeed(traits, "wholeBody"),
    isRepeatable:
      limit === "global" ||
      (replacesResponses ?? (changesAnyHeader && changesMessages) ?? name.endsWith(".compressor")),
  };
}

export type ReleasedTraits = FilterTraits & {
  readonly [Flag in keyof ReturnType<typeof flagsOf> | "isRefilledByEdits"]?: true;
};

export const releasedTraits = (traits: FilterTraits, name: string, isRefilledByEdits = false): ReleasedTraits => ({
  ...traits,
  ...Object.fromEntries(Object.entries({ ...flagsOf(traits, name), isRefilledByEdits }).filter(([, isSet]) => isSet)),
});
