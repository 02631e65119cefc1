// What a release offered and later code lacks.
import type { Commands } from "./commands.ts";
import type { Exports } from "./exports.ts";
import { typeBreaks } from "./type-breaks.ts";

export const isOfOperator = (importPath: string): boolean => importPath.startsWith("@gatewright/operator/");

export const lostNames = (released: Exports, later: Exports): readonly string[] =>
  Object.entries(released.paths).flatMap(([importPath, names]) => {
    const kept = later.paths[importPath];
    if (kept === undefined) return [importPath];
    return Object.entries(names).flatMap(([name, old]) =>
      (["value", "type"] as const)
        .filter((meaning) => meaning in old && kept[name]?.[meaning] === undefined)
        .map((meaning) => `${importPath}: the ${meaning} ${name}`),
    );
  });

export const lostFlags = (released: Commands, later: Commands): readonly string[] =>
  Object.entries(released).flatMap(([command, flags]) => {
    const kept = later[command];
    return kept ? flags.filter((flag) => !kept.includes(flag)).map((flag) => `${command} ${flag}`) : [command];
  });

/** Where two releases disagree about a type of the operator, the newer one holds. */
export function changedTypes(released: Exports, newest: Exports, later: Exports): readonly string[] {
  const breaks = [...typeBreaks(released, later, isOfOperator)];
  const mayBeSettled = breaks.some(([, message]) => isOfOperator(message));
  const settled = mayBeSettled ? typeBreaks(released, newest, isOfOperator) : undefined;
  return breaks.filter(([key, message]) => !settled?.has(key) || !isOfOperator(message)).map(([, message]) => message);
}
