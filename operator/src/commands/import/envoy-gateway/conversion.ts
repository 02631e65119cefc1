// What all steps of the conversion share.
import type { Channel } from "../../../inspect/check/index.ts";
import { readObjects } from "../../../cluster/source/index.ts";
import { compareText, type Fields, fieldOf, fieldsOf, isFields, parseDurationMs } from "../../../core/lib/index.ts";
import { validateFilter, validateMeshConfig } from "../../../gatewayapi/index.ts";
import { checkExtension } from "../../../xds/index.ts";
import { type Manifest, manifest, nameOf, type Output, sourceAnnotation } from "../convert/output.ts";
import { dataOf, keyOf, type Lookup, type SourceObject } from "../input/objects.ts";
import type { Reference } from "../nginx/values.ts";
import type { Decisions, Notes } from "../report/notes.ts";
import { compact, type Field, specOf } from "./field.ts";
import type { Verdicts } from "./verdicts.ts";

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

export type Conversion = {
  readonly options: EnvoyGatewayOptions;
  /** The objects of a kind, sorted by namespace and name. */
  readonly all: (kind: string) => readonly SourceObject[];
  readonly lookup: Lookup;
  readonly notes: Notes;
  readonly verdicts: Verdicts;
  readonly output: Output;
  /** What the class must allow, such as `["luaNamespaces", "shop"]`. */
  readonly needs: [setting: Need, value: string][];
  /** The specs of ServicePolicies by the key of their Service, each with the object that it comes from. */
  readonly servicePolicies: Map<string, { readonly source: SourceObject; readonly spec: Fields }>;
};

export type Need = "filters" | "luaNamespaces" | "wasmNamespaces" | "insecureHosts" | "unverifiedTLS" | "databases";

/** An HTTPFilter without targets. Each of its references has a namespace, so that it fits into any namespace. */
export type Filter = {
  readonly field: Field;
  readonly purpose: string;
  readonly spec: Fields;
  /** Equal for filters that do the same. */
  readonly key: string;
};

export function filterOf(field: Field, purpose: string, stated: object): Filter {
  const spec = compact(stated);
  return { field, purpose, spec, key: JSON.stringify(spec) };
}

export const closedPurpose = "closed";

/** The filter that takes the place of a guard that is not converted. */
export const closedFilter = (field: Field): Filter =>
  filterOf(field, closedPurpose, { rbac: { action: "DENY", policies: [{ name: "not-imported" }] } });

/** An HTTPFilter in the opaque form, whose configuration is the named protobuf message of the filter's package. */
export const opaque = (name: string, message: string, config: object) => ({
  filter: `envoy.filters.http.${name}`,
  typedConfig: { "@type": `type.googleapis.com/envoy.extensions.filters.http.${name}.v3.${message}`, ...config },
});

/** Formats a duration for Envoy's JSON. An invalid duration is left as it is, so that its filter fails validation. */
export function inSeconds({ text }: Field): string | undefined {
  const ms = parseDurationMs(text ?? "");
  return ms === undefined ? text : `${ms / 1000}s`;
}

export const newName = ({ options }: Conversion, name: string): string =>
  options.isInPlace ? name : `${name}-gatewright`;

export const describe = (source: SourceObject): string => `${source.kind} ${keyOf(source)}`;

/** The output file for the objects that a source object is converted to. */
export const fileFor = (source: SourceObject, namespace = source.namespace): string =>
  `${namespace}/${source.kind.toLowerCase()}-${nameOf(source.name)}.yaml`;

export const metadataFor = (source: SourceObject, name: string, namespace = source.namespace) => ({
  name,
  namespace,
  annotations: { [sourceAnnotation]: describe(source) },
});

/** Whether a ReferenceGrant in the input lets `from` refer to an object, or to all of its kind if it has no name. */
export function isGranted(
  { all }: Conversion,
  from: { readonly kind: string; readonly namespace: string },
  to: { readonly kind: string; readonly namespace: string; readonly name?: string },
): boolean {
  const allows = (spec: Field) =>
    spec
      .at("from")
      .items.some((each) => each.at("kind").text === from.kind && each.at("namespace").text === from.namespace) &&
    spec
      .at("to")
      .items.some((each) => each.at("kind").text === to.kind && (each.at("name").text || to.name) === to.name);
  return (
    from.namespace === to.namespace ||
    all("ReferenceGrant").some((grant) => grant.namespace === to.namespace && allows(specOf(grant)))
  );
}

