type Parts = Record<string, unknown>;

/**
 * Saves memory for a series of similar values, such as routes with the same parents, matches and conditions. The
 * function returns an equal value that reuses all equal parts of the previous one. Nobody may mutate the values.
 */
export function createSharing(): <T>(value: T) => T {
  let previous: unknown;
  return <T>(value: T) => {
    previous = share(previous, value);
    return previous as T;
  };
}

function share(previous: unknown, value: unknown): unknown {
  if (Object.is(previous, value)) return previous;
  if (Array.isArray(previous) && Array.isArray(value)) return shareItems(previous, value);
  return isPlain(previous) && isPlain(value) ? shareFields(previous, value) : value;
}

function shareItems(previous: readonly unknown[], value: readonly unknown[]): readonly unknown[] {
  const items = value.map((item, index) => share(previous[index], item));
  if (areIdentical(items, previous)) return previous;
  return areIdentical(items, value) ? value : items;
}

function shareFields(previous: Parts, value: Parts): Parts {
  const names = Object.keys(value);
  let result = value;
  let isEqual = true;
  for (const name of names) {
    const part = share(previous[name], value[name]);
    isEqual &&= Object.is(part, previous[name]);
    if (Object.is(part, value[name])) continue;
    if (result === value) result = { ...value };
    result[name] = part;
  }
  // The order of fields shows in hashes and output.
  return isEqual && areIdentical(names, Object.keys(previous)) ? previous : result;
}

const areIdentical = (left: readonly unknown[], right: readonly unknown[]): boolean =>
  left.length === right.length && left.every((item, index) => Object.is(item, right[index]));

const isPlain = (value: unknown): value is Parts =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
