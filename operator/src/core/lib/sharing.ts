type PlainObject = Record<string, unknown>;

/**
 * Saves memory for a series of similar values, such as routes with the same parents, matches and conditions. The
 * function returns an equal value that reuses all equal parts of the previous one. Nobody may mutate the values.
 */
export function createStructuralSharing(): <T>(value: T) => T {
  let previous: unknown;
  return <T>(value: T) => {
    previous = share(previous, value);
    return previous as T;
  };
}

function share(previous: unknown, value: unknown): unknown {
  if (typeof value !== "object" || previous === value) return value;
  if (Array.isArray(value)) return Array.isArray(previous) ? shareItems(previous, value) : value;
  return isPlain(previous) && isPlain(value) ? shareFields(previous, value) : value;
}

function shareItems(previous: readonly unknown[], value: readonly unknown[]): readonly unknown[] {
  let copy: unknown[] | undefined;
  let isEqual = previous.length === value.length;
  for (let index = 0; index < value.length; index++) {
    const item = share(previous[index], value[index]);
    isEqual &&= Object.is(item, previous[index]);
    if (item === value[index]) continue;
    copy ??= value.slice();
    copy[index] = item;
  }
  return isEqual ? previous : (copy ?? value);
}

/**
 * Shares the unchanged fields of an object. It works on lists of fields, because objects of so many different shapes
 * are slow to read by name, and `for…in` makes V8 deoptimize again and again.
 */
function shareFields(previous: PlainObject, value: PlainObject): PlainObject {
  const names = Object.keys(value);
  // The order of the fields must be the same too, because it shows in hashes and output.
  const hasSameNames = areIdentical(names, Object.keys(previous));
  const previousValues = hasSameNames ? Object.values(previous) : names.map((name) => previous[name]);
  const currentValues = Object.values(value);
  const sharedValues = shareItems(previousValues, currentValues);
  if (hasSameNames && sharedValues === previousValues) return previous;
  if (sharedValues === currentValues) return value;
  const result = { ...value };
  for (const [index, name] of names.entries())
    if (sharedValues[index] !== currentValues[index]) result[name] = sharedValues[index];
  return result;
}

const areIdentical = (left: readonly string[], right: readonly string[]): boolean =>
  left.length === right.length && left.every((name, index) => name === right[index]);

const isPlain = (value: unknown): value is PlainObject =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
