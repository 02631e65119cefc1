import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import type { PathChange } from "../../core/ir/index.ts";
import { parseDurationMs } from "../duration.ts";
import { configText, sizeProblem } from "../extensions/config-text.ts";
import { translatePathRewrite } from "./forms/path-rewrite.ts";
import { type CallingFilter, translateErrorPages, translateForwardAuth } from "./forms/server-calls.ts";
import type { FormProblem } from "./forms/typed-form.ts";

/** A typed form that has no opaque form: a setting of the route, or a filter of our own. */
export type BuiltIn = RuleSetting | { readonly form: "errorPages" | "forwardAuth"; readonly filter: CallingFilter };

export type RuleSetting =
  | { readonly form: "moduleOverride"; readonly name: string; readonly namespace?: string; readonly config: string }
  | { readonly form: "pathRewrite"; readonly path: PathChange }
  | { readonly form: "idleTimeout"; readonly timeoutMs: number };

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
