import { isFields } from "../../core/lib/index.ts";

/** The pattern cannot match inside a string, where quotes are escaped. The entries of `managedFields` contain no lists, so the first `]` ends it. */
const managedFields = /"managedFields":\[\{[^[\]]*\}\]/g;

/**
 * Parses an object, a list or a watch event for a reader that ignores `metadata.managedFields`: they are often half of
 * the text, and are read as empty where they can be skipped.
 */
export function parseSkippingManagedFields(text: string): unknown {
  let skipped = 0;
  const shorter = text.replace(managedFields, () => {
    skipped++;
    return '"managedFields":[]';
  });
  try {
    const parsed: unknown = JSON.parse(shorter);
    // If the numbers differ, we have also cut out a spec's field of the same name, which must stay.
    if (skipped === 0 || objectsIn(parsed).filter(wasSkipped).length === skipped) return parsed;
  } catch {
    // A bracket in a string has ended a match too early.
  }
  return JSON.parse(text);
}

function objectsIn(parsed: unknown): readonly unknown[] {
  if (!isFields(parsed)) return [];
  return Array.isArray(parsed["items"]) ? parsed["items"] : [parsed["object"] ?? parsed];
}

/**
 * Whether an object's `managedFields` were skipped. An empty list shows that, because the API server never sends one.
 */
function wasSkipped(object: unknown): boolean {
  const list = isFields(object) && isFields(object["metadata"]) && object["metadata"]["managedFields"];
  return Array.isArray(list) && list.length === 0;
}
