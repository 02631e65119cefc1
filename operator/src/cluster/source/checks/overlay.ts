// Selects the schema for objects that use `clusterTrustBundleRef`. An overlay is our patch of the Gateway API's CRDs
// that adds this unreleased field (codegen/overlay.md).
import type { Path, Schema } from "@gatewright/crd-types/schema";
import { overlaySchemas } from "@gatewright/crd-types/schemas";
import type { StoredKind } from "../../../core/store/index.ts";
import { fieldOf, fieldsOf } from "../../../core/lib/index.ts";

const overlaidField = "clusterTrustBundleRef";

/** Undefined for an object without that field, which keeps the released schema. */
export function overlaySchemaOf(kind: StoredKind, object: unknown): Schema | undefined {
  return kind !== "Pod" && overlaidFieldsOf(kind, object).length > 0 ? overlaySchemas[kind] : undefined;
}

/** The paths at which an object uses that field. */
export const overlaidFieldsOf = (kind: StoredKind | undefined, object: unknown): readonly Path[] =>
  kind !== undefined && kind in overlaySchemas ? pathsIn(fieldOf(object, "spec"), ["spec"]) : [];

export const overlayAdvice =
  "list the bundle in caCertificateRefs, with group certificates.k8s.io and kind ClusterTrustBundle; or install the experimental CRDs " +
  "with --overlay cluster-trust-bundle-ref, and give that option to check too";

function pathsIn(value: unknown, path: Path): readonly Path[] {
  if (Array.isArray(value)) return value.flatMap((item, index) => pathsIn(item, [...path, index]));
  return Object.entries(fieldsOf(value)).flatMap(([name, inner]) =>
    name === overlaidField ? [[...path, name]] : pathsIn(inner, [...path, name]),
  );
}
