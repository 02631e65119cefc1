// Warns of paths in the wrong syntax for their type of match, such as `/api/*` or `/users/:id` in a prefix.
import { type Problem, warningOf } from "../problem.ts";

export function pathSyntaxWarnings(value: string, isRegex: boolean, field: string): readonly Problem[] {
  const found = isRegex ? globInRegex(value) : patternInPath(value);
  return found ? [{ ...warningOf("literal-path", found.message, field), ...found }] : [];
}

type PathMistake = Pick<Problem, "message" | "hint">;

function patternInPath(value: string): PathMistake | undefined {
  const [pattern] = /\*|\.\+|(?<=\/):[A-Za-z_]\w*/.exec(value) ?? [];
  if (pattern === undefined) return undefined;
  const [, prefix] = /^([^*:(]*?)\/?\(?(?:\.?\*+|\.\+)\)?$/.exec(value) ?? [];
  const regex = value.replaceAll(/(?<=\/):[A-Za-z_]\w*/g, "[^/]+").replaceAll(/(?<!\.)\*+/g, ".*");
  return {
    message: `${pattern} is not a wildcard here: this type of match compares these characters literally`,
    hint:
      prefix === undefined
        ? `the regular expression ${regex} matches any text there`
        : `the prefix ${prefix || "/"} matches all paths below it`,
  };
}

function globInRegex(value: string): PathMistake | undefined {
  if (/^\^?[a-z]{2}[^|]*$/i.test(value))
    return { message: "it matches no path: the regex must match the whole path, which starts with /" };
  if (!/^[\w/-]*\/\*$/.test(value)) return undefined;
  return {
    message: "/* matches only slashes in a regular expression",
    hint: `the prefix ${value.slice(0, -2) || "/"} matches all paths below it`,
  };
}
