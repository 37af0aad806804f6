export function parseJsonOrUndefined(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Renames a key in place, so that the order of the keys in stored JSON stays the same. */
export const renameKey = <T>(object: unknown, from: string, to: string): T =>
  Object.fromEntries(Object.entries(object ?? {}).map(([key, value]) => [key === from ? to : key, value])) as T;
