// Defaults and validates the objects of a parsed manifest as the API server would: metadata, schema and CEL rules.
import { isIP } from "node:net";
import { findKindInGroup, groupOf, versionOf } from "@gatewright/crd-types";
import {
  applyDefaults,
  formatPath,
  type Path,
  type Schema,
  type SchemaProblem,
  type SchemaProblemKind,
  unknownFields,
  validate,
} from "@gatewright/crd-types/schema";
import { type Fields, fieldsOf, isFields } from "../../../core/lib/index.ts";
import {
  type Change,
  isStoredKind,
  type StoredKind,
  storedKindOf,
  storedKinds,
  storeKeyOf,
} from "../../../core/store/index.ts";
import {
  type ApiViolation,
  completeBuiltin,
  metadataViolationsOf,
  metadataWithoutNulls,
  objectViolations,
  readPod,
  schemaOfKind,
  withCurrentFields,
} from "../checks/index.ts";
import { ruleProblems } from "../rules/index.ts";
import { type ForeignPolicy, readForeignPolicy } from "./foreign-policy.ts";
import { asInvalidGuard } from "./invalid-guard.ts";
import { itemsOfList } from "./split-list.ts";

/** An object from a document, complete except for its generation. */
export type ReadObject = {
  readonly kind: StoredKind;
  readonly key: string;
  readonly object: NonNullable<Change["object"]>;
};

/** The check that found a problem. */
export type ObjectRule =
  | "not-an-object"
  | "unknown-kind"
  | "unserved-version"
  | "no-effect"
  /** Name, namespace, labels or annotations. */
  | "metadata"
  /** Kubernetes' own checks of built-in kinds beyond their schema. */
  | "builtin"
  | "unknown-field"
  | "schema"
  /** A CEL rule in the schema. */
  | "cel";

export type ObjectProblem = {
  readonly severity: "error" | "warning";
  readonly rule: ObjectRule;
  /** `HTTPRoute team-a/x`, as far as known. */
  readonly object?: string;
  readonly field?: string;
  /** The path within the document. */
  readonly path: Path;
  readonly message: string;
  /** Set if the object is a policy of another implementation. */
  readonly policy?: ForeignPolicy;
};

export type ReadResult = {
  readonly objects: readonly ReadObject[];
  /** Invalid security filters and policies, whose targets must fail closed. */
  readonly invalidGuards?: readonly ReadObject[];
  readonly problems: readonly ObjectProblem[];
};

/** Which kinds and versions a cluster serves. */
export type KindSchemas = {
  readonly schemaOf: (kind: StoredKind, object: Fields) => Schema;
  /** The served versions of a kind; empty if the cluster does not have the kind. */
  readonly versionsOf: (kind: StoredKind) => readonly string[];
};

/** All kinds and versions that we know. */
export const allKinds: KindSchemas = {
  schemaOf: schemaOfKind,
  versionsOf: (kind) =>
    (findKindInGroup(storedKinds[kind].group, kind)?.versions ?? [])
      .filter(({ served: kindSchemas }) => kindSchemas)
      .map(({ name }) => name),
};

/** Groups of which we know all kinds. */
const ownGroups = new Set(["gateway.networking.k8s.io", "gateway.networking.x-k8s.io", "config.aether.io"]);

/**
 * Reads an object, or a `List` of objects, from a parsed document. Everything invalid becomes a problem; nothing is
 * thrown.
 */
