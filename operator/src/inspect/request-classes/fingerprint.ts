import { hash } from "node:crypto";
import { compareText, Sensitive } from "../../core/lib/index.ts";

function canonicalText(value: unknown): string {
  if (typeof value === "bigint") return String(value);
  if (typeof value !== "object" || value === null) return JSON.stringify(value) ?? "";
  if (value instanceof Sensitive) return JSON.stringify(value.reveal());
  if (value instanceof Uint8Array) return hash("sha256", value);
  if (Array.isArray(value) || value instanceof Set || value instanceof Map)
    return `[${[...value].map(canonicalText).join()}]`;
  const entries = Object.entries(value)
    .filter(([, each]) => each !== undefined)
    .toSorted(([left], [right]) => compareText(left, right));
  return `{${entries.map(([key, each]) => `${JSON.stringify(key)}:${canonicalText(each)}`).join()}}`;
}

/** A hash that is equal for equal data. It may be derived from a Secret, so no output may have it. */
export const fingerprint = (value: unknown): string => hash("sha256", canonicalText(value), "base64");
