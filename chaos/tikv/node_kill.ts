import { restartKilledNode } from './node-process.js';
import { chooseTargetStore, processFault } from './process-fault.js';

/**
 * Kills a store's process with SIGKILL. It bypasses labctl, so the exit counts as a crash rather than a requested stop.
 * The store stays down until it is explicitly started.
 */
export const nodeKill = processFault({
  name: 'node_kill',
  describe: "A store's process is killed with SIGKILL and stays down until it is restarted.",
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'process-dead' },
  role: 'store',
  choose: chooseTargetStore,
  signal: 'SIGKILL',
  staysDown: true,
  done: 'killed',
  effect: { process: 'dead', port: 'refused' },
  confirmWithinMs: 3_000,
  overWhen: ['replaced'],
  heal: restartKilledNode,
});
