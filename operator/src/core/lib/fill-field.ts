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
  let parent: unknown = root;
  for (const [index, step] of steps.entries()) {
    if (typeof step === "string" && ["__proto__", "constructor", "prototype"].includes(step)) return "is not a field";
    if (typeof parent !== "object" || parent === null || Array.isArray(parent) !== (typeof step === "number"))
      return `does not fit ${name}: ${steps.slice(0, index).join(".")} has another type`;
    if (typeof step === "number" && Array.isArray(parent) && step > parent.length) return "leaves a gap in a list";
    const existing: unknown = Reflect.get(parent, step);
    if (index === steps.length - 1) {
      if (existing !== undefined) return `has a value in ${name}, too`;
      Reflect.set(parent, step, value);
      return undefined;
    }
    const next = existing ?? (typeof steps[index + 1] === "number" ? [] : {});
    if (existing === undefined) Reflect.set(parent, step, next);
    parent = next;
  }
  return "is not a field";
}
