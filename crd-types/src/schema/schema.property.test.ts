// Validation returns a list of problems for any schema and value.
import assert from "node:assert/strict";
import fc from "fast-check";
import { fuzz, patternTokens, repeated, textOf } from "../../../test/support/fuzz.ts";
import { applyDefaults, prune, type Schema, unknownFields, validate } from "./index.ts";
import { compilePattern, PatternError } from "./pattern.ts";

const expressions = textOf(...patternTokens, "\\P{Greek}", "\\x{FFFFFF}", "()");

const count = fc.nat({ max: 3 });
const field = fc.constantFrom("a", "b", "metadata", "kind", "__proto__", "constructor");
const type = fc.constantFrom("string", "integer", "number", "boolean", "array", "object");
const { schema } = fc.letrec<{ schema: Schema }>((tie) => ({
  schema: fc.oneof(
    { maxDepth: 3 },
    fc.record({ type }, { requiredKeys: [] }),
    fc.record(
      {
        type,
        format: fc.constantFrom(
          "byte",
          "date-time",
          "duration",
          "email",
          "hostname",
          "int32",
          "uri",
          "cidr",
          "ipv6",
          "mac",
          "x",
        ),
        nullable: fc.boolean(),
        default: fc.jsonValue(),
        enum: fc.array(fc.jsonValue(), { maxLength: 3 }),
        minLength: count,
        maxLength: count,
        pattern: fc.constantFrom("^a*$", "b|^$", "\\pL{2}"),
        minimum: fc.integer(),
        multipleOf: fc.constantFrom(1, 0.1, 3),
        items: tie("schema"),
        minItems: count,
        maxItems: count,
        uniqueItems: fc.boolean(),
        properties: fc.dictionary(field, tie("schema"), { maxKeys: 3 }),
        additionalProperties: fc.oneof(fc.boolean(), tie("schema")),
        required: fc.array(field, { maxLength: 2 }),
        maxProperties: count,
        anyOf: fc.array(tie("schema"), { maxLength: 2 }),
        oneOf: fc.array(tie("schema"), { maxLength: 2 }),
        not: tie("schema"),
        "x-kubernetes-int-or-string": fc.boolean(),
        "x-kubernetes-preserve-unknown-fields": fc.boolean(),
        "x-kubernetes-embedded-resource": fc.boolean(),
        "x-kubernetes-list-type": fc.constantFrom("set", "map", "atomic"),
        "x-kubernetes-list-map-keys": fc.array(field, { maxLength: 2 }),
      },
      { requiredKeys: [] },
    ),
  ),
}));

const text = fc.oneof(
  fc.string(),
  fc.constantFrom("a@b.c", "1h30m", "2020-02-30T00:00:00Z", "::1/64", "AAA=", "http://[::1"),
);
const { value } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { withCrossShrink: true, maxDepth: 4 },
    fc.oneof(fc.constant(null), fc.boolean(), fc.integer(), fc.double(), text),
    fc.array(tie("value"), { maxLength: 4 }),
    fc.dictionary(field, tie("value"), { maxKeys: 4 }),
  ),
}));

describe("arbitrary schemas", function () {
  this.timeout(60_000);
  it("validate any value without mutating it", () =>
    fuzz(fc.tuple(schema, value), ([one, given]) => {
      const before = JSON.stringify(given);
      const defaulted = applyDefaults(one, given);
      const pruned = prune(one, defaulted);
      assert.deepEqual(unknownFields(one, pruned), []);
      assert.ok(validate(one, pruned).length <= 1_000);
      assert.equal(JSON.stringify(given), before);
    }));

  it("have formats that handle any text", () => {
    const formats = [
      "byte",
      "cidr",
      "date",
      "date-time",
      "duration",
      "email",
      "hostname",
      "ipv4",
      "ipv6",
      "mac",
      "uri",
      "uuid",
    ];
    const parts = textOf(
      "1",
      "a",
      ".",
      ":",
      "/",
      "-",
      "@",
      "<",
      ">",
      "T",
      "Z",
      "h",
      "ms",
      "=",
      "%",
      "[",
      "]",
      " ",
      "\n",
      "ä",
    );
    fuzz(fc.tuple(fc.constantFrom(...formats), fc.oneof(parts, repeated(parts))), ([format, one]) => {
      validate({ type: "string", format }, one);
    });
  });

  it("have patterns that are rejected or match in linear time", () =>
    fuzz(
      fc.tuple(
        fc.oneof({ weight: 9, arbitrary: expressions }, { weight: 1, arbitrary: repeated(expressions) }),
        expressions,
      ),
      ([pattern, one]) => {
        try {
          compilePattern(pattern).test(one.repeat(10));
        } catch (error) {
          assert.ok(error instanceof PatternError, String(error));
        }
      },
    ));
});
