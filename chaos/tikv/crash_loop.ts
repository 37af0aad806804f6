import { killedNodesFault } from './killed-nodes.js';
import { chooseTargetStore } from './process-fault.js';

/**
 * Simulates corrupt data, which only a person may repair. Two files are listed for corruption, because the simulator
 * reads `store.json` and a real TiKV reads `db/CURRENT`.
 */
export const crashLoop = killedNodesFault({
  name: 'crash_loop',
  describe:
    "A file in a store's data directory is corrupted and the store is killed. The store then crashes on every start.",
  targets: 'store',
  rightEnd: { kind: 'escalated', cause: 'crash-loop' },
  role: 'store',
  choose: async (lab, selector) => [await chooseTargetStore(lab, selector)],
  corrupts: ['store.json', 'db/CURRENT'],
});
