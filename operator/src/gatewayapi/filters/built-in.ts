// Translates the built-in HTTPFilters, which set a property of their rule, such as `idleTimeout`, and add no filter.
import type { HTTPFilterSpec, PathRewrite } from "@gatewright/crd-types/config/v1";
import { configSizeProblem, maxRegexProgramSize, moduleConfigOf, type PathChange } from "../../core/ir/index.ts";
import { fieldOf } from "../../core/lib/index.ts";
import { isAbsolutePath } from "../../core/envoy-facts/index.ts";
import { normalPathRegex } from "../normal-path.ts";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import { parseRegex, regexProblem } from "../../core/regex/index.ts";
import { directResponseFilters, type FormProblem, type ValueReader } from "../../filters/index.ts";
import type { RuleSetting } from "../views.ts";

export const builtInFields = [
  ...directResponseFilters.map(({ name }) => name),
  "idleTimeout",
  "moduleOverride",
  "pathRewrite",
];

export const builtInFieldsOf = (spec: HTTPFilterSpec): readonly string[] =>
  builtInFields.filter((field) => fieldOf(spec, field) !== undefined);

/** Undefined for any other HTTPFilter. The field of a problem is relative to the spec. */
export function translateBuiltIn(spec: HTTPFilterSpec, values: ValueReader): RuleSetting | FormProblem | undefined {
  for (const filter of directResponseFilters) {
    const response = filter.answerIn?.(spec, values);
    if (response)
      return "message" in response
        ? prefixProblemField(filter.name, response)
        : { form: "answer", filter: filter.name, ...response };
  }
  const { idleTimeout, pathRewrite } = spec;
  if (idleTimeout !== undefined) return { form: "idleTimeout", timeoutMs: parseDurationMs(idleTimeout) ?? 0 };
  if (spec.moduleOverride !== undefined) {
    const { filterConfig: _, filterConfigText: _text, ...target } = spec.moduleOverride;
    const { field, text: config } = moduleConfigOf(spec.moduleOverride);
    return configSizeProblem(config, `moduleOverride.${field}`) ?? { form: "moduleOverride", ...target, config };
  }
  if (pathRewrite === undefined) return undefined;
  const path = translatePathRewrite(pathRewrite);
  return "message" in path ? prefixProblemField("pathRewrite", path) : { form: "pathRewrite", path };
}

const prefixProblemField = (form: string, { field, message }: FormProblem): FormProblem => ({
  field: `${form}.${field}`,
  message,
});

const groupReferencePattern = /\$(.?)/g;

function translatePathRewrite({ pattern: declaredPattern, replacement }: PathRewrite): PathChange | FormProblem {
  const regex = parseRegex(declaredPattern);
  if (regex.kind === "invalid") return { field: "pattern", message: regex.message };
  // Envoy replaces each match, so the pattern must cover the whole path.
  const pattern = `^.*?(?:${normalPathRegex(declaredPattern)}).*$`;
  const problem = regexProblem(pattern, maxRegexProgramSize);
  if (problem !== undefined) return { field: "pattern", message: problem };
  const message = replacementProblem(replacement, regex.groups);
  if (message !== undefined) return { field: "replacement", message };
  const substitution = replacement
    .replaceAll("\\", String.raw`\\`)
    .replaceAll(groupReferencePattern, (_, group: string) => (group === "$" ? "$" : `\\${group}`));
  return { kind: "regex", pattern, substitution };
}

function replacementProblem(replacement: string, groups: number): string | undefined {
  for (const [text, group = ""] of replacement.matchAll(groupReferencePattern)) {
    if (!/[1-9$]/.test(group)) return `${text} is not a capture group: write $1 to $9, or $$ for a dollar sign`;
    if (Number(group) > groups) return `the pattern has no capture group ${text}`;
  }
  return isAbsolutePath(replacement)
    ? undefined
    : `${JSON.stringify(replacement)} is not an absolute path without query and fragment`;
}
