import pTimeout from 'p-timeout';

const MIN_GRACE_MS = 1_000;

/**
 * Gives up on a read of another node soon after `pace`, a read that began at the same time, has ended. The grace period
 * grows with the time that `pace` took, because a busy worker or a slow link delays all reads alike.
 *
 * @returns `null` if the read failed or was late.
 */
export function keepUpWith<T>(pace: Promise<unknown>, read: Promise<T>): Promise<T | null> {
  const beganMs = performance.now();
  const result = read.catch(() => null);
  const finish = () => {
    const milliseconds = Math.max(MIN_GRACE_MS, (performance.now() - beganMs) / 2);
    return pTimeout(result, { milliseconds, fallback: () => null });
  };
  return Promise.race([result, pace.then(finish, finish)]);
}

/** Waits for the reads that are needed, and gives up on the rest soon after. If none is needed, it waits for all. */
export async function dropStragglers<T>(
  reads: ReadonlyMap<string, Promise<T>>,
  isNeeded: (name: string) => boolean | Promise<boolean>,
): Promise<(readonly [string, T | null])[]> {
  const all = [...reads.values()];
  const pace = Promise.all([...reads.keys()].map(isNeeded)).then((needs) =>
    Promise.all(needs.includes(true) ? all.filter((_, at) => needs[at]) : all),
  );
  const kept = [...reads].map(async ([name, read]) => [name, await keepUpWith(pace, read)] as const);
  await pace;
  return Promise.all(kept);
}
