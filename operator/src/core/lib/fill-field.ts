/** Splits a path into steps: `a.b[0].c` gives `a`, `b`, 0 and `c`. */
export const stepsOfField = (path: string): readonly (string | number)[] =>
  [...path.matchAll(/[^.[\]]+/g)].map(([step], index) => (index > 0 && /^\d+$/.test(step) ? Number(step) : step));

/** Sets the field at a path in a JSON object, creating its parents. Returns why it cannot; `name` names the root. */
export function fillField(
  root: object,
  name: string,
  steps: readonly (string | number)[],
  value: string,
): string | undefined {
  let here: unknown = root;
  for (const [index, step] of steps.entries()) {
    if (typeof step === "string" && ["__proto__", "constructor", "prototype"].includes(step)) return "is not a field";
    if (typeof here !== "object" || here === null || Array.isArray(here) !== (typeof step === "number"))
      return `does not fit ${name}: ${steps.slice(0, index).join(".")} has another type`;
    if (typeof step === "number" && Array.isArray(here) && step > here.length) return "leaves a gap in a list";
    const present: unknown = Reflect.get(here, step);
    if (index === steps.length - 1) {
      if (present !== undefined) return `has a value in ${name}, too`;
      Reflect.set(here, step, value);
      return undefined;
    }
    const next = present ?? (typeof steps[index + 1] === "number" ? [] : {});
    if (present === undefined) Reflect.set(here, step, next);
    here = next;
  }
  return "is not a field";
}
