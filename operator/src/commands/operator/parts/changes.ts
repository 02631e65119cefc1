import type { Change } from "../../../core/store/index.ts";
import { createKeptClasses } from "../kept-classes.ts";
import type { OperatorOptions } from "../options.ts";
import type { Assembly } from "./assembly.ts";
import type { Input } from "./input.ts";

/** Returns the function that hands each batch of changed objects to the parts that follow them. */
export function distributeChanges(
  options: OperatorOptions,
  parts: Omit<Assembly, keyof Input | "endpointEvents">,
): (changes: readonly Change[]) => void {
  const { refusals, records, savedKeys, finalizers, reconciler, authority, secrets, nodes, applier } = parts;
  const keepClasses = createKeptClasses(options);
  return (changes) => {
    refusals.observe(changes);
    records.observe(changes);
    savedKeys.observe(changes);
    finalizers.observe(changes);
    parts.savedSettings.observe(changes);
    parts.savedCertificates.observe(changes);
    reconciler.apply(parts.references.keep(keepClasses(changes)));
    authority.observe(changes);
    parts.meshAuthority?.observe(changes);
    for (const each of secrets) each.observe(changes);
    nodes?.observe(changes);
    for (const { kind, key, object } of changes) if (object === undefined) applier.noteGone(kind, key);
  };
}
