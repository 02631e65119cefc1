// Keeps an invalid guard from a file, so that its targets fail closed instead of being served unprotected.
//
// Its last valid version still takes precedence, and a syntax error makes nothing fail closed. Otherwise each
// half-written edit would cause an outage. At startup there is no last valid version, so standalone mode does not start
// with a guard that it cannot read.
import { kinds } from "@gatewright/crd-types";
import { applyDefaults } from "@gatewright/crd-types/schema";
import { type Fields, fieldsOf, isFields, listOf, nearestName, textOf } from "../../../core/lib/index.ts";
import {
  type Change,
  isStoredKind,
  selectableKinds,
  type StoredKind,
  storeKeyOf,
  type UnreadField,
} from "../../../core/store/index.ts";
import { schemaOfKind } from "../checks/index.ts";
import { withTypesOf } from "../kubernetes/index.ts";

/**
 * The kinds that protect objects without being referred to by them. Without targets, a TrafficExtension applies to its
 * namespace.
 */
const guardKinds: Readonly<Partial<Record<StoredKind, { readonly needsTargets: boolean }>>> = {
  HTTPFilter: { needsTargets: true },
  BackendTLSPolicy: { needsTargets: true },
  TrafficExtension: { needsTargets: false },
};

export const isGuardKind = (kind: string): boolean => Object.hasOwn(guardKinds, kind);

/**
 * Whether an unreadable document looks like a guard with targets, even if its kind or its target field is misspelled.
 */
export function looksLikeGuard(text: string): boolean {
  const content = text.replaceAll(/#.*/g, "");
  const [, kind = ""] = /^kind: *["']?(\w+)/m.exec(content) ?? /\bkind["']?: *["']?(\w+)/.exec(content) ?? [];
  if (kind === "TrafficExtension") return true;
  const isGuard = isGuardKind(kind) || (!isStoredKind(kind) && content.includes(kinds.HTTPFilter.group));
  return isGuard && /\bt[ar]{1,2}get_?(s|refs?|selectors?)?\b/i.test(content);
}

/** Whether a name is safe as part of a file name, since an object's key names its status file. */
const isUsableName = (name: string): boolean => /^\w[\w.-]{0,252}$/.test(name);

const unread: readonly UnreadField[] = [
  { field: "spec", reason: "UnsupportedValue", message: "cannot be read, because of the errors in its file" },
];

type InvalidGuard = { readonly kind: StoredKind; readonly key: string; readonly object: NonNullable<Change["object"]> };

/** Marks the guard's spec as unreadable, as the cluster's source would, so that its targets fail closed. */
export function asInvalidGuard(kind: StoredKind, manifest: Fields): InvalidGuard | undefined {
  const { needsTargets } = guardKinds[kind] ?? {};
  const rawMetadata = fieldsOf(manifest["metadata"]);
  const metadata = { name: textOf(rawMetadata["name"]), namespace: textOf(rawMetadata["namespace"]) || "default" };
  if (needsTargets === undefined || !Object.values(metadata).every(isUsableName)) return undefined;
  const spec = fieldsOf(manifest["spec"]);
  // This also finds a target that is not in a list, and spellings such as `targetRef` and `target_refs`.
  const targetRefs = Object.entries(spec)
    .flatMap(([field, value]) => (/^target_?refs?$/i.test(field) ? value : []))
    .filter((target) => isFields(target) && textOf(target["name"]) !== "");
  const targetSelectors = Object.entries(kind === "HTTPFilter" ? spec : {})
    .flatMap(([field, value]) => (/^target_?selectors?$/i.test(field) ? value : []))
    .filter(isFields)
    .map(asSelector);
  const hasUsableSelector = targetSelectors.some((selector) => selectableKinds.includes(textOf(selector["kind"])));
  if (needsTargets && targetRefs.length === 0 && !hasUsableSelector) return undefined;
  const targets = { targetRefs, ...(targetSelectors.length > 0 && { targetSelectors }) };
  const guardManifest = { apiVersion: kinds[kind].apiVersion, kind, metadata, spec: { ...spec, ...targets } };
  const schema = schemaOfKind(kind, guardManifest);
  const { status: _, ...typed } = fieldsOf(applyDefaults(schema, withTypesOf(schema, guardManifest)));
  // `withTypesOf` has given it the types of its schema.
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion
  const object = { ...typed, unread } as unknown as InvalidGuard["object"];
  return { kind, key: storeKeyOf({ metadata }), object };
}

/** Reads a label's value as text even if YAML has made a number or a boolean of it, so that the selector still chooses its objects. */
const asText = (value: unknown): string =>
  typeof value === "number" || typeof value === "boolean" ? String(value) : textOf(value);

/** The kind that a selector's author has meant, even if it is misspelled. */
function correctKindSpelling(kind: string): string {
  const names = new Map(selectableKinds.map((each) => [each.toLowerCase(), each]));
  return isStoredKind(kind) ? kind : (names.get(nearestName(kind, names.keys()) ?? "") ?? kind);
}

const asSelector = ({ kind, matchLabels, matchExpressions }: Fields): Fields => ({
  kind: correctKindSpelling(textOf(kind)),
  matchLabels: Object.fromEntries(Object.entries(fieldsOf(matchLabels)).map(([key, value]) => [key, asText(value)])),
  matchExpressions: listOf(matchExpressions)
    .filter(isFields)
    .map((condition) => ({ ...condition, values: listOf(condition["values"]).map(asText) })),
});
