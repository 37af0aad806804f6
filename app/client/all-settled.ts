/**
 * Waits for all promises to settle, then throws the first failure, if any. Waiting prevents the caller from closing a
 * resource while unfinished operations are still using it.
 */
export async function allSettled<T extends readonly unknown[]>(
  promises: {
    readonly [K in keyof T]: Promise<T[K]>;
  },
): Promise<T> {
  await Promise.allSettled(promises);
  return (await Promise.all(promises)) as unknown as T;
}
