/**
 * Resolves on a termination signal or, if tied to the parent, when stdin closes. Call it before starting any node, so
 * that an early signal still stops them all.
 */
export function waitForShutdownSignal(parentLink: 'pipe' | 'none'): Promise<void> {
  return new Promise((resolve) => {
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, () => resolve());
    if (parentLink === 'pipe') process.stdin.on('close', resolve).on('error', resolve).resume();
  });
}
