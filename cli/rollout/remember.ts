interface Cache<K, V> {
  get(key: K): V | undefined;
  set(key: K, value: V): unknown;
}

/** The cached value of a key, which is computed on first use. */
export function remember<K, V>(cache: Cache<K, V>, key: K, compute: () => NoInfer<V>): V {
  const known = cache.get(key);
  if (known !== undefined) return known;
  const value = compute();
  cache.set(key, value);
  return value;
}
