import { kinds } from "@gatewright/crd-types";
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import type { ObjectMeta } from "@gatewright/crd-types/meta/v1";
import { isStoredKind } from "../../../core/store/index.ts";
import { guardedTargetsOf, isProtectedFromPruning, prunedGuardWarning } from "../../../gatewayapi/index.ts";
import type { DoctorCheck } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { warning } from "../result.ts";

/** A check of `doctor`: finds auth filters (guards) that Argo CD or Flux may prune while keeping their targets. */
export const checkPruning: DoctorCheck = async ({ reader, served }) => {
  if ((await served()) === undefined) return [];
  const guards = [
    ...(await reader.list<HTTPFilter>(resourcePathOf(kinds.HTTPFilter))),
    ...(await reader.list<TrafficExtension>(resourcePathOf(kinds.TrafficExtension))),
  ];
  const targetedKinds = new Set(guards.flatMap(guardedTargetsOf).map(({ kind }) => kind));
  const lists = await Promise.all(
    [...targetedKinds].filter(isStoredKind).map(async (kind) => {
      const all = await reader.list<{ metadata: ObjectMeta }>(resourcePathOf(kinds[kind]));
      return all.flatMap(({ metadata }) => (isProtectedFromPruning(metadata) ? { kind, metadata } : []));
    }),
  );
  const protectedTargets = lists.flat();
  return guards.flatMap((guard) => {
    const found = prunedGuardWarning(guard, protectedTargets);
    const { namespace, name } = guard.metadata;
    return found ? warning(`${guard.kind} ${namespace}/${name}: ${found.message}`, found.remedy) : [];
  });
};
