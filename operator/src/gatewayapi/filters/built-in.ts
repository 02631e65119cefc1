import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import { configText, sizeProblem } from "../../core/ir/index.ts";
import { parseDurationMs } from "../../core/lib/index.ts";
import type { RuleSetting } from "../views.ts";
import { translatePathRewrite } from "./path-rewrite.ts";
import { type FormProblem, translateDirectResponse, type ValueReader } from "../../filters/index.ts";

export const builtInFields = ["directResponse", "idleTimeout", "moduleOverride", "pathRewrite"] as const;

export const builtInFieldsOf = (spec: HTTPFilterSpec): readonly string[] =>
  builtInFields.filter((field) => spec[field] !== undefined);

/** The field of a problem is relative to the spec. Undefined: the spec has another form. */
export function translateBuiltIn(spec: HTTPFilterSpec, values: ValueReader): RuleSetting | FormProblem | undefined {
  const { directResponse, idleTimeout, pathRewrite } = spec;
  if (directResponse !== undefined) {
    const answer = translateDirectResponse(directResponse, values);
    return "message" in answer ? within("directResponse", answer) : answer;
  }
  if (idleTimeout !== undefined) return { form: "idleTimeout", timeoutMs: parseDurationMs(idleTimeout) ?? 0 };
  if (spec.moduleOverride !== undefined) {
    const { filterConfig, ...target } = spec.moduleOverride;
    const config = configText(filterConfig);
    return sizeProblem(config, "moduleOverride.filterConfig") ?? { form: "moduleOverride", ...target, config };
  }
  if (pathRewrite === undefined) return undefined;
  const path = translatePathRewrite(pathRewrite);
  return "message" in path ? within("pathRewrite", path) : { form: "pathRewrite", path };
}

const within = (form: string, { field, message }: FormProblem): FormProblem => ({ field: `${form}.${field}`, message });
