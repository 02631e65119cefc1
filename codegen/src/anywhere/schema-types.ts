// Converts the OpenAPI schemas of CRDs to the type model from which `gatewright-codegen` prints TypeScript.
import type { ApiModule, ApiType, Literal, StructMember, TypeRef } from "../api/model.ts";
import {
  compareText,
  type Crd,
  type CrdVersion,
  type Fields,
  fieldsOf,
  isFields,
  listOf,
  moduleNameOf,
  textsOf,
} from "./crd.ts";
import { metaModule } from "./meta.ts";

/** One module for each group version, and one for metadata. */
export function modulesForCrds(definitions: readonly Crd[]): readonly ApiModule[] {
  const types = new Map<string, ApiType[]>();
  for (const definition of definitions)
    for (const version of definition.versions) {
      const name = moduleNameOf(definition, version);
      const known = types.getOrInsertComputed(name, () => []);
      const siblings = definitions.filter((other) => other.versions.some((each) => moduleNameOf(other, each) === name));
      addTypesForKind(
        definition,
        version,
        known,
        siblings.map(({ kind }) => kind),
      );
    }
  const modules = [...types].map(
    ([name, found]): ApiModule => ({
      name,
      package: name,
      types: found.toSorted((left, right) => compareText(left.name, right.name)),
      constants: [],
    }),
  );
  return [...modules.toSorted((left, right) => compareText(left.name, right.name)), metaModule];
}

const metaTypeRef = (name: string): TypeRef => ({ kind: "named", module: metaModule.name, name });

function addTypesForKind(definition: Crd, version: CrdVersion, types: ApiType[], kinds: readonly string[]): void {
  const apiVersion = moduleNameOf(definition, version);
  const { kind, listKind } = definition;
  const converter = createSchemaConverter(apiVersion, types, kinds);
  const fields = converter
    .fieldsOf(kind, version.schema)
    .filter(({ name }) => name !== "apiVersion" && name !== "kind" && name !== "metadata");
  const metadata: StructMember = { name: "metadata", doc: "", type: metaTypeRef("ObjectMeta"), optional: false };
  const doc = textOf(version.schema["description"]);
  types.push({
    name: kind,
    doc,
    struct: { apiVersion, kind, extends: [], fields: [metadata, ...fields], open: allowsUnknownFields(version.schema) },
  });
  const items: StructMember = {
    name: "items",
    doc: "",
    type: { kind: "array", elem: namedTypeRef(apiVersion, kind) },
    optional: false,
  };
  const listMeta: StructMember = { name: "metadata", doc: "", type: metaTypeRef("ListMeta"), optional: true };
  types.push({
    name: converter.claim(listKind),
    doc: `A list of objects of the kind ${kind}.`,
    struct: { apiVersion, kind: listKind, extends: [], fields: [listMeta, items] },
  });
}

/** An embedded resource has these fields, even if its schema does not list them. */
const embeddedResourceFields: readonly StructMember[] = [
  { name: "apiVersion", doc: "", type: { kind: "string" }, optional: true },
  { name: "kind", doc: "", type: { kind: "string" }, optional: true },
  { name: "metadata", doc: "", type: metaTypeRef("ObjectMeta"), optional: true },
];

const allowsUnknownFields = (schema: Fields): boolean =>
  schema["x-kubernetes-preserve-unknown-fields"] === true || schema["additionalProperties"] === true;

const namedTypeRef = (module: string, name: string): TypeRef => ({ kind: "named", module, name });
const textOf = (value: unknown): string => (typeof value === "string" ? value : "");

/**
 * Converts schemas to types. An object schema becomes a type named after its path, such as `GitRepositorySpecVerify`.
 * The names of the module's `kinds` are reserved.
 */
function createSchemaConverter(module: string, types: ApiType[], kinds: readonly string[]) {
  const taken = new Set([...kinds, ...types.map(({ name }) => name)]);

  function reserveTypeName(preferredName: string): string {
    let name = preferredName;
    for (let count = 2; taken.has(name); count++) name = `${preferredName}${count}`;
    taken.add(name);
    return name;
  }

  function fieldsOfSchema(owner: string, schema: Fields): readonly StructMember[] {
    const required = new Set(textsOf(schema["required"]));
    return Object.entries(fieldsOf(schema["properties"])).map(([name, value]): StructMember => {
      const member = fieldsOf(value);
      const keys = textsOf(member["x-kubernetes-list-map-keys"]);
      return {
        name,
        doc: textOf(member["description"]),
        type: refOf(`${owner}${toPascalCase(name)}`, member),
        optional: !required.has(name),
        ...(member["nullable"] === true ? { nullable: true } : {}),
        ...(member["default"] === undefined ? {} : { default: member["default"] }),
        ...(keys.length === 0 ? {} : { listMapKeys: keys }),
      };
    });
  }

  function refOf(name: string, schema: Fields): TypeRef {
    const values = literalsOf(schema["enum"]);
    if (values.length > 0) return { kind: "literals", values };
    if (schema["x-kubernetes-int-or-string"] === true) return { kind: "intOrString" };
    switch (schema["type"]) {
      case "string":
        return { kind: "string" };
      case "integer":
      case "number":
        return { kind: "number" };
      case "boolean":
        return { kind: "boolean" };
      case "array":
        return { kind: "array", ...elementsOf(name, fieldsOf(schema["items"])) };
      case "object":
        return objectRef(name, schema);
      default:
        return isFields(schema["properties"]) ? objectRef(name, schema) : { kind: "unknown" };
    }
  }

  const elementsOf = (name: string, schema: Fields) => ({
    elem: refOf(name, schema),
    nullable: schema["nullable"] === true,
  });

  function objectRef(name: string, schema: Fields): TypeRef {
    const others = schema["additionalProperties"];
    if (Object.keys(fieldsOf(schema["properties"])).length === 0)
      return isFields(others) && Object.keys(others).length > 0
        ? { kind: "map", ...elementsOf(name, others) }
        : { kind: "object" };
    const typeName = reserveTypeName(name);
    const declaredFields = fieldsOfSchema(typeName, schema);
    const implied = schema["x-kubernetes-embedded-resource"] === true ? embeddedResourceFields : [];
    const fields = [
      ...implied.filter((field) => declaredFields.every((other) => other.name !== field.name)),
      ...declaredFields,
    ];
    types.push({ name: typeName, doc: "", struct: { extends: [], fields, open: allowsUnknownFields(schema) } });
    return namedTypeRef(module, typeName);
  }

  return { claim: reserveTypeName, fieldsOf: fieldsOfSchema };
}

const literalsOf = (value: unknown): readonly Literal[] => {
  const values = listOf(value).filter((item) => item !== null);
  const known = values.filter(
    (item) => typeof item === "string" || typeof item === "number" || typeof item === "boolean",
  );
  return known.length === values.length ? known : [];
};

const toPascalCase = (name: string): string =>
  name
    .split(/[^A-Za-z0-9]+/)
    .map((part) => part.charAt(0).toUpperCase() + part.slice(1))
    .join("");
