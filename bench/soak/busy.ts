import { readFileSync } from 'node:fs';
import { Worker } from 'node:worker_threads';

const EVERY_MS = 1_000;
/** Weight of the newest sample in the moving average, which covers about ten seconds. */
const NEWEST = 0.1;

/** Runs enough CPU-bound threads to hold the machine's load average at `load`, until `end` is called. */
export function keepBusy(load: number): { end(): Promise<void> } {
  const threads: Worker[] = [];
  let others = 0;
  const timer = setInterval(() => {
    others += NEWEST * (runnable() - threads.length - others);
    const wanted = Math.max(0, Math.round(load - others));
    while (threads.length < wanted) threads.push(new Worker('for (;;);', { eval: true }));
    for (const tooMany of threads.splice(wanted)) void tooMany.terminate();
  }, EVERY_MS);
  return {
    async end() {
      clearInterval(timer);
      await Promise.all(threads.map((thread) => thread.terminate()));
    },
  };
}

/** Returns the number of runnable tasks from the fourth field of `/proc/loadavg`, such as `3/412`. */
const runnable = (): number => Number.parseInt(readFileSync('/proc/loadavg', 'utf8').split(' ')[3] ?? '0', 10);
