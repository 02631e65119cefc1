// Selects for each kind the schema, defaults and built-in validation that the API server would apply to a manifest.
import type { Schema } from "@gatewright/crd-types/schema";
import { schemas } from "@gatewright/crd-types/schemas";
import { type Fields, fieldsOf, listOf, textOf } from "../../../core/lib/index.ts";
import { type StoredKind, storedKinds } from "../../../core/store/index.ts";
import { bundleNameViolations, clusterTrustBundleViolations } from "./cluster-trust-bundle.ts";
import {
  completeConfigMap,
  type CompletedObject,
  completeSecret,
  configMapViolations,
  secretViolations,
} from "./data.ts";
import { endpointSliceViolations } from "./endpoint-slice.ts";
import { metadataViolations } from "./metadata.ts";
import { labelViolations, qualifiedNameViolations } from "./names.ts";
import { withoutNulls } from "./nulls.ts";
import { overlaySchemaOf } from "./overlay.ts";
import { completeService, serviceViolations } from "./service.ts";
import { type ApiViolation, invalid } from "./violation.ts";

const standardFinalizer = "kubernetes";

/** The API server's checks of a Namespace beyond its schema. */
const namespaceViolations = ({ spec }: Fields): readonly ApiViolation[] =>
  listOf(fieldsOf(spec)["finalizers"]).flatMap((finalizer) => {
    const name = textOf(finalizer);
    const violations = qualifiedNameViolations(name);
    const isStandard = name === standardFinalizer || name.includes("/");
    return [
      ...violations,
      ...(isStandard || violations.length > 0
        ? []
        : ["name is neither a standard finalizer name nor is it fully qualified"]),
    ].map((violation) => invalid(["spec", "finalizers"], name, violation));
  });

/**
 * Removes `format: byte` from a schema. The API server decodes the base64 of built-in kinds in Go, not by their schema:
 * see `data.ts`.
 */
const withoutByteFormat = (schema: Schema): Schema =>
  JSON.parse(JSON.stringify(schema, (key, value) => (key === "format" && value === "byte" ? undefined : value)));

/** As in the API server, an endpoint may repeat an address, and a zone may lack a name. */
const withLenientEndpoints = (schema: Schema): Schema =>
  JSON.parse(
    JSON.stringify(schema, (key, value) => {
      if (key === "addresses") return { ...value, "x-kubernetes-list-type": undefined };
      return key === "forZones" ? { ...value, items: { ...value.items, required: undefined } } : value;
    }),
  );

/** The schemas by kind. That of pods accepts any object, because `readPod` picks out the few fields that we need. */
const schemasByKind = { ...schemas, Pod: { type: "object" } } as const;

const adjustedSchemas: Readonly<Partial<Record<StoredKind, Schema>>> = {
  Secret: withoutByteFormat(schemas.Secret),
  ConfigMap: withoutByteFormat(schemas.ConfigMap),
  EndpointSlice: withLenientEndpoints(schemas.EndpointSlice),
};

export const schemaOfKind = (kind: StoredKind, object: unknown): Schema =>
  adjustedSchemas[kind] ?? overlaySchemaOf(kind, object) ?? schemasByKind[kind];

/** Kinds whose names must be DNS labels. */
const dnsLabelNamedKinds: ReadonlySet<StoredKind> = new Set(["Namespace", "Service"]);

export const metadataViolationsOf = (kind: StoredKind, object: Fields): readonly ApiViolation[] =>
  metadataViolations(object, {
    isNamespaced: storedKinds[kind].namespaced,
    ...(dnsLabelNamedKinds.has(kind) ? { nameViolations: labelViolations } : {}),
    ...(kind === "ClusterTrustBundle" ? { nameViolations: bundleNameViolations(object) } : {}),
  });

/** Completes an object as the API server does before it validates the schema. */
export function completeBuiltin(kind: StoredKind, manifest: Fields): CompletedObject {
  const object = kind in builtinChecks ? withoutNulls(schemasByKind[kind], manifest) : manifest;
  if (kind === "Secret") return completeSecret(object);
  if (kind === "Service") return { object: completeService(object), violations: [] };
  // In Go `spec` is a struct, which is always present.
  if (kind === "ClusterTrustBundle") return { object: { ...object, spec: object["spec"] ?? {} }, violations: [] };
  return kind === "ConfigMap" ? completeConfigMap(object) : { object, violations: [] };
}

const builtinChecks: Readonly<Partial<Record<StoredKind, (object: Fields) => readonly ApiViolation[]>>> = {
  ClusterTrustBundle: clusterTrustBundleViolations,
  ConfigMap: configMapViolations,
  EndpointSlice: endpointSliceViolations,
  Namespace: namespaceViolations,
  Secret: secretViolations,
  Service: serviceViolations,
};

/** The API server's checks beyond the schema. */
export const objectViolations = (kind: StoredKind, object: Fields): readonly ApiViolation[] =>
  builtinChecks[kind]?.(object) ?? [];
