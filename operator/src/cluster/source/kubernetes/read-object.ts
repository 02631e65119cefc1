// Converts an object from the API server to the form of the operator's store: applies defaults, drops unneeded data,
// and notes the fields that we cannot read.
import { kinds } from "@gatewright/crd-types";
import { applyDefaults } from "@gatewright/crd-types/schema";
import { schemas } from "@gatewright/crd-types/schemas";
import { fieldOf, fieldsOf, isFields, textOf, sumOf } from "../../../core/lib/index.ts";
import type { RawObject } from "../../kubernetes/index.ts";
import { type Change, type StoredKind, storeKeyOf } from "../../../core/store/index.ts";
// These checks are imported directly, because the index of their folder would also load the CEL library.
import { withCurrentFields } from "../checks/former-fields.ts";
import { metadataWithoutNulls } from "../checks/nulls.ts";
import { overlaySchemaOf } from "../checks/overlay.ts";
import { readPod } from "../checks/pod.ts";
import { findUnreadFields, withTypesOf } from "./unread-fields.ts";

export type ClusterReadResult =
  /** An object was read. `isPartial` means that some data of a Secret or ConfigMap was dropped. */
  | { readonly kind: "change"; readonly change: Change; readonly isPartial?: true }
  | { readonly kind: "problems"; readonly problems: readonly string[] };

type Fields = Readonly<Record<string, unknown>>;

const lastAppliedAnnotation = "kubectl.kubernetes.io/last-applied-configuration";
/** Fits a few CA certificates, but not a bundle of all public CAs, which may be in every namespace. */
const maxRetainedValueLength = 16 * 1024;

/** Even an object with such fields is stored: to skip it would leave its previous content in effect. */
export function readClusterObject(kind: StoredKind, raw: RawObject, keepsAllData = false): ClusterReadResult {
  if (kind === "Pod") return { kind: "change", change: { kind, key: storeKeyOf(raw), object: readPod(raw) } };
  const { status, ...trimmed } = withCurrentFields(kind, keepsAllData ? raw : dropUnneededData(kind, raw)).object;
  // List items have no kind. Objects are stored in the version that translation reads.
  const { apiVersion } = kinds[kind];
  const schema = overlaySchemaOf(kind, trimmed) ?? schemas[kind];
  const metadata = slimMetadata(metadataWithoutNulls(raw.metadata));
  // Drop the status that the schema's defaults have added. The object's real status, if any, is put back below.
  const { status: _, ...defaulted } = fieldsOf(applyDefaults(schema, { ...trimmed, apiVersion, kind, metadata }));
  const unread = findUnreadFields(kind, schema, defaulted);
  const object = unread.length === 0 ? defaulted : { ...fieldsOf(withTypesOf(schema, withoutData(defaulted))), unread };
  const change = { kind, key: storeKeyOf({ metadata }), object: status === undefined ? object : { ...object, status } };
  return isChange(change)
    ? {
        kind: "change",
        change,
        ...(kind in dataRetentionRules && countEntries(trimmed) < countEntries(raw) && { isPartial: true }),
      }
    : { kind: "problems", problems: ["the object has another kind"] };
}

type UncheckedChange = { readonly kind: StoredKind; readonly key: string; readonly object: unknown };
const isChange = (change: UncheckedChange): change is Change =>
  isFields(change.object) && change.object["kind"] === change.kind;

/** Drops metadata that is not needed and is often larger than the rest. */
function slimMetadata(metadata: Fields): Fields {
  const { managedFields: _, annotations, ...others } = metadata;
  if (!isFields(annotations)) return others;
  const { [lastAppliedAnnotation]: __, ...kept } = annotations;
  return { ...others, annotations: kept };
}

const dataFields = ["data", "binaryData"];

/** A Secret or ConfigMap that we cannot read in full loses all its data, so that whatever uses it fails closed. */
const withoutData = (object: Fields): Fields =>
  Object.fromEntries(Object.entries(object).filter(([field]) => !dataFields.includes(field)));

const countEntries = (object: Fields): number =>
  sumOf(dataFields, (field) => Object.keys(fieldsOf(object[field])).length);

/**
 * Says which entries of a ConfigMap or Secret are kept in memory although nothing refers to the object. We keep those
 * that a new reference most often needs, so that it need not wait for another read. Other data, such as passwords,
 * costs memory and could leak.
 */
const dataRetentionRules: Readonly<
  Partial<Record<StoredKind, (name: string, isSmall: boolean, object: Fields) => boolean>>
> = {
  ConfigMap: (name, isSmall, { metadata }) =>
    isSmall &&
    (name === "ca.crt" || fieldOf(fieldOf(metadata, "labels"), "app.kubernetes.io/managed-by") === "gatewright"),
  Secret: (name, isSmall, { data }) =>
    name === ".dockerconfigjson" || (/\.(crt|key)$/.test(name) && (isSmall || "tls.key" in fieldsOf(data))),
};

function dropUnneededData(kind: StoredKind, object: Fields): Fields {
  const isKept = dataRetentionRules[kind];
  if (isKept === undefined) return object;
  const slimmed = { ...object };
  // `ca.crl` is kept along with `ca.crt`. Otherwise a new reference to the CA would admit revoked clients until the
  // object has been read again.
  const hasAuthority = dataFields.some((field) => "ca.crt" in fieldsOf(object[field]));
  for (const field of dataFields) {
    const entries = object[field];
    if (!isFields(entries)) continue;
    slimmed[field] = Object.fromEntries(
      Object.entries(entries).filter(
        ([name, value]) =>
          (hasAuthority && name === "ca.crl") || isKept(name, textOf(value).length <= maxRetainedValueLength, object),
      ),
    );
  }
  return slimmed;
}
