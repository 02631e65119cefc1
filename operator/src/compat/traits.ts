// Derives the deprecated boolean flags of earlier releases from a filter's traits: what it provides and needs.
import { countsByIdentity, decidesByClaims, needs, needsOwnRoute, type FilterTraits } from "../filters/index.ts";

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
    countsByClaims: limit !== undefined && needs(traits, "claims"),
    countsByClient: needs(traits, "client"),
    choosesRouteAnew: needsOwnRoute(traits),
    isBridge: reselectsRoute === true && !needsOwnRoute(traits),
    hasOwnEntry: isCors,
    variesByOrigin: isCors,
    runsLast: needs(traits, "finalRequest"),
    waitsFirst: needs(traits, "wholeBody"),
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
