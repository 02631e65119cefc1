import { compareText, fieldOf } from "../../../../core/lib/index.ts";
/** Other clients that wrote the status according to managedFields, the latest first. */
export function otherStatusManagers(object: unknown, ownManager: string): readonly string[] {
  const metadata = fieldOf(object, "metadata");
  const managed = fieldOf(metadata, "managedFields");
  if (!Array.isArray(managed)) return [];
  const writers = managed.flatMap((entry: unknown) => {
    const manager = fieldOf(entry, "manager");
    const time = fieldOf(entry, "time");
    return fieldOf(entry, "subresource") === "status" && typeof manager === "string" && manager !== ownManager
      ? [{ manager, time: typeof time === "string" ? time : "" }]
      : [];
  });
  return [...new Set(writers.toSorted((a, b) => compareText(b.time, a.time)).map(({ manager }) => manager))];
}
