import { applyDefaults, type Path, prune, type Schema, unknownFields, validate } from "../schema/index.ts";
import { labelViolations, subdomainViolations } from "../names.ts";
import { problemAt, ruleProblems } from "./rules.ts";
import { isFields } from "./values.ts";

/** Why an API server would refuse an object. */
export type ObjectProblem = {
  readonly path: Path;
  /** The API server's full message, including the path. */
  readonly message: string;
};

export type ObjectOptions = {
  /** Whether unknown fields are rejected, as by `kubectl` (the default), or dropped, as by the API server. */
  readonly unknownFields?: "refuse" | "drop";
};

/** Returns the object as an API server would store it: pruned and defaulted. */
export const completeObject = (schema: Schema, object: unknown): unknown =>
  applyDefaults(schema, prune(schema, object));

/** Validates a new object as an API server does: its metadata, schema and CEL rules. */
export function objectProblems(
  schema: Schema,
  isNamespaced: boolean,
  object: unknown,
  options: ObjectOptions = {},
): readonly ObjectProblem[] {
  const unknown = options.unknownFields === "drop" ? [] : unknownFields(schema, object);
  const whole = completeObject(schema, object);
  const found: readonly ObjectProblem[] = [
    ...unknown,
    ...metadataProblems(whole, isNamespaced),
    ...validate(schema, whole),
  ];
  // CEL rules assume a valid shape, so they run only if nothing but unknown fields has been found.
  return found.length > unknown.length || !isFields(whole) ? found : [...found, ...ruleProblems(schema, whole)];
}

function metadataProblems(object: unknown, isNamespaced: boolean): readonly ObjectProblem[] {
  const metadata = isFields(object) ? object["metadata"] : undefined;
  if (!isFields(metadata)) return [problemAt(["metadata"], "Required value")];
  const { name, generateName, namespace } = metadata;
  const invalid = (field: string, value: string, faults: readonly string[]) =>
    faults.map((fault) => problemAt(["metadata", field], `Invalid value: ${JSON.stringify(value)}: ${fault}`));
  const hasName = typeof name === "string" && name !== "";
  const mayDoWithout = typeof generateName === "string" && generateName !== "";
  return [
    ...(hasName ? invalid("name", name, subdomainViolations(name)) : []),
    ...(hasName || mayDoWithout
      ? []
      : [problemAt(["metadata", "name"], "Required value: name or generateName is required")]),
    ...(typeof namespace !== "string" || namespace === ""
      ? []
      : isNamespaced
        ? invalid("namespace", namespace, labelViolations(namespace))
        : [problemAt(["metadata", "namespace"], "Forbidden: not allowed on this type")]),
  ];
}
