// Detects and marks objects that the operator keeps in force although the cluster has lost them, or a CRD has pruned
// their fields, so that no guard vanishes by accident. The API server prunes the marks `kept` and `pruned`, so no user
// can set them.
import { fieldOf, isFields, listOf, textOf } from "../lib/index.ts";
import type { StoredKind } from "./kinds.ts";

/** The kind of deletion that also removed a guard from the cluster. */
export type KeptCause = "CRD" | "namespace";

/** Why the store still has a guard that the cluster lacks. */
export function retentionCauseOf(object: unknown): KeptCause | undefined {
  const cause = fieldOf(object, "kept");
  return cause === "CRD" || cause === "namespace" ? cause : undefined;
}

/** The kinds whose fields can guard requests. Their objects keep the fields that a CRD prunes. */
export const kindsWithGuardFields: readonly StoredKind[] = [
  "HTTPFilter",
  "TrafficExtension",
  "ServicePolicy",
  "MeshConfig",
  "Gateway",
  "ListenerSet",
  "HTTPRoute",
  "GRPCRoute",
];

const listenerFields = /\.(filters|tls)\b/;
/**
 * Guards target rules by name. A rule's own filters need not be kept: if one loses its settings, the rule returns 500.
 */
const ruleNameFields = /^spec\.rules\[\d+\]\.name$/;

/** The kinds of which only some fields matter to guards. */
const guardFieldPatterns: Readonly<Partial<Record<string, RegExp>>> = {
  Gateway: listenerFields,
  ListenerSet: listenerFields,
  HTTPRoute: ruleNameFields,
  GRPCRoute: ruleNameFields,
};

/** The paths of the fields that the store still has, although a CRD has pruned them. */
export const prunedFieldsOf = (object: unknown): readonly string[] => listOf(fieldOf(object, "pruned")).map(textOf);

type Versioned = {
  readonly kind: string;
  readonly metadata: { readonly uid?: string; readonly generation?: number };
};

/** The fields that an object has lost without an edit. An edit would have raised its generation. */
export function findPrunedFields(before: Versioned, after: Versioned): readonly string[] {
  const { uid, generation } = before.metadata;
  if (uid === undefined || generation === undefined) return [];
  if (uid !== after.metadata.uid || generation !== after.metadata.generation) return [];
  const lost = lostFields(fieldOf(before, "spec"), fieldOf(after, "spec"), "spec");
  const guardFieldPattern = guardFieldPatterns[after.kind];
  return guardFieldPattern && !lost.some((field) => guardFieldPattern.test(field)) ? [] : lost;
}

function lostFields(before: unknown, after: unknown, path: string): readonly string[] {
  if (after === undefined) return before === undefined ? [] : [path];
  if (Array.isArray(before) && Array.isArray(after) && before.length === after.length)
    return before.flatMap((item, index) => lostFields(item, after[index], `${path}[${index}]`));
  if (!isFields(before) || !isFields(after)) return [];
  return Object.entries(before).flatMap(([name, value]) => lostFields(value, after[name], `${path}.${name}`));
}