export function readObjects(value: unknown, path: Path = [], kindSchemas: KindSchemas = allKinds): ReadResult {
  if (value === null || value === undefined) return { objects: [], problems: [] };
  if (!isFields(value))
    return notAnObject(path, "this is not a Kubernetes object: it must have apiVersion, kind and metadata");
  const { apiVersion, kind } = value;
  if (typeof apiVersion !== "string" || typeof kind !== "string" || apiVersion === "" || kind === "")
    return notAnObject(
      path,
      `this is not a Kubernetes object: ${typeof apiVersion === "string" && apiVersion !== "" ? "kind" : "apiVersion"} is missing`,
    );
  const items = itemsOfList(value);
  if (items !== undefined) return readList(items, path, kindSchemas);
  const stored = storedKindOf(apiVersion, kind);
  if (stored === undefined) return { objects: [], problems: unsupportedKindProblems(apiVersion, kind, value, path) };
  if (stored === "Pod") return readFilePod(value, path);
  const read =
    unservedVersionResult(stored, apiVersion, value, path, kindSchemas) ??
    readSupportedObject(stored, value, path, kindSchemas);
  const guard = read.objects.length === 0 ? asInvalidGuard(stored, value) : undefined;
  return guard === undefined ? read : { ...read, invalidGuards: [guard] };
}

/** Backends can select a pod from a file if it has an address. Other pods are for a cluster to run. */
function readFilePod(value: Fields, path: Path): ReadResult {
  const object = readPod(value);
  if (object === undefined) return { objects: [], problems: [] };
  const addressError = { path: ["status", "podIP"], message: "status.podIP: Invalid value: must be an IP address" };
  const violations = [
    ...metadataViolationsOf("Pod", value),
    ...(isIP(object.status?.podIP ?? "") ? [] : [addressError]),
  ];
  const problems = withRule("builtin", violations).map(toObjectProblem(displayName("Pod", value), path));
  return { objects: violations.some(isError) ? [] : [{ kind: "Pod", key: storeKeyOf(object), object }], problems };
}

/** Rejects versions that the CRD does not serve, as a cluster would. */
function unservedVersionResult(
  kind: StoredKind,
  apiVersion: string,
  value: Fields,
  path: Path,
  { versionsOf }: KindSchemas,
): ReadResult | undefined {
  const versions = versionsOf(kind);
  if (versions.includes(versionOf(apiVersion))) return undefined;
  const others = versions.length === 0 ? "" : ` (there is ${versions.join(", ")})`;
  const problem: ObjectProblem = {
    severity: "error",
    rule: "unserved-version",
    object: displayName(kind, value),
    field: "apiVersion",
    path: [...path, "apiVersion"],
    message: `no matches for kind "${kind}" in version "${apiVersion}"${others}`,
  };
  return { objects: [], problems: [problem] };
}

function readList(items: readonly unknown[], path: Path, kindSchemas: KindSchemas): ReadResult {
  const results = items.map((item, index) => readObjects(item, [...path, "items", index], kindSchemas));
  const invalidGuards = results.flatMap((result) => result.invalidGuards ?? []);
  return {
    objects: results.flatMap(({ objects }) => objects),
    problems: results.flatMap(({ problems }) => problems),
    ...(invalidGuards.length > 0 && { invalidGuards }),
  };
}

function unsupportedKindProblems(
  apiVersion: string,
  kind: string,
  value: Fields,
  path: Path,
): readonly ObjectProblem[] {
  const group = groupOf(apiVersion);
  const policy = readForeignPolicy(value);
  const at = { object: displayName(kind, value), path: [...path, "kind"] };
  if (group === "networking.x-k8s.io" && /^(Gateway(Class)?|\w+Route)$/.test(kind)) {
    const message = `${group} is the Gateway API's former group; rewrite the object for gateway.networking.k8s.io/v1`;
    return [{ ...at, severity: "error", rule: "unknown-kind", message }];
  }
  // Istio's group is reported even without a target, because a WasmPlugin applies without one.
  if (!ownGroups.has(group) && group !== storedKinds.TrafficExtension.group && policy === undefined) return [];
  return ownGroups.has(group) && findKindInGroup(group, kind) === undefined
    ? [{ ...at, severity: "error", rule: "unknown-kind", message: `${group} has no kind ${kind}` }]
    : [
        {
          ...at,
          severity: "warning",
          rule: "no-effect",
          message: `${kind} is not supported and has no effect`,
          ...(policy && { policy }),
        },
      ];
}

