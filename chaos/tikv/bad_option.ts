import { TYPED_CHANGES } from '../protocol.js';
import { killedNodesFault } from './killed-nodes.js';
import { chooseTargetStore } from './process-fault.js';

/**
 * Simulates a restart with a mistyped option. No built-in rule lists this fault, so Medic finds it by comparing the
 * node with its healthy snapshot and its peers.
 */
export const badOption = killedNodesFault({
  name: 'bad_option',
  describe:
    "A mistyped option is added to a store's configuration and the store is restarted. The store then exits on every start.",
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'file-changed', afterApprovalOf: TYPED_CHANGES },
  role: 'store',
  choose: async (lab, selector) => [await chooseTargetStore(lab, selector)],
  badOption: '--block-cache-sise=1GiB',
  restarts: true,
});
