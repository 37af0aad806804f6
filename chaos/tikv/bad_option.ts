import { TYPED_CHANGES } from '../protocol.js';
import { killedNodesFault } from './killed-nodes.js';
import { chooseTargetStore } from './process-fault.js';

/** Simulates a restart with a mistyped option. No rule knows this fault, so it is found by comparison. */
export const badOption = killedNodesFault({
  name: 'bad_option',
  describe:
    "A mistyped option is added to a store's configuration and the store is restarted. It then exits on every start.",
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'file-changed', afterApprovalOf: TYPED_CHANGES },
  role: 'store',
  choose: async (lab, selector) => [await chooseTargetStore(lab, selector)],
  badOption: '--block-cache-sise=1GiB',
  restarts: true,
});