function readSupportedObject(
  kind: StoredKind,
  manifest: Fields,
  path: Path,
  { schemaOf: schemaFor }: KindSchemas,
): ReadResult {
  const { whole: validObject, violations } = defaultAndValidate(kind, manifest, schemaFor(kind, manifest));
  const objects = validObject === undefined ? [] : [{ kind, key: storeKeyOf(validObject), object: validObject }];
  return { objects, problems: violations.map(toObjectProblem(displayName(kind, manifest), path)) };
}

const toObjectProblem =
  (object: string, path: Path) =>
  ({ path: at, message, isWarning, rule }: RuledViolation): ObjectProblem => ({
    severity: isWarning === true ? "warning" : "error",
    rule,
    object,
    field: formatPath(at),
    path: [...path, ...at],
    message,
  });

type RuledViolation = ApiViolation & { readonly rule: ObjectRule };

type ObjectValidation = {
  /** The object with its defaults. Undefined if the API server would reject it. */
  readonly whole: ReadObject["object"] | undefined;
  readonly violations: readonly RuledViolation[];
};

const isError = ({ isWarning }: ApiViolation): boolean => isWarning !== true;

const withRule = (rule: ObjectRule, violations: readonly ApiViolation[]): readonly RuledViolation[] =>
  violations.map((violation) => ({ ...violation, rule }));

/** Removes duplicates, since the schema and the built-in checks can report the same problem. */
const unique = (violations: readonly RuledViolation[]): RuledViolation[] => [
  ...new Map(violations.map((violation) => [violation.message, violation])).values(),
];

/** Completes and validates an object in the same order as the API server. */
function defaultAndValidate(kind: StoredKind, manifest: Fields, schema: Schema): ObjectValidation {
  const metadataErrors = withRule("metadata", metadataViolationsOf(kind, manifest));
  if (!isFields(manifest["metadata"] ?? {})) return { whole: undefined, violations: metadataErrors };
  const renamedFields = storedKinds[kind].group.endsWith(".istio.io")
    ? withCamelCase(manifest, schema)
    : withCurrentNames(kind, manifest);
  const { object: completed, violations: dataErrors } = completeBuiltin(
    kind,
    withStoredIdentity(kind, renamedFields.object),
  );
  const defaulted = applyDefaults(schema, completed);
  const fields = fieldsOf(defaulted);
  const unknown = unknownFields(schema, completed);
  const schemaErrors = validate(schema, defaulted);
  // For a value of the wrong type, only that is reported.
  const mistyped = new Set(
    schemaErrors.flatMap((problem) => (problem.kind === "type" ? [formatPath(problem.path)] : [])),
  );
  const kindErrors = objectViolations(kind, fields).filter(({ path }) => !mistyped.has(formatPath(path)));
  const violations = unique([
    ...metadataErrors,
    ...withRule("builtin", dataErrors),
    ...withRule("unknown-field", [...renamedFields.violations, ...unknown]),
    ...withRule("schema", schemaErrors),
    ...withRule("builtin", kindErrors),
  ]);
  if (unknown.length === 0 && canEvaluateCel(metadataErrors, schemaErrors))
    violations.push(...withRule("cel", ruleProblems(schema, fields)));
  // The schema has validated the type.
  return { whole: violations.some(isError) ? undefined : (defaulted as ReadObject["object"]), violations };
}

/** Fields of earlier releases of the Gateway API are served, with a warning that says where clusters differ. */
function withCurrentNames(kind: StoredKind, manifest: Fields): { object: Fields; violations: readonly ApiViolation[] } {
  const { object, former } = withCurrentFields(kind, manifest);
  const violations = former.map(({ path, current }) => ({
    path,
    message: `${formatPath(path)}: only the CRDs of Gateway API v1.3 to v1.6 accept this field; since v1.7 it is ${current}`,
    isWarning: true,
  }));
  return { object, violations };
}

