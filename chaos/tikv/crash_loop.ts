import { killedNodes } from './killed-nodes.js';
import { storeToHit } from './process-fault.js';

/** Simulates a mistyped option that goes unnoticed until the process next starts. */
export const crashLoop = killedNodes({
  name: 'crash_loop',
  describe:
    'A wrong option gets into the configuration of a store, whose process is killed: it ends at once at every start.',
  targets: 'store',
  rightEnd: { kind: 'escalated', cause: 'crash-loop' },
  role: 'store',
  choose: async (lab, wish) => [await storeToHit(lab, wish)],
  badOption: '--block-cache-sise=1GiB',
});
