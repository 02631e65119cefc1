// Generates the TypeScript interfaces, aliases and constants for the types of one API package.
import path from "node:path/posix";
import type { ImportDeclarationStructure, InterfaceDeclarationStructure, PropertySignatureStructure } from "ts-morph";
import type { ApiModule, ApiType, Enum, Struct, StructMember, TypeRef } from "./model.ts";
import { constant, importFrom, interfaceOf, property, type SourceStatement, typeAlias, unionOf } from "./source.ts";
import { docsOf, literal } from "./text.ts";

export const emitModule = (module: ApiModule): readonly SourceStatement[] => {
  const imports = new Set<string>();
  const context: ModuleContext = {
    module: module.name,
    use: (other) => {
      imports.add(other);
      return importAliasOf(other);
    },
  };
  const types = module.types.map((type) => emitType(type, context));
  return [
    ...[...imports].toSorted().map((other) => importModule(module.name, other)),
    ...types,
    ...module.constants.map(({ name, value, doc }) => constant(name, literal(value), doc)),
  ];
};

type ModuleContext = {
  readonly module: string;
  /** Imports another module and returns its name in this one. */
  readonly use: (module: string) => string;
};

/** The name for importing a module: `gateway-x/v1alpha1` becomes `gatewayXV1alpha1`. */
export const importAliasOf = (module: string): string =>
  module.replaceAll(/[^A-Za-z0-9]+(.)/g, (_, letter: string) => letter.toUpperCase());

/** Imports all types of another module into the file of `from`. */
export const importModule = (from: string, module: string): ImportDeclarationStructure => {
  const relative = path.relative(path.dirname(from), module);
  const file = relative.startsWith(".") ? `${relative}.ts` : `./${relative}.ts`;
  return importFrom(file, { isTypeOnly: true, namespaceImport: importAliasOf(module) });
};

const emitType = (type: ApiType, context: ModuleContext): SourceStatement => {
  if (type.struct !== undefined) return emitInterface(type, type.struct, context);
  const value = type.enum === undefined ? refText(type.alias ?? { kind: "unknown" }, context) : enumText(type.enum);
  return typeAlias(type.name, value, type.doc);
};

const emitInterface = (
  { name, doc }: ApiType,
  struct: Struct,
  context: ModuleContext,
): InterfaceDeclarationStructure => {
  const identity =
    struct.apiVersion === undefined || struct.kind === undefined
      ? []
      : [property("apiVersion", literal(struct.apiVersion)), property("kind", literal(struct.kind))];
  return {
    ...interfaceOf(name, [...identity, ...struct.fields.map((field) => emitField(field, context))], doc),
    extends: struct.extends.map((parent) => refText(parent, context)),
    indexSignatures: struct.open === true ? [{ isReadonly: true, keyName: "key", returnType: "unknown" }] : [],
  };
};

export const defaultTag = (value: unknown): string => `@defaultValue \`${JSON.stringify(value)}\``;

const emitField = (field: StructMember, context: ModuleContext): PropertySignatureStructure => ({
  ...property(field.name, `${refText(field.type, context)}${field.nullable === true ? " | null" : ""}`),
  hasQuestionToken: field.optional,
  docs: docsOf(field.doc, [
    ...(field.listMapKeys === undefined ? [] : [`@listMapKeys ${field.listMapKeys.join(", ")}`]),
    ...(field.default === undefined ? [] : [defaultTag(field.default)]),
    ...(field.experimental === true ? ["@experimental"] : []),
  ]),
});

// In an open enum, `string & {}` lets editors suggest the known values although others are valid too.
const enumText = (values: Enum): string => {
  if (!values.open) return unionOf(values.values);
  return values.base === "number" ? "number" : [...values.values.map(literal), "(string & {})"].join(" | ");
};

const refText = (ref: TypeRef, context: ModuleContext): string => {
  switch (ref.kind) {
    case "string":
    case "number":
    case "boolean":
    case "unknown":
      return ref.kind;
    case "bytes":
      return "string";
    case "intOrString":
      return "number | string";
    case "object":
      return "{ readonly [key: string]: unknown }";
    case "array":
      return `readonly ${ref.nullable ? `(${refText(ref.elem, context)} | null)` : parenthesized(ref.elem, context)}[]`;
    case "map":
      return `{ readonly [key: string]: ${refText(ref.elem, context)}${ref.nullable ? " | null" : ""} }`;
    case "literals":
      return unionOf(ref.values);
    case "named":
      return ref.module === context.module ? ref.name : `${context.use(ref.module)}.${ref.name}`;
  }
};

const parenthesized = (ref: TypeRef, context: ModuleContext): string => {
  const text = refText(ref, context);
  return ref.kind === "literals" || ref.kind === "array" || ref.kind === "intOrString" ? `(${text})` : text;
};
