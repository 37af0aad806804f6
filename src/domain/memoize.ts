/** Caches the results of a pure function for as long as its argument, which must never change, is in use. */
export function memoizeByObject<K extends object, V>(compute: (key: K) => V): (key: K) => V {
  const results = new WeakMap<K, V>();
  return (key) => {
    let result = results.get(key);
    if (result === undefined) {
      result = compute(key);
      results.set(key, result);
    }
    return result;
  };
}

/** Caches the results of a pure function. The cache is emptied when it reaches `maxEntries`. */
export function memoize<K, V>(compute: (key: K) => V, maxEntries: number): (key: K) => V {
  const results = new Map<K, V>();
  return (key) => {
    const cached = results.get(key);
    if (cached !== undefined) return cached;
    if (results.size >= maxEntries) results.clear();
    const result = compute(key);
    results.set(key, result);
    return result;
  };
}
