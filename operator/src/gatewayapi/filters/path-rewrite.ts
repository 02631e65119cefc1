import type { PathRewrite } from "@gatewright/crd-types/config/v1";
import { maxRegexProgramSize, type PathChange } from "../../core/ir/index.ts";
import { isAbsolutePath, normalPathRegex, parseRegex, regexProblem } from "../../core/lib/index.ts";
import type { FormProblem } from "../../filters/index.ts";

const reference = /\$(.?)/g;

export function translatePathRewrite({ pattern: stated, replacement }: PathRewrite): PathChange | FormProblem {
  const regex = parseRegex(stated);
  if (regex.kind === "invalid") return { field: "pattern", message: regex.message };
  // Envoy replaces each match, so the pattern must cover the whole path.
  const pattern = `^.*?(?:${normalPathRegex(stated)}).*$`;
  const problem = regexProblem(pattern, maxRegexProgramSize);
  if (problem !== undefined) return { field: "pattern", message: problem };
  const message = replacementProblem(replacement, regex.groups);
  if (message !== undefined) return { field: "replacement", message };
  const substitution = replacement
    .replaceAll("\\", String.raw`\\`)
    .replaceAll(reference, (_, group: string) => (group === "$" ? "$" : `\\${group}`));
  return { kind: "regex", pattern, substitution };
}

function replacementProblem(replacement: string, groups: number): string | undefined {
  for (const [text, group = ""] of replacement.matchAll(reference)) {
    if (!/[1-9$]/.test(group)) return `${text} is not a capture group: write $1 to $9, or $$ for a dollar sign`;
    if (Number(group) > groups) return `the pattern has no capture group ${text}`;
  }
  return isAbsolutePath(replacement)
    ? undefined
    : `${JSON.stringify(replacement)} is not an absolute path without query and fragment`;
}
