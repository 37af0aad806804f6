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
