import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import { configText, sizeProblem } from "../../core/ir/index.ts";
import { parseDurationMs } from "../../core/lib/index.ts";
import type { BuiltIn, CallingFilter } from "../views.ts";
import { translatePathRewrite } from "./forms/path-rewrite.ts";
import { translateErrorPages, translateForwardAuth } from "./forms/server-calls.ts";
import type { FormProblem } from "../../filters/index.ts";

export const builtInFields = ["errorPages", "forwardAuth", "idleTimeout", "moduleOverride", "pathRewrite"] as const;

export const builtInFieldsOf = (spec: HTTPFilterSpec): readonly string[] =>
  builtInFields.filter((field) => spec[field] !== undefined);

/** The field of a problem is relative to the spec. Undefined: the spec has another form. */
export function translateBuiltIn(spec: HTTPFilterSpec): BuiltIn | FormProblem | undefined {
  const { errorPages, forwardAuth, idleTimeout, pathRewrite } = spec;
  if (errorPages !== undefined) return calling("errorPages", translateErrorPages(errorPages));
  if (forwardAuth !== undefined) return calling("forwardAuth", translateForwardAuth(forwardAuth));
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

const calling = (form: "errorPages" | "forwardAuth", filter: CallingFilter | FormProblem): BuiltIn | FormProblem =>
  "message" in filter ? within(form, filter) : { form, filter };

const within = (form: string, { field, message }: FormProblem): FormProblem => ({ field: `${form}.${field}`, message });
