/**
 * Memoizes `find` by object. Translation asks about a configuration for each route, and each result requires decoding
 * it.
 */
export function memoize<K extends WeakKey, V extends object>(find: (key: K) => V): (key: K) => V {
  const known = new WeakMap<K, V>();
  return (key) => {
    const found = known.get(key) ?? find(key);
    known.set(key, found);
    return found;
  };
}
