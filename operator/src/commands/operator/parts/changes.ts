import type { Change } from "../../../core/store/index.ts";
import type { Assembly } from "./assembly.ts";
import type { Input } from "./input.ts";

/** Returns the function that hands each batch of changed objects to the parts that follow them. */
export function distributeChanges(
  parts: Omit<Assembly, keyof Input | "endpointEvents">,
): (changes: readonly Change[]) => void {
  const { refusals, records, savedKeys, finalizers, reconciler, authority, secrets, nodes, applier } = parts;
  return (changes) => {
    refusals.observe(changes);
    records.observe(changes);
    parts.losses.observe(changes);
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