const celBlockingProblems: ReadonlySet<SchemaProblemKind> = new Set([
  "required",
  "type",
  "unsupported",
  "tooLong",
  "tooMany",
]);

/** The API server evaluates CEL rules only if the object has none of these problems. */
export const canEvaluateCel = (
  metadataErrors: readonly ApiViolation[],
  schemaErrors: readonly SchemaProblem[],
): boolean =>
  !schemaErrors.some(({ kind }) => celBlockingProblems.has(kind)) &&
  !metadataErrors.filter(isError).some(({ message }) => /: (?:Required value|Too long)|must be of type/.test(message));

/** Drops the status, except for what translation reads of a ServiceImport's, and sets version and namespace. */
function withStoredIdentity(kind: StoredKind, manifest: Fields): Fields {
  const { status, ...withoutStatus } = manifest;
  const { endpointSliceObjects } = fieldsOf(kind === "ServiceImport" ? status : undefined);
  const object =
    endpointSliceObjects === undefined ? withoutStatus : { ...withoutStatus, status: { endpointSliceObjects } };
  const { namespace, ...metadata } = metadataWithoutNulls(fieldsOf(manifest["metadata"]));
  const apiVersion = storedVersion(kind, String(manifest["apiVersion"]));
  if (!storedKinds[kind].namespaced)
    return { ...object, apiVersion, metadata: kind === "Namespace" ? withNameLabel(metadata) : metadata };
  return { ...object, apiVersion, metadata: { ...metadata, namespace: namespace || "default" } };
}

/** The version that translation reads. All versions of a kind have the same fields here. */
function storedVersion(kind: StoredKind, apiVersion: string): string {
  return findKindInGroup(storedKinds[kind].group, kind)?.apiVersion ?? apiVersion;
}

const withNameLabel = (metadata: Fields): Fields => ({
  ...metadata,
  labels: { ...fieldsOf(metadata["labels"]), "kubernetes.io/metadata.name": metadata["name"] },
});

function displayName(kind: string, { metadata }: Fields): string {
  if (!isFields(metadata)) return kind;
  const { name, namespace } = metadata;
  const isNamespaced = !isStoredKind(kind) || storedKinds[kind].namespaced;
  const parts = [isNamespaced ? namespace : "", name].filter((part) => typeof part === "string" && part !== "");
  return parts.length === 0 ? kind : `${kind} ${parts.join("/")}`;
}

const notAnObject = (path: Path, message: string): ReadResult => ({
  objects: [],
  problems: [{ severity: "error", rule: "not-an-object", path, message }],
});

/**
 * Converts field names to camelCase. Istio's kinds are defined in protobuf, and examples spell their fields
 * `filter_name`. Free-form configuration is left as it is.
 */
function withCamelCase(
  object: Fields,
  root: Schema,
): { readonly object: Fields; readonly violations: readonly ApiViolation[] } {
  const violations: ApiViolation[] = [];

  function respellValue(value: unknown, schema: Schema | undefined, path: ApiViolation["path"]): unknown {
    if (schema === undefined) return value;
    if (Array.isArray(value)) return value.map((item, index) => respellValue(item, schema.items, [...path, index]));
    return isFields(value) ? respell(value, schema, path) : value;
  }

  const respell = (fields: Fields, { properties = {} }: Schema, parent: ApiViolation["path"]): Fields =>
    Object.fromEntries(
      Object.entries(fields).map(([written, value]) => {
        const name = written.replaceAll(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
        if (!Object.hasOwn(properties, name)) return [written, value];
        const path = [...parent, written];
        if (name !== written)
          violations.push(
            Object.hasOwn(fields, name)
              ? { path, message: `${formatPath(path)}: is also set as ${name}` }
              : {
                  path,
                  message: `${formatPath(path)}: write ${name}; a cluster rejects this spelling`,
                  isWarning: true,
                },
          );
        return [name, respellValue(value, properties[name], path)];
      }),
    );

  return { object: respell(object, root, []), violations };
}
