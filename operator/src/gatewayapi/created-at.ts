import type { ObjectMeta } from "@gatewright/crd-types/meta/v1";
import { compareText, type Table } from "../core/lib/index.ts";

/** The creation time, normalized so that it sorts by age. An object without one counts as the oldest. */
export function createdAt({ metadata }: { readonly metadata: ObjectMeta }): string {
  const time = Date.parse(metadata.creationTimestamp ?? "");
  return Number.isNaN(time) ? "" : new Date(time).toISOString();
}

/** The keys of these objects, the oldest first. Names break ties. */
export const keysOldestFirst = (
  objects: Table<{ readonly metadata: ObjectMeta }>,
  keys: Iterable<string> = [],
): readonly string[] =>
  [...keys]
    .map((key) => ({ key, since: createdAt(objects.get(key) ?? { metadata: {} }) }))
    .toSorted((left, right) => compareText(left.since, right.since) || compareText(left.key, right.key))
    .map(({ key }) => key);

export const oldestKeyOf = (...of: Parameters<typeof keysOldestFirst>): string | undefined => keysOldestFirst(...of)[0];
