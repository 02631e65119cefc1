// Reads and validates a MeshConfig's `hostOwners`, which says which namespaces may route a hostname. An owner may use
// the whole host, and a guest only some path prefixes: docs/reference/host-owners.md
import { type HostOwner, type MeshConfig, MeshConfigReasonInvalid } from "@gatewright/crd-types/config/v1";
import { coversHost } from "../core/ir/index.ts";
import { deepEqual } from "../core/lib/index.ts";
import type { Problem } from "./problem.ts";

/** What the entries of a list say about one hostname. */
export type HostOwnership = {
  /** Undefined if the hostname only has guests. */
  readonly owners?: readonly string[];
  readonly guests: readonly { readonly namespaces: readonly string[]; readonly prefixes: readonly string[] }[];
  readonly isContradictory?: true;
};

export const includesNamespace = (namespaces: readonly string[], namespace: string) =>
  namespaces.includes(namespace) || namespaces.includes("*");

type OwnerEntry = HostOwner & { readonly index: number };

const byHostname = (list: readonly HostOwner[]) =>
  Map.groupBy(
    list.map((entry, index): OwnerEntry => ({ ...entry, index })),
    ({ hostname }) => hostname,
  );

/** The entries of a list by hostname. No namespace may use a hostname whose entries contradict each other. */
export const parseHostOwners = (list: readonly HostOwner[]): ReadonlyMap<string, HostOwnership> =>
  new Map([...byHostname(list)].map(([hostname, entries]) => [hostname, ownershipOfEntries(entries)]));

function ownershipOfEntries(entries: readonly OwnerEntry[]): HostOwnership {
  if (contradictionsIn(entries).length > 0) return { owners: [], guests: [], isContradictory: true };
  const owners = entries.find(({ pathPrefixes }) => !pathPrefixes)?.namespaces.toSorted();
  const guests = entries.flatMap(({ namespaces, pathPrefixes }) =>
    pathPrefixes ? { namespaces, prefixes: pathPrefixes.map((prefix) => prefix.replace(/\/$/, "")) } : [],
  );
  return { ...(owners && { owners }), guests };
}

function contradictionsIn(entries: readonly OwnerEntry[]): readonly Problem[] {
  const wholeHostEntry = entries.find(({ pathPrefixes }) => !pathPrefixes);
  if (wholeHostEntry === undefined || entries.length === 1) return [];
  const other = `spec.hostOwners[${wholeHostEntry.index}]`;
  return entries.flatMap(({ index, hostname, namespaces, pathPrefixes }) => {
    const problem = (message: string) => ({
      reason: MeshConfigReasonInvalid,
      field: `spec.hostOwners[${index}]`,
      message,
    });
    if (pathPrefixes === undefined)
      return deepEqual(namespaces.toSorted(), wholeHostEntry.namespaces.toSorted())
        ? []
        : problem(`gives ${hostname} to other namespaces than ${other} does; name all its owners in one entry`);
    const owner = namespaces.find((namespace) => includesNamespace(wholeHostEntry.namespaces, namespace));
    return owner === undefined
      ? []
      : problem(`limits namespace ${owner} to some paths of ${hostname}, but ${other} gives it the whole host`);
  });
}

export const hostOwnerProblems = ({ spec }: MeshConfig): readonly Problem[] =>
  [...byHostname(spec?.hostOwners ?? []).values()].flatMap(contradictionsIn);

/** Warns of guests whose hosts have no owner: every namespace may use all paths of such a host. */
export function ownerlessGuestWarnings({ spec }: MeshConfig): readonly Problem[] {
  const list = spec?.hostOwners ?? [];
  const owned = list.flatMap(({ hostname, pathPrefixes }) => (pathPrefixes ? [] : hostname));
  return list.flatMap(({ hostname, pathPrefixes }, index) =>
    !pathPrefixes || owned.some((each) => coversHost(each, hostname) || coversHost(hostname, each))
      ? []
      : {
          reason: "no-effect",
          field: `spec.hostOwners[${index}].pathPrefixes`,
          message: `has no effect: ${hostname} has no owner, so every namespace may use all its paths`,
        },
  );
}

/** Replaces a contradictory list by that of the `last` settings, if they have a good one. */
export function withLastValidOwners(config: MeshConfig, last: () => MeshConfig | undefined): MeshConfig {
  const previousConfig = hostOwnerProblems(config).length === 0 ? undefined : last();
  const hostOwners = previousConfig?.spec?.hostOwners;
  return previousConfig && hostOwners?.length && hostOwnerProblems(previousConfig).length === 0
    ? { ...config, spec: { ...config.spec, hostOwners } }
    : config;
}
