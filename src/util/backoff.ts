/** Returns the delay before a retry: `firstMs` for retry 0, doubling with each further retry up to `maxMs`. */
export const getBackoffMs = (retry: number, { firstMs, maxMs }: { firstMs: number; maxMs: number }): number =>
  Math.min(maxMs, firstMs * 2 ** retry);
