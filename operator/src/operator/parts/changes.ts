import type { Change } from "../../core/store/index.ts";
import type { OperatorParts } from "./assembly.ts";
import type { InputParts } from "./input.ts";

/** Returns the function that hands each batch of changed objects to the parts that follow them. */
export function distributeChanges(
  parts: Omit<OperatorParts, keyof InputParts | "endpointEvents">,
): (changes: readonly Change[]) => void {
  const { refusals, records, savedKeys, finalizers, reconciler, authority, secrets, nodes, applier } = parts;
  return (changes) => {
    refusals.observe(changes);
    records.observe(changes);
    parts.holds.observe(changes);
    savedKeys.observe(changes);
    finalizers.observe(changes);
    reconciler.apply(changes);
    authority.observe(changes);
    parts.meshAuthority?.observe(changes);
    for (const each of secrets) each.observe(changes);
    nodes?.observe(changes);
    for (const { kind, key, object } of changes) if (object === undefined) applier.noteGone(kind, key);
  };
}
