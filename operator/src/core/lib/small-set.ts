/**
 * A set for few items that needs almost no memory while it has at most one. A graph of 10,000 routes has 400,000 of
 * them, and an empty `Set` takes 200 bytes. Items must not be arrays, sets or undefined.
 */
export type SmallSet<T extends object | string> = undefined | T | readonly T[] | Set<T>;

/** Above this size a `Set` is faster than a list. */
const maxListed = 16;

/** Makes a `SmallSet` of a list without looking for duplicates, so use it only for a set that is just iterated. */
export const smallSetOf = <T extends object | string>(items: readonly T[]): SmallSet<T> =>
  items.length > 1 ? withoutSpareCapacity(items) : items[0];

/** Adds an item. The result replaces `few`, which must not be used any more. */
export function withItem<T extends object | string>(few: SmallSet<T>, item: T): SmallSet<T> {
  if (few === undefined) return item;
  if (few instanceof Set) return few.add(item);
  if (!isList(few)) return few === item ? few : [few, item];
  if (few.includes(item)) return few;
  // `push` would reserve memory for many more items.
  return few.length < maxListed ? few.toSpliced(few.length, 0, item) : new Set([...few, item]);
}

/** Removes an item. The result replaces `few`, which must not be used any more. */
export function withoutItem<T extends object | string>(few: SmallSet<T>, item: T): SmallSet<T> {
  if (few === undefined) return undefined;
  if (few instanceof Set) {
    few.delete(item);
    return few.size === 0 ? undefined : few;
  }
  if (!isList(few)) return few === item ? undefined : few;
  const rest = few.filter((other) => other !== item);
  return rest.length === 1 ? rest[0] : rest;
}

const none: readonly never[] = [];

export function itemsOf<T extends object | string>(few: SmallSet<T>): Iterable<T> {
  if (few === undefined) return none;
  return few instanceof Set || isList(few) ? few : [few];
}

export function hasItem<T extends object | string>(few: SmallSet<T>, item: T): boolean {
  if (few === undefined) return false;
  if (few instanceof Set) return few.has(item);
  return isList(few) ? few.includes(item) : few === item;
}

const isList = <T extends object | string>(few: T | readonly T[]): few is readonly T[] => Array.isArray(few);

/**
 * Copies a list without its spare capacity, to save memory in lists that are kept for each route. In V8, `push` and
 * `flatMap` reserve room for 16 more items.
 */
export const withoutSpareCapacity = <T>(items: readonly T[]): readonly T[] => items.slice();
