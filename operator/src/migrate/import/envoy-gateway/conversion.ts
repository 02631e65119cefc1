// The state and helpers that all steps of importing from Envoy Gateway share. `notes` collects the report and its
// questions to the user. `verdicts` tracks the features that cannot be converted.
import type { Channel } from "../../../inspect/check/index.ts";
import { readObjects } from "../../../cluster/source/index.ts";
import { compareText, type Fields, fieldOf, fieldsOf, isFields } from "../../../core/lib/index.ts";
import { parseDurationMs } from "../../../core/kubernetes-facts/index.ts";
import { validateFilter, validateMeshConfig } from "../../../gatewayapi/index.ts";
import { checkExtension } from "../../../xds/index.ts";
import {
  createManifest,
  type ImportOutput,
  joinObjectName,
  type OutputManifest,
  sourceAnnotation,
} from "../convert/output.ts";
import { dataOf, namespacedName, type ObjectLookup, type SourceObject } from "../input/objects.ts";
import type { NamespacedName } from "../nginx/values.ts";
import type { Decisions, ImportNotes } from "../report/notes.ts";
import { type SpecField, specFieldOf, withoutUndefined } from "./field.ts";
import type { FieldVerdicts } from "./verdicts.ts";

export type EnvoyGatewayOptions = {
  readonly controllerName: string;
  readonly rootNamespace: string;
  /** The GatewayClass to import. If undefined, all of Envoy Gateway are. */
  readonly className: string | undefined;
  /** The channel of the Gateway API's CRDs in the cluster. Only the experimental channel has session persistence. */
  readonly channel: Channel;
  /** Whether Gateways keep their names, and so replace those of Envoy Gateway. */
  readonly isInPlace: boolean;
  readonly decisions: Decisions;
};

export type EnvoyGatewayConversion = {
  readonly options: EnvoyGatewayOptions;
  /** The objects of a kind, sorted by namespace and name. */
  readonly all: (kind: string) => readonly SourceObject[];
  readonly lookup: ObjectLookup;
  readonly notes: ImportNotes;
  readonly verdicts: FieldVerdicts;
  readonly output: ImportOutput;
  /** What the class must allow, such as `["luaNamespaces", "shop"]`. */
  readonly needs: [setting: ClassPermission, value: string][];
  /** The specs of ServicePolicies by the key of their Service, each with the object that it comes from. */
  readonly servicePolicies: Map<string, { readonly source: SourceObject; readonly spec: Fields }>;
};

export type ClassPermission =
  "filters" | "luaNamespaces" | "wasmNamespaces" | "insecureHosts" | "unverifiedTLS" | "databases";

/** An HTTPFilter without targets. Each of its references has a namespace, so that it fits into any namespace. */
export type PolicyFilter = {
  readonly field: SpecField;
  readonly purpose: string;
  readonly spec: Fields;
  /** Equal for filters that do the same. */
  readonly key: string;
};

export function createPolicyFilter(field: SpecField, purpose: string, rawSpec: object): PolicyFilter {
  const spec = withoutUndefined(rawSpec);
  return { field, purpose, spec, key: JSON.stringify(spec) };
}

export const failClosedPurpose = "closed";

/** Denies all requests, in place of a security feature that is not converted. */
export const failClosedFilter = (field: SpecField): PolicyFilter =>
  createPolicyFilter(field, failClosedPurpose, { rbac: { action: "DENY", policies: [{ name: "not-imported" }] } });

/** An HTTPFilter in the opaque form, whose configuration is the named protobuf message of the filter's package. */
export const opaqueFilterSpec = (name: string, message: string, config: object) => ({
  filter: `envoy.filters.http.${name}`,
  typedConfig: { "@type": `type.googleapis.com/envoy.extensions.filters.http.${name}.v3.${message}`, ...config },
});

/** Formats a duration for Envoy's JSON. An invalid duration is left as it is, so that its filter fails validation. */
export function formatEnvoyDuration({ text }: SpecField): string | undefined {
  const ms = parseDurationMs(text ?? "");
  return ms === undefined ? text : `${ms / 1000}s`;
}

export const importedName = ({ options }: EnvoyGatewayConversion, name: string): string =>
  options.isInPlace ? name : `${name}-gatewright`;

export const describeObject = (source: SourceObject): string => `${source.kind} ${namespacedName(source)}`;

/** The output file for the objects that a source object is converted to. */
export const outputFileFor = (source: SourceObject, namespace = source.namespace): string =>
  `${namespace}/${source.kind.toLowerCase()}-${joinObjectName(source.name)}.yaml`;

export const metadataFor = (source: SourceObject, name: string, namespace = source.namespace) => ({
  name,
  namespace,
  annotations: { [sourceAnnotation]: describeObject(source) },
});

