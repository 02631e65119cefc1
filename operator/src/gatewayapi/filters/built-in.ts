import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import { moduleConfigOf, sizeProblem } from "../../core/ir/index.ts";
import { fieldOf, parseDurationMs } from "../../core/lib/index.ts";
import type { RuleSetting } from "../views.ts";
import { translatePathRewrite } from "./path-rewrite.ts";
import { answeringFilters, type FormProblem, type ValueReader } from "../../filters/index.ts";

export const builtInFields = [
  ...answeringFilters.map(({ name }) => name),
  "idleTimeout",
  "moduleOverride",
  "pathRewrite",
];

export const builtInFieldsOf = (spec: HTTPFilterSpec): readonly string[] =>
  builtInFields.filter((field) => fieldOf(spec, field) !== undefined);

/**
 * Translates an HTTPFilter that sets a property of its rule, such as `idleTimeout`, rather than adding an Envoy filter.
 * Returns undefined for any other HTTPFilter. The field of a problem is relative to the spec.
 */
export function translateBuiltIn(spec: HTTPFilterSpec, values: ValueReader): RuleSetting | FormProblem | undefined {
  for (const filter of answeringFilters) {
    const answer = filter.answerIn?.(spec, values);
    if (answer)
      return "message" in answer ? within(filter.name, answer) : { form: "answer", filter: filter.name, ...answer };
  }
  const { idleTimeout, pathRewrite } = spec;
  if (idleTimeout !== undefined) return { form: "idleTimeout", timeoutMs: parseDurationMs(idleTimeout) ?? 0 };
  if (spec.moduleOverride !== undefined) {
    const { filterConfig: _, filterConfigText: _text, ...target } = spec.moduleOverride;
    const { field, text: config } = moduleConfigOf(spec.moduleOverride);
    return sizeProblem(config, `moduleOverride.${field}`) ?? { form: "moduleOverride", ...target, config };
  }
  if (pathRewrite === undefined) return undefined;
  const path = translatePathRewrite(pathRewrite);
  return "message" in path ? within("pathRewrite", path) : { form: "pathRewrite", path };
}

const within = (form: string, { field, message }: FormProblem): FormProblem => ({ field: `${form}.${field}`, message });
