// Validates, defaults and prunes an object by its CRD's OpenAPI schema, as the API server does.
import { compileDefaulter, type Defaulter } from "./defaults.ts";
import { newFindings, type SchemaProblem, type Validator } from "./problem.ts";
import { compilePruner, type Pruner } from "./pruning.ts";
import type { Schema } from "./schema.ts";
import { compileValidator } from "./validator.ts";

/** Compiles each schema object once, on first use. */
function memoized<T>(compile: (schema: Schema) => T): (schema: Schema) => T {
  const results = new WeakMap<Schema, T>();
  return (schema) => {
    let result = results.get(schema);
    if (result === undefined) {
      result = compile(schema);
      results.set(schema, result);
    }
    return result;
  };
}

const validatorOf: (schema: Schema) => Validator = memoized(compileValidator);
const defaulterOf: (schema: Schema) => Defaulter = memoized(compileDefaulter);
const prunerOf: (schema: Schema) => Pruner = memoized((schema) => compilePruner(schema, true));

/**
 * Validates a defaulted and pruned object, and returns at most 100 problems with the API server's messages. Does not evaluate CEL rules
 * (`x-kubernetes-validations`).
 */
export function validate(schema: Schema, value: unknown): readonly SchemaProblem[] {
  const findings = newFindings();
  validatorOf(schema)(value, findings);
  return findings.problems;
}

/**
 * Returns the value with the schema's defaults, as the API server stores it. A disallowed null is replaced by the default or removed. Never
 * mutates the input. Results share unchanged parts with the input, and frozen defaults with each other.
 */
export function applyDefaults(schema: Schema, value: unknown): unknown {
  return defaulterOf(schema)(value);
}

/** Fields that the schema does not know. The API server drops them; `kubectl` refuses the object. */
export function unknownFields(schema: Schema, value: unknown): readonly SchemaProblem[] {
  const findings = newFindings();
  prunerOf(schema)(value, findings);
  return findings.problems;
}

/** Returns the value without unknown fields. Never mutates the input. */
export function prune(schema: Schema, value: unknown): unknown {
  return prunerOf(schema)(value, newFindings());
}
