import type { Schema } from "@gatewright/crd-types/schema";
import { overlaySchemas } from "@gatewright/crd-types/schemas";
import type { StoredKind } from "../../../core/store/index.ts";
import { isFields } from "../../../core/lib/index.ts";

const overlaidField = "clusterTrustBundleRef";

/**
 * For an object that uses `clusterTrustBundleRef`, the schema to which our overlay has added that unreleased field of
 * the Gateway API (docs/adr/0011). Undefined for all other objects, which keep the released schema.
 */
export function overlaySchemaOf(kind: StoredKind, object: unknown): Schema | undefined {
  const schema = kind === "Pod" ? undefined : overlaySchemas[kind];
  return schema !== undefined && isFields(object) && hasField(object["spec"], overlaidField) ? schema : undefined;
}

function hasField(value: unknown, name: string): boolean {
  if (Array.isArray(value)) return value.some((item) => hasField(item, name));
  return isFields(value) && Object.entries(value).some(([key, inner]) => key === name || hasField(inner, name));
}
