import { type NodeProcessDetail, restartKilledNode } from './node-process.js';
import type { TikvFault } from './own-lab.js';
import { chooseTargetStore, processFault } from './process-fault.js';

const killFault = processFault({
  name: 'node_restart',
  describe: "A store's process is killed with SIGKILL, and systemd restarts it. Requires --machines.",
  targets: 'store',
  rightEnd: { kind: 'self-cleared' },
  role: 'store',
  choose: chooseTargetStore,
  signal: 'SIGKILL',
  done: 'killed',
  effect: { process: 'dead', port: 'refused' },
  confirmWithinMs: 3_000,
  overWhen: ['replaced'],
  heal: restartKilledNode,
});

/** Kills a store and lets systemd restart it, as happens after most crashes on real hosts. No action is needed. */
export const nodeRestart: TikvFault<NodeProcessDetail> = {
  ...killFault,
  supports: async (lab) =>
    lab.lab.restartsNodes
      ? killFault.supports(lab)
      : { supported: false, reason: 'this lab has no systemd to restart nodes; start the lab with `--machines`' },
};
