// Warns if a Gateway or route is protected from pruning by Argo CD, Flux or Helm, but its guard is not. A sync could
// then delete only the guard: docs/guides/gitops.md
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import { argoSyncOptions, fluxPrune } from "@gatewright/crd-types/internal";
import type { ObjectMeta } from "@gatewright/crd-types/meta/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import { isStoredKind, objectKey, type Store, type StoredKind } from "../../core/store/index.ts";
import { hasGuardPhase } from "../extensions/index.ts";
import { isMeantToRefuseClients, selectsLabels } from "../filters/index.ts";
import { type Problem, warningOf } from "../problem.ts";

type PruningMetadata = Pick<ObjectMeta, "name" | "namespace" | "labels" | "annotations">;
type GuardObject = HTTPFilter | TrafficExtension;

function argoNoPruneMarker(option: string) {
  const pattern = new RegExp(`\\b${option}=(false|confirm)`);
  const keeps = ({ annotations }: PruningMetadata) => pattern.test(annotations?.[argoSyncOptions] ?? "");
  return { name: argoSyncOptions, value: `${option}=false`, keeps };
}

/** The markers that protect an object from pruning. Each applies in a different situation. */
const noPruneMarkers = [
  argoNoPruneMarker("Prune"),
  argoNoPruneMarker("Delete"),
  {
    name: fluxPrune,
    value: "disabled",
    keeps: ({ annotations, labels }: PruningMetadata) =>
      [annotations, labels].some((each) => /^disabled$/i.test(each?.[fluxPrune] ?? "")),
  },
  {
    name: "helm.sh/resource-policy",
    value: "keep",
    keeps: ({ annotations }: PruningMetadata) => annotations?.["helm.sh/resource-policy"] === "keep",
  },
];

/** A selector has no `name`. */
type GuardTarget = {
  readonly kind: string;
  readonly name?: string;
  readonly fits: (metadata: PruningMetadata) => boolean;
};

/** The objects that a guard targets. A rule that refers to a missing filter fails closed, and so needs no warning. */
export function guardedTargetsOf(guard: GuardObject): readonly GuardTarget[] {
  const isInNamespace = ({ namespace }: PruningMetadata) =>
    namespace === undefined || namespace === guard.metadata.namespace;
  const named = (guard.spec.targetRefs ?? []).map(({ kind = "Service", name }) => ({
    kind,
    name,
    fits: (each: PruningMetadata) => isInNamespace(each) && each.name === name,
  }));
  if (guard.kind === "TrafficExtension") {
    const isOfAllGateways = named.length === 0 && guard.spec.selector === undefined;
    return hasGuardPhase(guard.spec)
      ? [...named, ...(isOfAllGateways ? [{ kind: "Gateway", fits: isInNamespace }] : [])]
      : [];
  }
  const selected = (guard.spec.targetSelectors ?? []).map((selector) => ({
    kind: selector.kind,
    fits: (each: PruningMetadata) => isInNamespace(each) && selectsLabels(selector, each.labels),
  }));
  return isMeantToRefuseClients(guard.spec) ? [...named, ...selected] : [];
}

/**
 * Warns if a guard lacks a marker that protects one of its targets. `protectedObjects` has the objects for which
 * `isProtectedFromPruning` holds.
 */
export function prunedGuardWarning(
  guard: GuardObject,
  protectedObjects: readonly { readonly kind: string; readonly metadata: PruningMetadata }[],
): { readonly message: string; readonly remedy: string } | undefined {
  const targets = protectedObjects.length > 0 ? guardedTargetsOf(guard) : [];
  for (const { kind, metadata } of protectedObjects) {
    if (!targets.some((target) => target.kind === kind && target.fits(metadata))) continue;
    const targetMarkers = noPruneMarkers.filter(({ keeps }) => keeps(metadata));
    if (targetMarkers.every(({ keeps }) => keeps(guard.metadata))) continue;
    const annotations = [...Map.groupBy(targetMarkers, ({ name }) => name)].map(
      ([name, same]) => `${name}: ${same.map(({ value }) => value).join(",")}`,
    );
    const target = `${kind} ${[metadata.namespace, metadata.name].filter(Boolean).join("/")}`;
    return {
      message: `${target} is protected from pruning but this guard is not, so a faulty sync can delete the guard and keep its target`,
      remedy: `give the guard and its Secrets the same annotations (${annotations.join("; ")})`,
    };
  }
  return undefined;
}

export const isProtectedFromPruning = (metadata: PruningMetadata): boolean =>
  noPruneMarkers.some(({ keeps }) => keeps(metadata));

const selectableKinds = [
  "Gateway",
  "ListenerSet",
  "HTTPRoute",
  "GRPCRoute",
  "TCPRoute",
  "TLSRoute",
  "UDPRoute",
  "Service",
] as const;

/** Returns the warnings of a guard. A guard that names its targets reads no other object. */
export function createPruningWarnings(graph: Graph, { objects }: Store) {
  const tableOf = (kind: StoredKind): Table<{ readonly metadata: PruningMetadata }> => objects[kind];
  const protectedByKind = new Map<string, Table<ReadonlySet<string>>>(
    selectableKinds.map((kind) => [
      kind,
      graph.index(`${kind} kept from pruning`, tableOf(kind), ({ metadata }) =>
        (metadata.annotations ?? metadata.labels) && isProtectedFromPruning(metadata) ? [metadata.namespace ?? ""] : [],
      ),
    ]),
  );
  return (guard: GuardObject): readonly Problem[] => {
    // A guard with all markers is safe, whatever its targets have.
    if (noPruneMarkers.every(({ keeps }) => keeps(guard.metadata))) return [];
    const { namespace = "" } = guard.metadata;
    const protectedObjects = guardedTargetsOf(guard).flatMap(({ kind, name }) => {
      if (!isStoredKind(kind)) return [];
      const keys =
        name === undefined
          ? [...(protectedByKind.get(kind)?.get(namespace) ?? [])].toSorted()
          : [kind === "GatewayClass" ? name : objectKey(namespace, name)];
      return keys.flatMap((key) => {
        const metadata = tableOf(kind).get(key)?.metadata;
        return metadata && isProtectedFromPruning(metadata) ? { kind, metadata } : [];
      });
    });
    const found = prunedGuardWarning(guard, protectedObjects);
    return found ? [{ ...warningOf("pruned-guard", found.message, "metadata"), hint: found.remedy }] : [];
  };
}
