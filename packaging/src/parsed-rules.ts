// An esbuild plugin that parses the CEL rules of our CRDs and of protovalidate at the build. Parsing them took a sixth of
// a small `check`. Any other expression, such as a rule of a user's CRD, still goes to the library's parser.
import { serialize } from "node:v8";
import { deflateRawSync } from "node:zlib";
import { parse } from "@bufbuild/cel";
import { getOption } from "@bufbuild/protobuf";
import { file_buf_validate_validate, predefined } from "@bufbuild/protovalidate/gen/buf/validate/validate_pb.js";
import type { Plugin } from "esbuild";
import { overlaySchemas, schemas } from "../../crd-types/src/generated/api/schemas.ts";

function crdExpressions(): readonly string[] {
  const found: string[] = [];
  JSON.stringify([schemas, overlaySchemas], (key, value: unknown) => {
    if ((key === "rule" || key === "messageExpression") && typeof value === "string") found.push(value);
    return value;
  });
  return found;
}

const protovalidateExpressions = (): readonly string[] =>
  file_buf_validate_validate.messages
    .flatMap(({ fields }) => fields)
    .flatMap((field) => getOption(field, predefined).cel.map(({ expression }) => expression));

/** Each has a table of its own, so that a command loads protovalidate's only with that library. */
const evaluators = [
  { name: "crds", importer: /[/\\]crd-types[/\\]src[/\\]rules[/\\]/, expressions: crdExpressions },
  { name: "protovalidate", importer: /[/\\]@bufbuild[/\\]protovalidate[/\\]/, expressions: protovalidateExpressions },
];

/** The evaluators read no positions in the source, so these are left out. */
function pack(expression: string): string {
  const { sourceInfo: _, ...parsed } = parse(expression);
  return deflateRawSync(serialize(parsed)).toString("base64");
}

/** The library, with a `parse` that knows these expressions. */
const libraryKnowing = (expressions: readonly string[]): string => `
  import { deserialize } from "node:v8";
  import { inflateRawSync } from "node:zlib";
  import { parse as parseText } from "@bufbuild/cel";
  export * from "@bufbuild/cel";
  const known = new Map(${JSON.stringify([...new Set(expressions)].map((each) => [each, pack(each)]))});
  export const parse = (text) =>
    known.has(text) ? deserialize(inflateRawSync(Buffer.from(known.get(text), "base64"))) : parseText(text);`;

const namespace = "parsed-rules";

export const parsedRules: Plugin = {
  name: "parsed rules",
  setup: (bundler) => {
    bundler.onResolve({ filter: /^@bufbuild\/cel$/ }, ({ importer }) => {
      const evaluator = evaluators.find((each) => each.importer.test(importer));
      return evaluator && { path: evaluator.name, namespace };
    });
    for (const { name, expressions } of evaluators)
      bundler.onLoad({ filter: new RegExp(`^${name}$`), namespace }, () => ({
        contents: libraryKnowing(expressions()),
        resolveDir: import.meta.dirname,
      }));
  },
};
