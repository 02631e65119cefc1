import { isFields } from "../../core/lib/index.ts";

const missingObjectPattern = /([A-Z]\w+ \S+) does not exist/g;

const mentionsMissingObject = (value: unknown): boolean =>
  typeof value === "string"
    ? value.includes(" does not exist")
    : typeof value === "object" && value !== null && Object.values(value).some(mentionsMissingObject);

/**
 * In messages at any depth of `value`, rewords "does not exist" to "is not valid" for objects that are in a file but
 * were rejected. `isInvalid` gets a name such as `HTTPFilter team-a/x`. Returns `value` itself if nothing changes.
 */
export function rewordMissingAsInvalid<T>(value: T, isInvalid: (name: string) => boolean): T;
export function rewordMissingAsInvalid(value: unknown, isInvalid: (name: string) => boolean): unknown {
  if (!mentionsMissingObject(value)) return value;
  if (typeof value === "string")
    return value.replaceAll(missingObjectPattern, (text, name: string) =>
      isInvalid(name) ? `${name} is not valid` : text,
    );
  if (Array.isArray(value)) {
    const items = value.map((item: unknown) => rewordMissingAsInvalid(item, isInvalid));
    return items.every((item, index) => item === value[index]) ? value : items;
  }
  if (!isFields(value)) return value;
  const entries = Object.entries(value).map(
    ([field, inner]) => [field, rewordMissingAsInvalid(inner, isInvalid)] as const,
  );
  return entries.every(([field, inner]) => inner === value[field]) ? value : Object.fromEntries(entries);
}
