import { applyDefaults, formatPath, type Schema, unknownFields, validate } from "@gatewright/crd-types/schema";
import { type Fields, fieldsOf, isFields } from "../../../core/lib/index.ts";
import { type ApiViolation, metadataViolations } from "../checks/index.ts";
import { ruleProblems } from "../rules/index.ts";
import { canEvaluateCel, type ObjectProblem, type ObjectRule } from "./read-object.ts";

/** A kind that is known only by its CustomResourceDefinition. */
export type CustomKind = { readonly schema: Schema; readonly isNamespaced: boolean };

export type CustomProblem = Pick<ObjectProblem, "severity" | "rule" | "field" | "path" | "message">;

/** Validates a custom resource as the API server does. Paths are relative to the object. */
export function readCustom(object: Fields, { schema, isNamespaced }: CustomKind): readonly CustomProblem[] {
  const { status: _, ...given } = object;
  const problems: CustomProblem[] = [];
  const note = (rule: ObjectRule, violations: readonly ApiViolation[]): void => {
    for (const { path, message, isWarning } of violations)
      problems.push({
        severity: isWarning === true ? "warning" : "error",
        rule,
        field: formatPath(path),
        path,
        message,
      });
  };
  const metadataProblems = metadataViolations(given, { isNamespaced });
  note("metadata", metadataProblems);
  if (!isFields(given["metadata"] ?? {})) return problems;
  const defaulted = applyDefaults(schema, given);
  const unknown = unknownFields(schema, given);
  const schemaProblems = validate(schema, defaulted);
  note("unknown-field", unknown);
  note("schema", schemaProblems);
  if (unknown.length === 0 && canEvaluateCel(metadataProblems, schemaProblems))
    note("cel", ruleProblems(schema, fieldsOf(defaulted)));
  return problems;
}
