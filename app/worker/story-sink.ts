import type { InjectedSinks } from '@temporalio/worker';
import type { StorySinks } from '../../workflows/contract.js';

/**
 * Creates the sink for ticket timeline events. With `always`, events are also delivered during replay, which is how
 * `medic replay` prints the timeline.
 */
export const storySink = (tell: StorySinks['story']['event'], when: 'live' | 'always'): InjectedSinks<StorySinks> => ({
  story: {
    event: { fn: (_info, ...told) => tell(...told), callDuringReplay: when === 'always' },
  },
});
