import { isFields } from "../../core/lib/index.ts";

/**
 * Matches `managedFieldsPattern` in JSON text. It cannot match inside a string, where quotes are escaped. The entries
 * contain no lists, so the first `]` ends the field.
 */
const managedFieldsPattern = /"managedFields":\[\{[^[\]]*\}\]/g;

/**
 * Parses an object, a list or a watch event for a reader that ignores `metadata.managedFieldsPattern`: they are often
 * half of the text, and are read as empty where they can be skipped.
 */
export function parseSkippingManagedFields(text: string): unknown {
  let skipped = 0;
  const strippedText = text.replace(managedFieldsPattern, () => {
    skipped++;
    return '"managedFields":[]';
  });
  try {
    const parsed: unknown = JSON.parse(strippedText);
    // Each cut must have emptied an object's `metadata.managedFieldsPattern`. Otherwise we have also cut a field of
    // that name elsewhere, such as in a spec, and must parse the original text.
    if (skipped === 0 || objectsIn(parsed).filter(wasSkipped).length === skipped) return parsed;
  } catch {
    // A bracket in a string has ended a match too early, so parse the original text.
  }
  return JSON.parse(text);
}

function objectsIn(parsed: unknown): readonly unknown[] {
  if (!isFields(parsed)) return [];
  return Array.isArray(parsed["items"]) ? parsed["items"] : [parsed["object"] ?? parsed];
}

/**
 * Whether an object's `managedFieldsPattern` were skipped. An empty list shows that, because the API server never sends
 * one.
 */
function wasSkipped(object: unknown): boolean {
  const list = isFields(object) && isFields(object["metadata"]) && object["metadata"]["managedFields"];
  return Array.isArray(list) && list.length === 0;
}
