import { kinds } from "@gatewright/crd-types";
import { applyDefaults, formatPath, type SchemaProblem, validate } from "@gatewright/crd-types/schema";
import { schemas } from "@gatewright/crd-types/schemas";
import { fieldOf, fieldsOf, isFields } from "../../../core/lib/index.ts";
import type { RawObject } from "../../kubernetes/index.ts";
import { type Change, keyOf, type StoredKind } from "../../../core/store/index.ts";
import { overlaySchemaOf } from "../checks/index.ts";
import { findUnreadFields, withTypesOf } from "./unread-fields.ts";

export type ClusterReading =
  | { readonly kind: "change"; readonly change: Change }
  | { readonly kind: "problems"; readonly problems: readonly string[] };

type Fields = Readonly<Record<string, unknown>>;

const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";
const maxProblems = 5;
/** Larger values, such as dashboards, are dropped: translation reads only certificates from ConfigMaps. */
const largeValue = 16 * 1024;

/**
 * Converts an object to the form of the store, and keeps its status as it is. A custom resource is always read, with notes of the fields
 * that we cannot read. Only an object of a built-in kind can have problems.
 */
export function readClusterObject(kind: StoredKind, raw: RawObject, keepsAllData = false): ClusterReading {
  const { status, ...given } = keepsAllData ? raw : slim(kind, raw);
  // List items have no kind. Objects are stored in the version that translation reads.
  const { apiVersion, source } = kinds[kind];
  const schema = overlaySchemaOf(kind, given) ?? schemas[kind];
  const metadata = slimMetadata(raw.metadata);
  // Drop the default status of an object that has none.
  const { status: _, ...defaulted } = fieldsOf(applyDefaults(schema, { ...given, apiVersion, kind, metadata }));
  const isBuiltIn = source === "kubernetes";
  const problems = isBuiltIn ? validate(schema, defaulted) : [];
  if (problems.length > 0) return { kind: "problems", problems: problems.slice(0, maxProblems).map(wordsOf(kind)) };
  const unread = isBuiltIn ? [] : findUnreadFields(kind, schema, defaulted);
  const object = unread.length === 0 ? defaulted : { ...fieldsOf(withTypesOf(schema, defaulted)), unread };
  const change = { kind, key: keyOf({ metadata }), object: status === undefined ? object : { ...object, status } };
  return isChange(change)
    ? { kind: "change", change }
    : { kind: "problems", problems: ["the object has another kind"] };
}

type ChangeOfSome = { readonly kind: StoredKind; readonly key: string; readonly object: unknown };
const isChange = (change: ChangeOfSome): change is Change =>
  isFields(change.object) && change.object["kind"] === change.kind;

/** Drops metadata that is not needed and is often larger than the rest. */
function slimMetadata(metadata: Fields): Fields {
  const { managedFields: _, annotations, ...others } = metadata;
  if (!isFields(annotations)) return others;
  const { [lastApplied]: __, ...kept } = annotations;
  return { ...others, annotations: kept };
}

/** Decides which data is kept of an object that no HTTPFilter refers to. */
const keptData: Readonly<Partial<Record<StoredKind, (name: string, value: unknown) => boolean>>> = {
  ConfigMap: (_, value) => typeof value === "string" && (value.length <= largeValue || value.includes("-----BEGIN ")),
  // Other data, such as passwords, is not needed: it costs memory and could leak.
  Secret: (name) => /\.(crt|key|dockerconfigjson)$/.test(name),
};

function slim(kind: StoredKind, object: Fields): Fields {
  const isKept = keptData[kind];
  if (isKept === undefined) return object;
  const { binaryData, ...others } = object;
  const authority = fieldOf(binaryData, "ca.crt");
  const rest: Fields = authority === undefined ? others : { ...others, binaryData: { "ca.crt": authority } };
  if (!isFields(rest["data"])) return rest;
  return { ...rest, data: Object.fromEntries(Object.entries(rest["data"]).filter((entry) => isKept(...entry))) };
}

/** Schema problems quote values, which must not happen for Secrets. */
const wordsOf =
  (kind: StoredKind) =>
  ({ path, message }: SchemaProblem): string =>
    kind === "Secret" ? `${formatPath(path)} is not valid` : message;
