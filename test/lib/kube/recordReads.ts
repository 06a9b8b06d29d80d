/**
 * Wraps the value in a proxy that records the path of each field read, so a test can see which fields a function uses.
 * `[]` stands for the items of a list.
 */
export function recordReads<T>(value: T, paths: Set<string>, path = ""): T {
  if (typeof value !== "object" || value === null) return value;
  return new Proxy(value, {
    get(target, field, receiver) {
      const inner: unknown = Reflect.get(target, field, Array.isArray(target) ? target : receiver);
      if (typeof field === "symbol" || typeof inner === "function") return inner;
      if (Array.isArray(target)) return recordReads(inner, paths, `${path}[]`);
      const place = path === "" ? field : `${path}.${field}`;
      paths.add(place);
      return recordReads(inner, paths, place);
    },
  });
}
