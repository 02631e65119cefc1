// Parses the YAML files given to `gatewright import` into Kubernetes objects that remember their file and line.
import { groupOf } from "@gatewright/crd-types";
import type { Values } from "@gatewright/crd-types/internal";
import type { Path } from "@gatewright/crd-types/schema";
import { decodeLeniently } from "@gatewright/crd-types/text";
import { createDocument, type Input, objectsInDocument, withValues } from "../../../inspect/check/index.ts";
import { type Fields, fieldOf, fieldsOf, isFields, textOf } from "../../../core/lib/index.ts";
import { decode, parseDocument, splitDocuments } from "../../../cluster/source/index.ts";

export type FileLocation = { readonly file: string; readonly line: number };

/** An object from a file or a cluster. Nothing has validated it. */
export type SourceObject = {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly value: Fields;
  /** Finds a field's position in its file. Undefined for objects from a cluster. */
  readonly locate?: (path: Path) => FileLocation;
};

export type UnreadableDocument = FileLocation & {
  readonly message: string;
  /** Set if the text seems to be an object of Envoy Gateway, or cannot be decoded and so may be one. */
  readonly isOfEnvoyGateway?: true;
};
export type ImportInput = {
  readonly objects: readonly SourceObject[];
  readonly unreadable: readonly UnreadableDocument[];
};

export const namespacedName = ({ namespace, name }: { readonly namespace: string; readonly name: string }): string =>
  `${namespace}/${name}`;

export const dig = (value: unknown, ...path: readonly string[]): unknown => path.reduce(fieldOf, value);

/** The API server ignores the namespace that charts often give these kinds, so all count as in `default`. */
const clusterScoped = new Set(["GatewayClass", "IngressClass", "Namespace", "ClusterTrustBundle"]);

export const toSourceObject = (value: Fields, kind = textOf(value["kind"])): SourceObject => ({
  kind,
  namespace: (!clusterScoped.has(kind) && textOf(dig(value, "metadata", "namespace"))) || "default",
  name: textOf(dig(value, "metadata", "name")),
  value,
});

/** Reads annotations or data. Numbers and booleans without quotes count as text, so that no setting is lost. */
export const stringMapOf = (value: unknown): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(fieldsOf(value))
      .map(([key, item]): [string, string] => [
        key,
        typeof item === "string" || item === null ? textOf(item).toWellFormed() : JSON.stringify(item),
      ])
      .toSorted(([left], [right]) => (left < right ? -1 : 1)),
  );

/** The entries of a ConfigMap or Secret. */
export function dataOf(object: SourceObject | undefined): ReadonlyMap<string, string> {
  const data = stringMapOf(object?.value["data"]);
  if (object?.kind !== "Secret") return data;
  const decoded = [...data].map(([key, text]): [string, string] => [key, decodeLeniently(Buffer.from(text, "base64"))]);
  return new Map([...decoded, ...stringMapOf(object.value["stringData"])]);
}

export type ObjectLookup = (kind: string, key: string) => SourceObject | undefined;

export function createObjectLookup(objects: readonly SourceObject[]): ObjectLookup {
  const byKey = new Map(objects.map((object) => [`${object.kind} ${namespacedName(object)}`, object]));
  return (kind, key) => byKey.get(`${kind} ${key}`);
}

const templateAction = /\{\{-?\s*(?:\.[A-Z]|\$|(?:if|range|with|include|template|toYaml|end)\b)/;
const renderFirstMessage = "this is a chart template: render first, with helm template";

const detectEnvoyGateway = (text: string): Pick<UnreadableDocument, "isOfEnvoyGateway"> =>
  /apiVersion\W+gateway\.envoyproxy\.io/.test(text) ? { isOfEnvoyGateway: true } : {};

/** Parses the input's documents. One that cannot be parsed does not affect the others. */
export function parseInputs(inputs: readonly Input[], values?: Values): ImportInput {
  const objects: SourceObject[] = [];
  const unreadable: UnreadableDocument[] = [];
  for (const input of inputs) {
    const file = input.name;
    if ("message" in input) unreadable.push({ file, line: 1, message: input.message });
    const text = "bytes" in input ? decode(input.bytes) : "";
    if (typeof text !== "string") unreadable.push({ file, ...text, isOfEnvoyGateway: true });
    for (const part of typeof text === "string" ? splitDocuments(text) : []) {
      const parsed = parseDocument(part);
      if (parsed.kind === "problem") {
        const message = templateAction.test(part.text) ? renderFirstMessage : parsed.message;
        unreadable.push({ file, line: part.linesBefore + parsed.line, message, ...detectEnvoyGateway(part.text) });
        continue;
      }
      const document = createDocument(file, part.text, part.linesBefore);
      for (const { value, path } of objectsInDocument(parsed.value)) {
        const locate = (field: Path) => ({ file, line: document.locate([...path, ...field]).line });
        if (isHelmTemplate(value)) unreadable.push({ ...locate([]), message: renderFirstMessage });
        else if (isFields(value) && !isSameKindOfOtherGroup(value))
          objects.push({ ...toSourceObject(withValues(value, values)), locate });
      }
    }
  }
  return { objects, unreadable };
}

/** Whether the kind only shares its name with one that we read, as Knative's Service does. */
const isSameKindOfOtherGroup = ({ apiVersion, kind }: Fields): boolean =>
  (kind === "Service" || kind === "Ingress") &&
  !["", "extensions", "networking.k8s.io"].includes(groupOf(textOf(apiVersion)));

/** Whether a value is an unrendered Helm template, which is valid YAML if all its actions are in quotes. */
const isHelmTemplate = (value: unknown): boolean =>
  fieldOf(value, "kind") === "Ingress" &&
  /\{\{[^}]*(?:\.Values|\.Release|\.Chart|include )/.test(JSON.stringify(value));
