import { setTimeout as pause } from 'node:timers/promises';
import type { WorkerFleet } from '../worker-fleet.js';

const GIVE_UP_MS = 120_000;

async function listWatched(url: string): Promise<string[]> {
  // A busy worker may close an idle connection just as it is reused.
  const response = await fetch(url, { headers: { connection: 'close' } });
  const lines = (await response.text()).matchAll(/^medic_watched_since_seconds\{subject="([^"]+)"/gm);
  return [...lines].map(([, subject = '']) => subject);
}

/** Freezes the first worker, as if its machine had been lost, and follows where the services go. */
export async function measureLoss({ processes, metricsUrls }: WorkerFleet) {
  const [lost = [], ...before] = await Promise.all(metricsUrls.map(listWatched));
  const leader = processes['worker-1'];
  if (!leader) throw new Error('the first worker has no process');
  process.kill(-leader, 'SIGSTOP');
  try {
    const lostAtMs = performance.now();
    for (;;) {
      await pause(2_000);
      const after = await Promise.all(metricsUrls.slice(1).map(listWatched));
      const [watched, tookMs] = [new Set(after.flat()), performance.now() - lostAtMs];
      const takenOver = lost.filter((subject) => watched.has(subject)).length;
      if (takenOver < lost.length && tookMs < GIVE_UP_MS) continue;
      const moved = after.flatMap((now, at) => now.filter((one) => !before[at]?.includes(one) && !lost.includes(one)));
      return { services: lost.length, takenOver, seconds: Math.round(tookMs / 1_000), othersThatMoved: moved.length };
    }
  } finally {
    process.kill(-leader, 'SIGCONT');
  }
}
