// Generates the factories of `FilterConfig`, one for each typed form of an HTTPFilter: a field such as `jwt` that
// configures one kind of filter. The opaque form has raw Envoy configuration instead.
import { CodegenError } from "../step.ts";
import { createTypeLookup } from "./emit-inputs.ts";
import type { ApiModel } from "./model.ts";
import { constant, importFrom, importTypes, multilineLiteral, type SourceStatement, typeAlias } from "./source.ts";
import { docsOf, literal } from "./text.ts";

const module = "config/v1";

const opaqueFields = ["filter", "typedConfig", "backendRef", "valuesFrom"];

/** The fields of which the CEL rule of HTTPFilterSpec demands exactly one. */
function filterFormFields({ schemas }: ApiModel): ReadonlySet<string> {
  const rule = /"rule":"(\[has\(self\.(?:filter|typedConfig)\)[^"]*)\.exists_one/.exec(
    JSON.stringify(schemas["HTTPFilter"]),
  );
  if (rule === null) throw new CodegenError("HTTPFilterSpec has no CEL rule that demands exactly one form");
  return new Set(rule[1]?.match(/(?<=self\.)\w+/g));
}

export function emitFilterForms(model: ApiModel): readonly SourceStatement[] {
  const types = createTypeLookup(model);
  const formFields = filterFormFields(model);
  const fields = types.fieldsOf({ kind: "named", module, name: "HTTPFilterSpec" });
  const typedFields = fields.filter(({ name }) => !opaqueFields.includes(name));
  const placement = typedFields.filter(({ name }) => !formFields.has(name)).map(({ name }) => name);
  const factories = typedFields
    .filter(({ name }) => formFields.has(name))
    .map(({ name, doc, type }) => {
      const members = types.fieldsOf(type);
      const fallback = members.length > 0 && members.every(({ optional }) => optional) ? " = {}" : "";
      const parameter = `${name}: NonNullable<inputs.HTTPFilterSpec[${literal(name)}]>${fallback}`;
      const body = `toPlain(${literal(`FilterConfig.${name}`)}, inputs.HTTPFilterSpec, { ${name} })`;
      return `/** ${docsOf(doc).join("").replaceAll("\n", "\n * ")} */\n${name}: (${parameter}): FilterForm => ${body}`;
    });
  return [
    importTypes(`@gatewright/crd-types/${module}`, "HTTPFilterSpec"),
    importFrom("../resolve.ts", { namedImports: ["toPlain"] }),
    importFrom(`./inputs/${module}.ts`, { namespaceImport: "inputs" }),
    constant(
      "placementFields",
      `${JSON.stringify(placement)} as const`,
      "The fields of an HTTPFilter that say where it applies.",
    ),
    typeAlias(
      "FilterForm",
      "Omit<HTTPFilterSpec, (typeof placementFields)[number]>",
      "The fields of an HTTPFilter that say what it does.",
    ),
    constant("typedForms", multilineLiteral("{", factories, "}")),
  ];
}