/** Reads a reference. The import grants nothing that was not granted before, unless the user says so. */
export function referenceIn(conversion: Conversion, field: Field, usualKind: string): Reference & { kind: string } {
  const { owner: source } = field;
  const to = {
    kind: field.at("kind").text ?? usualKind,
    name: field.at("name").text ?? "",
    namespace: field.at("namespace").text ?? source.namespace,
  };
  if (!isGranted(conversion, source, to))
    conversion.verdicts.refuse(field.at("namespace"), `no ReferenceGrant in the input allows ${to.kind} ${keyOf(to)}`, {
      grant: "write a ReferenceGrant",
    });
  return to;
}

export function secretIn(conversion: Conversion, field: Field): Reference {
  const { name, namespace } = referenceIn(conversion, field, "Secret");
  return { name, namespace };
}

/** The entry of a ConfigMap that Envoy Gateway reads: the one with the conventional key, or else the first. */
export function entryIn({ lookup }: Conversion, valueRef: Field, usualKey: string) {
  const reference = { name: valueRef.at("name").text ?? "", namespace: valueRef.owner.namespace };
  const map = lookup("ConfigMap", keyOf(reference));
  const data = dataOf(map);
  const keys = [...data.keys(), ...Object.keys(fieldsOf(map?.value["binaryData"])).toSorted(compareText)];
  const key = data.has(usualKey) ? usualKey : (keys[0] ?? usualKey);
  return { from: { kind: "ConfigMap", ...reference, key }, text: data.get(key) };
}

/** The text of a field that has either `inline` or the `valueRef` of a ConfigMap. */
export function textIn(conversion: Conversion, field: Field, usualKey: string): string | undefined {
  const valueRef = field.at("valueRef");
  if (field.at("type").text !== "ValueRef") return field.at("inline").text;
  const { from, text } = entryIn(conversion, valueRef, usualKey);
  if (text === undefined)
    conversion.verdicts.refuse(valueRef.at("name"), `ConfigMap ${keyOf(from)} is not in the input`);
  return text;
}

/** The first reason for which the API server or the webhook would reject an object, with the path of its field. */
export function rejectionOf(object: Manifest) {
  const { objects, problems } = readObjects(compact(object));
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
export function withoutRejected(kind: string, stated: Fields, onRemoval: (path: string, why: string) => void): Fields {
  let spec = compact(stated);
  for (;;) {
    const rejection = rejectionOf(manifest(kind, { name: "imported" }, spec));
    if (rejection === undefined || Object.keys(spec).length === 0) return spec;
    const path = rejection.path.slice(1).map(String);
    onRemoval(path.join("."), rejection.message);
    spec = without(spec, path) ?? {};
  }
}

/** Removes the deepest field of a path that exists. Returns undefined if even the first field is missing. */
function without(fields: Fields, [name = "", ...rest]: readonly string[]): Fields | undefined {
  if (!Object.hasOwn(fields, name)) return undefined;
  const { [name]: _, ...others } = fields;
  const inner = fieldOf(fields, name);
  const kept = isFields(inner) ? without(inner, rest) : undefined;
  return kept === undefined ? others : { ...fields, [name]: kept };
}

/** Adds an object that is made from `source`, unless it is invalid. */
export function addObject(
  { notes, output }: Conversion,
  source: SourceObject,
  object: Manifest,
  file = fileFor(source),
): boolean {
  const rejection = rejectionOf(object);
  if (rejection === undefined) output.add(file, { ...object, ...compact(object) });
  else {
    const why = `the ${object.kind} that it becomes is invalid: ${rejection.message}`;
    notes.ask({ source, topic: "invalid" }, why, { accept: "leave it out" }, "blocked");
  }
  return rejection === undefined;
}
