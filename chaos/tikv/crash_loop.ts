import { killedNodesFault } from './killed-nodes.js';
import { chooseTargetStore } from './process-fault.js';

/** Simulates a mistyped option that goes unnoticed until the process next starts. */
export const crashLoop = killedNodesFault({
  name: 'crash_loop',
  describe:
    "An invalid option is added to a store's configuration and the store is killed. The store then crashes on every start.",
  targets: 'store',
  rightEnd: { kind: 'escalated', cause: 'crash-loop' },
  role: 'store',
  choose: async (lab, selector) => [await chooseTargetStore(lab, selector)],
  badOption: '--block-cache-sise=1GiB',
});
