import { type Schema, validate } from "@gatewright/crd-types/schema";
import { type Fields, fieldsOf, isFields, listOf, textOf } from "../../../core/lib/index.ts";
import { type ApiViolation, invalid, required, tooLong } from "./violation.ts";
import { labelViolations, labelValueViolations, qualifiedNameViolations, subdomainViolations } from "./names.ts";

const text: Schema = { type: "string" };
const optionalText: Schema = { type: "string", nullable: true };
/** The schema of labels and annotations, in which null means an empty value. */
const stringMapSchema: Schema = { type: "object", nullable: true, additionalProperties: optionalText };
const time: Schema = { type: "string", format: "date-time", nullable: true };
const anyList: Schema = { type: "array", nullable: true };
const optionalInteger: Schema = { type: "integer", format: "int64", nullable: true };

/** https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/object-meta/ */
const metadataFields: Readonly<Record<string, Schema>> = {
  // Null counts as missing.
  name: optionalText,
  generateName: optionalText,
  namespace: optionalText,
  selfLink: optionalText,
  uid: optionalText,
  resourceVersion: optionalText,
  generation: optionalInteger,
  creationTimestamp: time,
  deletionTimestamp: time,
  deletionGracePeriodSeconds: optionalInteger,
  labels: stringMapSchema,
  annotations: stringMapSchema,
  ownerReferences: anyList,
  finalizers: { type: "array", nullable: true, items: text },
  managedFields: anyList,
};
const metadataSchema: Schema = {
  type: "object",
  properties: { metadata: { type: "object", properties: metadataFields } },
};

const maxAnnotationBytes = 256 * 1024;

export type MetadataRules = {
  readonly isNamespaced: boolean;
  /** Checks the name. Default: DNS subdomain. */
  readonly nameViolations?: (name: string) => readonly string[];
};

/** The API server's checks of every object's metadata. */
export function metadataViolations(
  object: Fields,
  { isNamespaced, nameViolations = subdomainViolations }: MetadataRules,
): readonly ApiViolation[] {
  const metadata = object["metadata"] ?? {};
  if (!isFields(metadata)) return [required(["metadata"])];
  const typeViolations = validate(metadataSchema, { metadata });
  if (typeViolations.length > 0) return typeViolations;
  const { name, generateName, namespace, labels, annotations } = metadata;
  return [
    ...nameProblems(name, generateName, nameViolations),
    ...namespaceProblems(namespace, isNamespaced),
    ...labelProblems(fieldsOf(labels)),
    ...annotationProblems(fieldsOf(annotations)),
    // Owner references and finalizers matter only in a cluster, so mistakes in them are only warnings.
    ...lifecycleProblems(metadata).map((violation) => ({ ...violation, isWarning: true })),
    ...Object.keys(metadata)
      .filter((field) => !Object.hasOwn(metadataFields, field))
      .map((field) => ({
        path: ["metadata", field],
        message: `unknown field "metadata.${field}": it has no effect`,
        isWarning: true,
      })),
  ];
}

function lifecycleProblems({ ownerReferences, finalizers }: Fields): ApiViolation[] {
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
      qualifiedNameViolations(textOf(name)).map((violation) => invalid(["metadata", "finalizers"], name, violation)),
    ),
  ];
}

function nameProblems(
  name: unknown,
  generateName: unknown,
  violationsOf: (name: string) => readonly string[],
): ApiViolation[] {
  const path = ["metadata", "name"];
  if (typeof name === "string" && name !== "")
    return violationsOf(name).map((violation) => invalid(path, name, violation));
  return typeof generateName === "string" && generateName !== ""
    ? [{ path, message: "metadata.generateName has no effect in files: set metadata.name" }]
    : [required(path, "name or generateName is required")];
}

function namespaceProblems(namespace: unknown, isNamespaced: boolean): ApiViolation[] {
  const path = ["metadata", "namespace"];
  if (typeof namespace !== "string" || namespace === "") return [];
  // A cluster-scoped object may have a namespace: many tools write one for every kind, and the API server drops it.
  if (!isNamespaced) return [];
  return labelViolations(namespace).map((violation) => invalid(path, namespace, violation));
}

export function labelProblems(labels: Fields, path: readonly string[] = ["metadata", "labels"]): ApiViolation[] {
  return Object.entries(labels).flatMap(([key, value]) => [
    ...qualifiedNameViolations(key).map((violation) => invalidKey([...path, key], path, key, violation)),
    ...labelValueViolations(textOf(value)).map((violation) => invalidKey([...path, key], path, value, violation)),
  ]);
}

function annotationProblems(annotations: Fields): ApiViolation[] {
  const path = ["metadata", "annotations"];
  const entries = Object.entries(annotations);
  const size = entries.reduce(
    (sum, [key, value]) => sum + Buffer.byteLength(key) + Buffer.byteLength(textOf(value)),
    0,
  );
  return [
    ...entries.flatMap(([key]) =>
      qualifiedNameViolations(key.toLowerCase()).map((violation) => invalidKey([...path, key], path, key, violation)),
    ),
    ...(size > maxAnnotationBytes ? [tooLong(path, maxAnnotationBytes)] : []),
  ];
}

/**
 * A violation in one entry of a map. Its message names the whole map, as the API server's does, but its path leads to
 * the key, so that the key's line is reported.
 */
const invalidKey = (
  at: readonly string[],
  map: readonly string[],
  value: unknown,
  violation: string,
): ApiViolation => ({
  path: at,
  message: invalid(map, value, violation).message,
});
