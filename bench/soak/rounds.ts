import { setTimeout as sleep } from 'node:timers/promises';

/** Runs `work` once per interval, without overlap, until `stop` is called. `stop` waits for the last round. */
export function startRounds(everyMs: number, work: () => Promise<void>): { stop(): Promise<void> } {
  let isOver = false;
  const working = (async () => {
    while (!isOver) {
      const began = Date.now();
      await work();
      await sleep(Math.max(0, began + everyMs - Date.now()));
    }
  })();
  return {
    stop() {
      isOver = true;
      return working;
    },
  };
}
