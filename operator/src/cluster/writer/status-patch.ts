import { deepEqual } from "../../core/lib/index.ts";
import type { StoredStatus } from "./merge.ts";

export type StatusPatch = Readonly<Record<string, unknown>>;

/**
 * The JSON merge patch from `before` to `after`, or undefined if they are equal. It contains only changed fields, so
 * that concurrent changes of others are kept. https://www.rfc-editor.org/rfc/rfc7396
 */
export function statusPatch(before: StoredStatus | undefined, after: StoredStatus): StatusPatch | undefined {
  const patch = mergePatch(before ?? {}, after);
  return Object.keys(patch).length === 0 ? undefined : patch;
}

function mergePatch(before: StatusPatch, after: StatusPatch): StatusPatch {
  const patch: Record<string, unknown> = {};
  for (const key of new Set([...Object.keys(before), ...Object.keys(after)])) {
    const [from, to] = [before[key], after[key]];
    if (deepEqual(from, to)) continue;
    // In a merge patch, null removes a field.
    if (to === undefined) patch[key] = null;
    else patch[key] = isRecord(from) && isRecord(to) ? mergePatch(from, to) : to;
  }
  return patch;
}

const isRecord = (value: unknown): value is StatusPatch =>
  typeof value === "object" && value !== null && !Array.isArray(value);
