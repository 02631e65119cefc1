import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { ExtensionConfig } from "../../core/ir/index.ts";
import { isEnvoyFilter, placeholderProvider } from "../../filters/index.ts";
import type { ExtensionCheck } from "../inputs.ts";
import type { Problem } from "../problem.ts";
import { chainConflicts } from "./chain-conflicts.ts";
import { translateFilter } from "./filters.ts";
import { formWarnings, targetsWithFields } from "./form.ts";
import { misplacedFilterProblem, unenforceableTargets, unsupportedTargets, withUnprotectedNote } from "./targets.ts";
import { isOfFilledField } from "./values-from.ts";
import type { RecordingValueReader } from "./values.ts";

/** The result of validating an HTTPFilter alone, without Services, Secrets and classes. */
export type FilterValidation = {
  /** The problems that make the HTTPFilter unusable for every Gateway. */
  readonly problems: readonly Omit<Problem, "reason">[];
  /** Parts without effect. */
  readonly warnings: readonly Problem[];
  /** Envoy's configuration; undefined if it is invalid. */
  readonly config?: ExtensionConfig;
};

/** Validates an HTTPFilter by itself. `older` are the HTTPFilters that take precedence in a conflict. */
export function validateFilter(
  filter: HTTPFilter,
  check: ExtensionCheck,
  older: readonly HTTPFilter[],
): FilterValidation {
  const { spec } = filter;
  const externalFields = new Set<string>();
  const view = translateFilter(filter, check, stubReader(externalFields));
  const isOfValue = (field = "") =>
    externalFields.has(field) || (spec.valuesFrom ?? []).some((value) => isOfFilledField(value, field));
  const configProblems = view.kind === "invalid" ? view.problems.filter(({ field }) => !isOfValue(field)) : [];
  const unsupported = [
    ...unsupportedTargets(filter).map((problem) => withUnprotectedNote(filter, problem)),
    ...unenforceableTargets(filter),
  ];
  const isWithoutTarget = unsupported.length > 0 && unsupported.length === targetsWithFields(spec).length;
  const targetProblems = [...(isWithoutTarget ? unsupported : []), ...chainConflicts(filter, older)];
  return {
    problems: [...configProblems, ...targetProblems, misplacedFilterProblem(filter) ?? []].flat(),
    warnings: [...(isWithoutTarget ? [] : unsupported), ...formWarnings(spec)],
    ...(view.kind === "valid" && isEnvoyFilter(view) && { config: view.config }),
  };
}

/**
 * A reader of values that reads nothing, and only records the fields that ask for one. Secrets and ConfigMaps can be
 * created or changed later, so only the filter's status reports their problems.
 */
const stubReader = (fields: Set<string>): RecordingValueReader => ({
  problems: [],
  warnings: [],
  provider: placeholderProvider,
  text: (_, field) => {
    fields.add(field);
    return "";
  },
  entries: (_, field) => {
    fields.add(field);
    return {};
  },
});
