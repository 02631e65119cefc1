// Encodes and decodes the ConfigMap in which an operator replica shares its Envoys' NACKs with the other replicas.
import type { ConfigMap } from "@gatewright/crd-types/core/v1";
import { isFields, parseJson } from "../core/lib/index.ts";
import type { SharedRejection } from "../serve/reconcile/index.ts";

/** A rejected resource, or a report on connected proxies that use modules. */
export type SharedEntry = SharedRejection | (Omit<SharedRejection, "of"> & { readonly of: "proxy" });

/** The name prefix of the ConfigMaps in which replicas share their Envoys' rejections. */
export const rejectionsPrefix = "gatewright-refusals-";
export const rejectionsLabel = "gatewright.dev/refusals";
export const renewedAnnotation = "gatewright.dev/renewed-at";
/** The replica's release. Another release may translate a rejected object to valid configuration. */
export const versionAnnotation = "gatewright.dev/version";

/** The maximum number of shared entries: about 200 kB. */
const maxRejections = 200;
/**
 * The maximum length of an entry's text. It exceeds any name or message that a replica writes, but is below the size at
 * which the operator's watch drops the values of ConfigMaps.
 */
const maxEntryLength = 2_048;

/** The name of a replica's ConfigMap. Not every hostname is a valid object name. */
export const rejectionsConfigMapName = (instance: string): string =>
  `${rejectionsPrefix}${instance.toLowerCase().replaceAll(/[^a-z0-9-]/g, "-")}`.slice(0, 253).replace(/-+$/, "");

export type RejectionDocument = {
  /** The ConfigMap's data. Each entry has a key of its own, because the operator's watch drops large values. */
  readonly data: Readonly<Record<string, string>>;
  /** The number of entries that did not fit. */
  readonly leftOut: number;
};

/** Encodes rejections for a ConfigMap. The result does not depend on the order of the entries. */
export function encodeRejections(refusals: readonly SharedEntry[]): RejectionDocument {
  const texts = refusals
    .map(({ of, key, content, message }) => JSON.stringify({ of, key, content, message }))
    .filter((text) => text.length <= maxEntryLength)
    .toSorted()
    .slice(0, maxRejections);
  return {
    data: Object.fromEntries(texts.map((text, index) => [String(index), text])),
    leftOut: refusals.length - texts.length,
  };
}

export type DecodedRejections =
  | { readonly kind: "refusals"; readonly refusals: readonly SharedEntry[] }
  | { readonly kind: "unreadable"; readonly message: string };

/** Validates everything, because the writer may be another release, or not a replica at all. */
export function decodeRejections({ data = {} }: Pick<ConfigMap, "data">): DecodedRejections {
  const texts = Object.entries(data);
  if (texts.length > maxRejections)
    return { kind: "unreadable", message: `it has ${texts.length} rejected resources, more than ${maxRejections}` };
  const refusals: SharedEntry[] = [];
  for (const [at, text] of texts) {
    const refusal = text.length <= maxEntryLength ? parseEntry(text) : undefined;
    if (refusal === undefined) return { kind: "unreadable", message: `data.${at} is not a rejected resource` };
    refusals.push(refusal);
  }
  return { kind: "refusals", refusals };
}

function parseEntry(text: string): SharedEntry | undefined {
  const value = parseJson(text);
  return isSharedEntry(value) ? value : undefined;
}

function isSharedEntry(value: unknown): value is SharedEntry {
  if (!isFields(value)) return false;
  const { of, key, content, message } = value;
  return (
    (of === "listener" || of === "object" || of === "cluster" || of === "proxy") &&
    [key, content, message].every((field) => typeof field === "string")
  );
}
