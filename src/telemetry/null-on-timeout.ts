/** Returns `null` if the work exceeds the timeout, so that a scrape finishes even when a dependency hangs. */
export async function nullOnTimeout<T>(work: () => Promise<T>, ms: number): Promise<T | null> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<null>((resolve) => {
    timer = setTimeout(resolve, ms, null);
  });
  return Promise.race([work(), late]).finally(() => clearTimeout(timer));
}
