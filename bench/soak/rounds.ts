/** Runs `work` once per interval, without overlap, until `end` is called. `end` waits for the last round. */
export function startRounds(everyMs: number, work: () => Promise<void>): { end(): Promise<void> } {
  let isOver = false;
  const working = (async () => {
    while (!isOver) {
      const began = Date.now();
      await work();
      await new Promise((later) => setTimeout(later, Math.max(0, began + everyMs - Date.now())));
    }
  })();
  return {
    end() {
      isOver = true;
      return working;
    },
  };
}
