/**
 * Memoizes `find` by object. Translation asks about a configuration for each route, and each result requires decoding
 * it.
 */
export function memoize<K extends WeakKey, V extends object>(find: (key: K) => V): (key: K) => V {
  const known = new WeakMap<K, V>();
  return (key) => {
    let found = known.get(key);
    if (found === undefined) known.set(key, (found = find(key)));
    return found;
  };
}
