// Reports in `diff` when `hostOwners`, which reserves hostnames for namespaces, becomes weaker. That changes no request
// until another team uses it. A share is the part of a host that a namespace may use: all, or path prefixes.
import { deepEqual } from "../../core/lib/index.ts";
import { type HostShare, includesPath, isEmptyShare } from "../../gatewayapi/index.ts";
import { findReferences, type ObjectFieldRef } from "../overview/index.ts";
import { mapPair, type Pair } from "../request-classes/index.ts";
import { kindAndKey } from "./assumptions.ts";
import type { DiffChange } from "./results.ts";
import { distinct, formatFirstFew, locateObject } from "./reported-outcome.ts";
import type { ReviewVersion } from "./versions.ts";

/** Stands for the namespaces that no entry names. */
const anyOtherNamespace = "*";

/** What the later share adds to the earlier one. */
function addedShare([before, after]: Pair<HostShare>): HostShare {
  if (before === "all") return [];
  return after === "all" ? after : after.filter((prefix) => !includesPath(before, prefix));
}

/** Says which namespaces may now use more of a host. A host that no team could use is not lost to its first owner. */
function describeWidenedAccess(versions: Pair<ReviewVersion>, gateways: Pair<string>, host: string): readonly string[] {
  const sides = mapPair([0, 1] as const, (at) => ({
    gateway: gateways[at],
    shares: versions[at].configuration.hostShares,
  }));
  const named = sides.flatMap(({ gateway, shares }) => shares.namespacesAt(gateway, host));
  const all = distinct([anyOtherNamespace, ...named]).map((namespace) => ({
    namespace,
    pair: mapPair(sides, ({ gateway, shares }) => shares.shareOf(gateway, namespace, host)),
  }));
  const gains = all.map(({ namespace, pair }) => ({ namespace, gain: addedShare(pair) }));
  const hadOwner = all.some(({ pair: [before] }) => before === "all");
  const gainOfAny = gains[0]?.gain ?? [];
  return gains
    .filter(
      ({ namespace, gain }) =>
        !isEmptyShare(gain) && (namespace === anyOtherNamespace || (hadOwner && !deepEqual(gain, gainOfAny))),
    )
    .map(({ namespace, gain }) => {
      const who = namespace === anyOtherNamespace ? "every namespace" : `namespace ${namespace}`;
      return `hostOwners now lets ${who} use ${gain === "all" ? "the host" : `${formatFirstFew(gain)} of the host`}`;
    });
}

/** The changed objects among the MeshConfigs of a Gateway and its class, and those that refer to them. */
function findOwnerChangeCauses(
  { objects }: ReviewVersion,
  gateway: string,
  changed: readonly ObjectFieldRef[],
): readonly ObjectFieldRef[] {
  const withReferences = (ref: ObjectFieldRef) => [
    ref,
    ...findReferences(ref, objects.get(kindAndKey(ref))?.object).map(({ to }) => to),
  ];
  const names = new Set(withReferences({ kind: "Gateway", key: gateway }).flatMap(withReferences).map(kindAndKey));
  const changedRelated = changed.filter((ref) => names.has(kindAndKey(ref)));
  const settings = changedRelated.filter(({ kind }) => kind === "MeshConfig");
  return settings.length > 0 ? settings : changedRelated.filter(({ kind }) => kind.startsWith("Gateway"));
}

/** One change for each hostname of which some namespace may now use more. `renamed` is as for `pairListeners`. */
export function weakenedHostOwnerChanges(
  versions: Pair<ReviewVersion>,
  changed: readonly ObjectFieldRef[],
  renamed: ReadonlyMap<string, string>,
): readonly DiffChange[] {
  const [{ configuration: before }, after] = versions;
  return [...before.gateways.keys()].toSorted().flatMap((earlier) => {
    const gateway = renamed.get(earlier) ?? earlier;
    if (!before.hostShares.hasOwners(earlier) || !after.configuration.gateways.get(gateway)?.served) return [];
    const listed = [
      ...before.hostShares.listedWithin(earlier, "*"),
      ...after.configuration.hostShares.listedWithin(gateway, "*"),
    ];
    const causes = findOwnerChangeCauses(after, gateway, changed).map((ref) => locateObject(after, ref));
    return distinct(["*", ...listed]).flatMap((url): DiffChange | [] => {
      const remarks = describeWidenedAccess(versions, [earlier, gateway], url);
      const requests = { url, when: ["all ports"], except: [], gateway };
      return remarks.length === 0 ? [] : { ...requests, kinds: ["lost-guard"], differences: [], remarks, causes };
    });
  });
}
