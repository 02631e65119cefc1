import { Document, visit } from "yaml";
import type { CustomResourceDefinition } from "./model.ts";

/**
 * Formats a CRD as YAML. Long lines are not folded, so that CEL rules and patterns can be searched for. Strings are
 * quoted if YAML 1.1, as kubectl reads it, or YAML 1.2 would read them as another type: `off`, `y`, `0o7`.
 */
export const emitCrd = (crd: CustomResourceDefinition): string => {
  const document = new Document(crd.definition, { version: "1.1", aliasDuplicateObjects: false, sortMapEntries: true });
  visit(document, {
    Scalar: (_, scalar) => {
      if (typeof scalar.value === "string" && octalOfYaml12.test(scalar.value)) scalar.type = "QUOTE_DOUBLE";
    },
  });
  // The version affects only quoting, so its directive is not needed.
  return document.toString({ lineWidth: 0, directives: false });
};

/**
 * Removes properties with names that `cdk8s import` rejects, such as `@type`, from schemas that preserve unknown
 * fields. Such fields are still stored and, where the schema says so, required.
 */
export const withImportableProperties = (definition: unknown): unknown =>
  JSON.parse(JSON.stringify(definition), (_, value: unknown) => {
    if (!preservesUnknownFields(value)) return value;
    const { properties, ...others } = value;
    const readable = Object.entries(properties).filter(([name]) => /^[\w./#,-]*$/.test(name));
    return readable.length === 0 ? others : { ...others, properties: Object.fromEntries(readable) };
  });

const preservesUnknownFields = (value: unknown): value is { readonly properties: object } =>
  typeof value === "object" &&
  value !== null &&
  "properties" in value &&
  typeof value.properties === "object" &&
  "x-kubernetes-preserve-unknown-fields" in value;

const octalOfYaml12 = /^[-+]?0o[0-7]+$/;
