import type { InjectedSinks } from '@temporalio/worker';
import type { NarrativeSinks } from '../../workflows/contract.js';

/**
 * Creates the sink for ticket timeline events. With `always`, events are also delivered during replay, which is how
 * `medic replay` prints the timeline.
 */
export const createNarrativeSink = (
  onEvent: NarrativeSinks['story']['event'],
  when: 'live' | 'always',
): InjectedSinks<NarrativeSinks> => ({
  story: {
    event: { fn: (_info, ...eventArgs) => onEvent(...eventArgs), callDuringReplay: when === 'always' },
  },
});
