import { killedNodesFault } from './killed-nodes.js';
import { chooseTargetStore } from './process-fault.js';

/** Simulates a mistyped option that goes unnoticed until the process next starts. */
export const crashLoop = killedNodesFault({
  name: 'crash_loop',
  describe:
    'A wrong option gets into the configuration of a store, whose process is killed: it ends at once at every start.',
  targets: 'store',
  rightEnd: { kind: 'escalated', cause: 'crash-loop' },
  role: 'store',
  choose: async (lab, wish) => [await chooseTargetStore(lab, wish)],
  badOption: '--block-cache-sise=1GiB',
});
