/** Splits a group that has failed as a whole, to find its bad members. No half is empty. */
export function halves<T>(group: readonly T[]): (readonly T[])[] {
  const middle = Math.ceil(group.length / 2);
  return [group.slice(0, middle), group.slice(middle)].filter((half) => half.length > 0);
}
