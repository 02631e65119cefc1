// A weaker list of `hostOwners` changes no request until another team uses it, so no class of requests shows the loss.
import { deepEqual } from "../../core/lib/index.ts";
import { type HostShare, includesPath, isNothing } from "../../gatewayapi/index.ts";
import { type Ref, referencesOf } from "../overview/index.ts";
import { mapPair, type Pair } from "../request-classes/index.ts";
import { nameOf } from "./assumptions.ts";
import type { Change } from "./results.ts";
import { distinct, listSome, placeOf } from "./treatment.ts";
import type { Version } from "./versions.ts";

/** Stands for the namespaces that no entry names. */
const anyOther = "*";

/** What the later share adds to the earlier one. */
function gainOf([before, after]: Pair<HostShare>): HostShare {
  if (before === "all") return [];
  return after === "all" ? after : after.filter((prefix) => !includesPath(before, prefix));
}

/** Says which namespaces may now use more of a host. A host that no team could use is not lost to its first owner. */
function lossesAt(versions: Pair<Version>, gateways: Pair<string>, host: string): readonly string[] {
  const sides = mapPair([0, 1] as const, (at) => ({
    gateway: gateways[at],
    shares: versions[at].configuration.hostShares,
  }));
  const named = sides.flatMap(({ gateway, shares }) => shares?.namespacesAt(gateway, host) ?? []);
  const all = distinct([anyOther, ...named]).map((namespace) => ({
    namespace,
    pair: mapPair(sides, ({ gateway, shares }) => shares?.shareOf(gateway, namespace, host) ?? "all"),
  }));
  const gains = all.map(({ namespace, pair }) => ({ namespace, gain: gainOf(pair) }));
  const hadOwner = all.some(({ pair: [before] }) => before === "all");
  const ofAll = gains[0]?.gain ?? [];
  return gains
    .filter(
      ({ namespace, gain }) => !isNothing(gain) && (namespace === anyOther || (hadOwner && !deepEqual(gain, ofAll))),
    )
    .map(({ namespace, gain }) => {
      const who = namespace === anyOther ? "every namespace" : `namespace ${namespace}`;
      return `hostOwners now lets ${who} use ${gain === "all" ? "the host" : `${listSome(gain)} of the host`}`;
    });
}

/** The changed objects among the MeshConfigs of a Gateway and its class, and those that refer to them. */
function causesAt({ objects }: Version, gateway: string, changed: readonly Ref[]): readonly Ref[] {
  const next = (ref: Ref) => [ref, ...referencesOf(ref, objects.get(nameOf(ref))?.object).map(({ to }) => to)];
  const names = new Set(next({ kind: "Gateway", key: gateway }).flatMap(next).map(nameOf));
  const own = changed.filter((ref) => names.has(nameOf(ref)));
  const settings = own.filter(({ kind }) => kind === "MeshConfig");
  return settings.length > 0 ? settings : own.filter(({ kind }) => kind.startsWith("Gateway"));
}

/** A lost guard for each hostname of which some namespace may now use more. `renamed` is as for `portsOf`. */
export function weakerOwners(
  versions: Pair<Version>,
  changed: readonly Ref[],
  renamed: ReadonlyMap<string, string>,
): readonly Change[] {
  const [{ configuration: before }, after] = versions;
  return [...before.gateways.keys()].toSorted().flatMap((earlier) => {
    const gateway = renamed.get(earlier) ?? earlier;
    if (!before.hostShares?.hasOwners(earlier) || !after.configuration.gateways.get(gateway)?.served) return [];
    const listed = [
      ...before.hostShares.listedWithin(earlier, "*"),
      ...(after.configuration.hostShares?.listedWithin(gateway, "*") ?? []),
    ];
    const causes = causesAt(after, gateway, changed).map((ref) => placeOf(after, ref));
    return distinct(["*", ...listed]).flatMap((url): Change | [] => {
      const remarks = lossesAt(versions, [earlier, gateway], url);
      const requests = { url, when: ["all ports"], except: [], gateway };
      return remarks.length === 0 ? [] : { ...requests, kinds: ["lost-guard"], differences: [], remarks, causes };
    });
  });
}