/** Whether a ReferenceGrant in the input lets `from` refer to an object, or to all of its kind if it has no name. */
export function hasReferenceGrant(
  { all }: EnvoyGatewayConversion,
  from: { readonly kind: string; readonly namespace: string },
  to: { readonly kind: string; readonly namespace: string; readonly name?: string },
): boolean {
  const allows = (spec: SpecField) =>
    spec
      .at("from")
      .items.some((each) => each.at("kind").text === from.kind && each.at("namespace").text === from.namespace) &&
    spec
      .at("to")
      .items.some((each) => each.at("kind").text === to.kind && (each.at("name").text || to.name) === to.name);
  return (
    from.namespace === to.namespace ||
    all("ReferenceGrant").some((grant) => grant.namespace === to.namespace && allows(specFieldOf(grant)))
  );
}

/** Reads a reference. The import grants nothing that was not granted before, unless the user says so. */
export function readReference(
  conversion: EnvoyGatewayConversion,
  field: SpecField,
  defaultKind: string,
): NamespacedName & { kind: string } {
  const { owner: source } = field;
  const to = {
    kind: field.at("kind").text ?? defaultKind,
    name: field.at("name").text ?? "",
    namespace: field.at("namespace").text ?? source.namespace,
  };
  if (!hasReferenceGrant(conversion, source, to))
    conversion.verdicts.refuse(
      field.at("namespace"),
      `no ReferenceGrant in the input allows ${to.kind} ${namespacedName(to)}`,
      {
        grant: "write a ReferenceGrant",
      },
    );
  return to;
}

export function readSecretRef(conversion: EnvoyGatewayConversion, field: SpecField): NamespacedName {
  const { name, namespace } = readReference(conversion, field, "Secret");
  return { name, namespace };
}

/** The entry of a ConfigMap that Envoy Gateway reads: the one with the conventional key, or else the first. */
export function readConfigMapEntry({ lookup }: EnvoyGatewayConversion, valueRef: SpecField, defaultKey: string) {
  const reference = { name: valueRef.at("name").text ?? "", namespace: valueRef.owner.namespace };
  const map = lookup("ConfigMap", namespacedName(reference));
  const data = dataOf(map);
  const keys = [...data.keys(), ...Object.keys(fieldsOf(map?.value["binaryData"])).toSorted(compareText)];
  const key = data.has(defaultKey) ? defaultKey : (keys[0] ?? defaultKey);
  return { from: { kind: "ConfigMap", ...reference, key }, text: data.get(key) };
}

/** The text of a field that has either `inline` or the `valueRef` of a ConfigMap. */
export function readInlineOrRef(
  conversion: EnvoyGatewayConversion,
  field: SpecField,
  defaultKey: string,
): string | undefined {
  const valueRef = field.at("valueRef");
  if (field.at("type").text !== "ValueRef") return field.at("inline").text;
  const { from, text } = readConfigMapEntry(conversion, valueRef, defaultKey);
  if (text === undefined)
    conversion.verdicts.refuse(valueRef.at("name"), `ConfigMap ${namespacedName(from)} is not in the input`);
  return text;
}

/** The first reason for which the API server or the webhook would reject an object, with the path of its field. */
export function findAdmissionError(object: OutputManifest) {
  const { objects, problems } = readObjects(withoutUndefined(object));
  const error = problems.find(({ severity }) => severity === "error");
  const read = objects[0]?.object;
  if (error !== undefined || read === undefined) return error;
  const [problem] =
    read.kind === "HTTPFilter"
      ? validateFilter(read, checkExtension, []).problems
      : read.kind === "MeshConfig"
        ? validateMeshConfig(read, "").problems
        : [];
  const { field = "spec" } = problem ?? {};
  return problem && { path: field.split(/[.[]/), message: `${field}: ${problem.message}` };
}

/** Removes the settings of a spec that Gatewright would reject, and calls `onRemoval` for each. */
export function withoutRejectedSettings(
  kind: string,
  rawSpec: Fields,
  onRemoval: (path: string, why: string) => void,
): Fields {
  let spec = withoutUndefined(rawSpec);
  for (;;) {
    const rejection = findAdmissionError(createManifest(kind, { name: "imported" }, spec));
    if (rejection === undefined || Object.keys(spec).length === 0) return spec;
    const path = rejection.path.slice(1).map(String);
    onRemoval(path.join("."), rejection.message);
    spec = removeFieldAt(spec, path) ?? {};
  }
}

/** Removes the deepest field of a path that exists. Returns undefined if even the first field is missing. */
function removeFieldAt(fields: Fields, [name = "", ...rest]: readonly string[]): Fields | undefined {
  if (!Object.hasOwn(fields, name)) return undefined;
  const { [name]: _, ...others } = fields;
  const inner = fieldOf(fields, name);
  const kept = isFields(inner) ? removeFieldAt(inner, rest) : undefined;
  return kept === undefined ? others : { ...fields, [name]: kept };
}

/** Adds an object that is made from `source`, unless it is invalid. */
export function addObject(
  { notes, output }: EnvoyGatewayConversion,
  source: SourceObject,
  object: OutputManifest,
  file = outputFileFor(source),
): boolean {
  const rejection = findAdmissionError(object);
  if (rejection === undefined) output.add(file, { ...object, ...withoutUndefined(object) });
  else {
    const why = `the ${object.kind} that it becomes is invalid: ${rejection.message}`;
    notes.ask({ source, topic: "invalid" }, why, { accept: "leave it out" }, "blocked");
  }
  return rejection === undefined;
}
