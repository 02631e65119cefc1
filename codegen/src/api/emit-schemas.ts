import { constant, importTypes, jsonParseExpression, type SourceStatement, typeAlias, unionOf } from "./source.ts";

type SchemasByKind = { readonly [kind: string]: unknown };

/** The generated module `schemas`. `overlaid` has the variants with unreleased Gateway API fields (codegen/overlay.md). */
export const emitSchemas = (schemas: SchemasByKind, overlaid: SchemasByKind = {}): readonly SourceStatement[] => [
  importTypes("../../schema/index.ts", "Schema"),
  importTypes("./kinds.ts", "KindName"),
  typeAlias(
    "SchemaKindName",
    `Extract<KindName, ${unionOf(Object.keys(schemas).toSorted())}>`,
    "The kinds that have a schema: those with a CRD, and the built-in ones that are read from files.",
  ),
  constant(
    "schemas",
    jsonParseExpression(sorted(schemas)),
    "Schemas by the id of the kind, in the version of the table of kinds; for the Gateway API, of the experimental channel.",
    "{ readonly [Name in SchemaKindName]: Schema }",
  ),
  constant(
    "overlaySchemas",
    jsonParseExpression(sorted(overlaid)),
    "Schemas of the kinds that the overlay of the Gateway API's types changes.",
    "{ readonly [Name in SchemaKindName]?: Schema }",
  ),
];

const sorted = (schemas: SchemasByKind): SchemasByKind =>
  Object.fromEntries(
    Object.keys(schemas)
      .toSorted()
      .map((id) => [id, schemas[id]]),
  );
