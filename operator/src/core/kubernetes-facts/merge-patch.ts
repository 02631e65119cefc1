// Applies JSON merge patches and Kubernetes' strategic merge patches:
// https://kubernetes.io/docs/tasks/manage-kubernetes-objects/update-api-object-kubectl-patch/
import { fieldOf, fieldsOf, isFields, listOf } from "../lib/index.ts";

/** Returns the fields that identify the items of a list, by the list's name. A list without such fields is replaced. */
export type ListKeys = (list: string) => readonly string[] | undefined;

/**
 * Applies a JSON merge patch (RFC 7386). With `keysOf`, it is a strategic merge patch, which also knows the directives
 * `$patch: delete` and `$patch: replace`. New items come last, and are not merged with each other.
 */
export function mergePatch(target: unknown, patch: unknown, keysOf?: ListKeys): unknown {
  if (!isFields(patch)) return patch;
  const directiveOf = (value: unknown) => keysOf && fieldOf(value, "$patch");
  const fields = new Map(directiveOf(patch) === "replace" ? [] : Object.entries(fieldsOf(target)));
  for (const [name, value] of Object.entries(patch)) {
    const keys = Array.isArray(value) ? keysOf?.(name) : undefined;
    if (value === null || directiveOf(value) === "delete") fields.delete(name);
    else if (keys) fields.set(name, mergeItems(listOf(fields.get(name)), listOf(value), keys, keysOf));
    else fields.set(name, mergePatch(fields.get(name), value, keysOf));
  }
  if (keysOf) fields.delete("$patch");
  return Object.fromEntries(fields);
}

function mergeItems(
  items: readonly unknown[],
  patches: readonly unknown[],
  keys: readonly string[],
  keysOf: ListKeys | undefined,
): readonly unknown[] {
  const changes = patches.filter((patch) => fieldOf(patch, "$patch") !== "replace");
  let merged = changes.length < patches.length ? [] : items;
  const added: unknown[] = [];
  for (const patch of changes) {
    const presentKeys = keys.filter((key) => fieldOf(patch, key) !== undefined);
    const matchesPatch = (item: unknown) =>
      presentKeys.length > 0 && presentKeys.every((key) => fieldOf(item, key) === fieldOf(patch, key));
    if (fieldOf(patch, "$patch") === "delete") merged = merged.filter((item) => !matchesPatch(item));
    else if (merged.some(matchesPatch))
      merged = merged.map((item) => (matchesPatch(item) ? mergePatch(item, patch, keysOf) : item));
    else added.push(mergePatch({}, patch, keysOf));
  }
  return [...merged, ...added];
}
