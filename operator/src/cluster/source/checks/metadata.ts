import { type Schema, validate } from "@gatewright/crd-types/schema";
import { type Fields, fieldsOf, isFields, listOf, textOf } from "../../../core/lib/index.ts";
import { type Fault, invalid, required, tooLong } from "./fault.ts";
import { labelFaults, labelValueFaults, qualifiedNameFaults, subdomainFaults } from "./names.ts";

const text: Schema = { type: "string" };
const optionalText: Schema = { type: "string", nullable: true };
/** Null means an empty value. */
const texts: Schema = { type: "object", nullable: true, additionalProperties: optionalText };
const time: Schema = { type: "string", format: "date-time", nullable: true };
const anyList: Schema = { type: "array", nullable: true };
const whole: Schema = { type: "integer", format: "int64", nullable: true };

/** https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/object-meta/ */
const fields: Readonly<Record<string, Schema>> = {
  // Null counts as missing.
  name: optionalText,
  generateName: optionalText,
  namespace: optionalText,
  selfLink: optionalText,
  uid: optionalText,
  resourceVersion: optionalText,
  generation: whole,
  creationTimestamp: time,
  deletionTimestamp: time,
  deletionGracePeriodSeconds: whole,
  labels: texts,
  annotations: texts,
  ownerReferences: anyList,
  finalizers: { type: "array", nullable: true, items: text },
  managedFields: anyList,
};
const metadataSchema: Schema = { type: "object", properties: { metadata: { type: "object", properties: fields } } };

const maxAnnotationBytes = 256 * 1024;

export type MetadataRules = {
  readonly isNamespaced: boolean;
  /** Checks the name. Default: DNS subdomain. */
  readonly nameFaults?: (name: string) => readonly string[];
};

/** The API server's checks of every object's metadata. */
export function metadataFaults(
  object: Fields,
  { isNamespaced, nameFaults = subdomainFaults }: MetadataRules,
): readonly Fault[] {
  const metadata = object["metadata"] ?? {};
  if (!isFields(metadata)) return [required(["metadata"])];
  const ofTypes = validate(metadataSchema, { metadata });
  if (ofTypes.length > 0) return ofTypes;
  const { name, generateName, namespace, labels, annotations } = metadata;
  return [
    ...nameProblems(name, generateName, nameFaults),
    ...namespaceProblems(namespace, isNamespaced),
    ...labelProblems(fieldsOf(labels)),
    ...annotationProblems(fieldsOf(annotations)),
    // Only a cluster uses these fields, so an object in a file is still served.
    ...lifecycleProblems(metadata).map((fault) => ({ ...fault, isWarning: true })),
    ...Object.keys(metadata)
      .filter((field) => !Object.hasOwn(fields, field))
      .map((field) => ({
        path: ["metadata", field],
        message: `unknown field "metadata.${field}": it has no effect`,
        isWarning: true,
      })),
  ];
}

function lifecycleProblems({ ownerReferences, finalizers }: Fields): Fault[] {
  const path = ["metadata", "ownerReferences"];
  const owners = listOf(ownerReferences).map(fieldsOf);
  return [
    ...owners.flatMap((owner, index) =>
      ["apiVersion", "kind", "name", "uid"]
        .filter((field) => !owner[field])
        .map((field) => required([...path, index, field], "must not be empty")),
    ),
    ...(owners.filter(({ controller }) => controller === true).length > 1
      ? [invalid(path, owners, "Only one reference can have Controller set to true")]
      : []),
    ...listOf(finalizers).flatMap((name) =>
      qualifiedNameFaults(textOf(name)).map((fault) => invalid(["metadata", "finalizers"], name, fault)),
    ),
  ];
}

function nameProblems(name: unknown, generateName: unknown, faultsOf: (name: string) => readonly string[]): Fault[] {
  const path = ["metadata", "name"];
  if (typeof name === "string" && name !== "") return faultsOf(name).map((fault) => invalid(path, name, fault));
  return typeof generateName === "string" && generateName !== ""
    ? [{ path, message: "metadata.generateName has no effect in files: set metadata.name" }]
    : [required(path, "name or generateName is required")];
}

function namespaceProblems(namespace: unknown, isNamespaced: boolean): Fault[] {
  const path = ["metadata", "namespace"];
  if (typeof namespace !== "string" || namespace === "") return [];
  // The API server drops the namespace, which many tools write for every kind.
  if (!isNamespaced) return [];
  return labelFaults(namespace).map((fault) => invalid(path, namespace, fault));
}

export function labelProblems(labels: Fields, path: readonly string[] = ["metadata", "labels"]): Fault[] {
  return Object.entries(labels).flatMap(([key, value]) => [
    ...qualifiedNameFaults(key).map((fault) => invalidKey([...path, key], path, key, fault)),
    ...labelValueFaults(textOf(value)).map((fault) => invalidKey([...path, key], path, value, fault)),
  ]);
}

function annotationProblems(annotations: Fields): Fault[] {
  const path = ["metadata", "annotations"];
  const entries = Object.entries(annotations);
  const size = entries.reduce(
    (sum, [key, value]) => sum + Buffer.byteLength(key) + Buffer.byteLength(textOf(value)),
    0,
  );
  return [
    ...entries.flatMap(([key]) =>
      qualifiedNameFaults(key.toLowerCase()).map((fault) => invalidKey([...path, key], path, key, fault)),
    ),
    ...(size > maxAnnotationBytes ? [tooLong(path, maxAnnotationBytes)] : []),
  ];
}

/** The API server's message names the whole map; the reported line is that of the key. */
const invalidKey = (at: readonly string[], map: readonly string[], value: unknown, fault: string): Fault => ({
  path: at,
  message: invalid(map, value, fault).message,
});
