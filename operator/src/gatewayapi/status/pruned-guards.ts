// A GitOps tool that keeps a Gateway or a route, but deletes its guard, leaves it unprotected: docs/guides/gitops.md
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import { argoSyncOptions, fluxPrune } from "@gatewright/crd-types/internal";
import type { ObjectMeta } from "@gatewright/crd-types/meta/v1";
import { isGuard } from "../extensions/index.ts";
import { isMeantToKeepOut, selects } from "../filters/index.ts";

type Metadata = Pick<ObjectMeta, "name" | "namespace" | "labels" | "annotations">;
type Guard = HTTPFilter | TrafficExtension;

const argo = (option: string) => ({
  name: argoSyncOptions,
  value: `${option}=false`,
  keeps: ({ annotations }: Metadata) =>
    new RegExp(`\\b${option}=(false|confirm)`).test(annotations?.[argoSyncOptions] ?? ""),
});

/** The markers that protect an object from pruning. Each applies in a different situation. */
const marks = [
  argo("Prune"),
  argo("Delete"),
  {
    name: fluxPrune,
    value: "disabled",
    keeps: ({ annotations, labels }: Metadata) =>
      [annotations, labels].some((each) => /^disabled$/i.test(each?.[fluxPrune] ?? "")),
  },
  {
    name: "helm.sh/resource-policy",
    value: "keep",
    keeps: ({ annotations }: Metadata) => annotations?.["helm.sh/resource-policy"] === "keep",
  },
];

type Target = { readonly kind: string; readonly fits: (metadata: Metadata) => boolean };

/** The objects that a guard targets. A rule that refers to a missing filter fails closed, and so needs no warning. */
export function guardedTargetsOf(guard: Guard): readonly Target[] {
  const isThere = ({ namespace }: Metadata) => namespace === undefined || namespace === guard.metadata.namespace;
  const named = (guard.spec.targetRefs ?? []).map(({ kind = "Service", name }) => ({
    kind,
    fits: (each: Metadata) => isThere(each) && each.name === name,
  }));
  if (guard.kind === "TrafficExtension") {
    const isOfAllGateways = named.length === 0 && guard.spec.selector === undefined;
    return isGuard(guard.spec) ? [...named, ...(isOfAllGateways ? [{ kind: "Gateway", fits: isThere }] : [])] : [];
  }
  const selected = (guard.spec.targetSelectors ?? []).map((selector) => ({
    kind: selector.kind,
    fits: (each: Metadata) => isThere(each) && selects(selector, each.labels),
  }));
  return isMeantToKeepOut(guard.spec) ? [...named, ...selected] : [];
}

/**
 * Warns if a guard lacks a marker that protects one of its targets. `marked` has the objects for which `isKept` holds.
 */
export function prunedGuardWarning(
  guard: Guard,
  marked: readonly { readonly kind: string; readonly metadata: Metadata }[],
): { readonly message: string; readonly remedy: string } | undefined {
  const targets = marked.length > 0 ? guardedTargetsOf(guard) : [];
  for (const { kind, metadata } of marked) {
    if (!targets.some((target) => target.kind === kind && target.fits(metadata))) continue;
    const ofTarget = marks.filter(({ keeps }) => keeps(metadata));
    if (ofTarget.every(({ keeps }) => keeps(guard.metadata))) continue;
    const annotations = [...Map.groupBy(ofTarget, ({ name }) => name)].map(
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

export const isKept = (metadata: Metadata): boolean => marks.some(({ keeps }) => keeps(metadata));
