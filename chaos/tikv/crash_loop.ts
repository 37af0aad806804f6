import { killedNodesFault } from './killed-nodes.js';
import { chooseTargetStore } from './process-fault.js';

/** Simulates corrupt data, which only a person may repair. The simulator reads the first file, and TiKV the second. */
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
