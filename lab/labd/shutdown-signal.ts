/**
 * Resolves on a termination signal or, if `parentLink` is `pipe`, when stdin closes. Call this before starting any
 * node, so that an early signal still stops all nodes.
 */
export function waitForShutdownSignal(parentLink: 'pipe' | 'none'): Promise<void> {
  return new Promise((resolve) => {
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, () => resolve());
    if (parentLink === 'pipe') process.stdin.on('close', resolve).on('error', resolve).resume();
  });
}
