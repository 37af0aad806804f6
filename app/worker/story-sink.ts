import type { InjectedSinks } from '@temporalio/worker';
import type { StorySinks } from '../../workflows/contract.js';

/** Hears the story of tickets. `always` also during a replay, which is how `medic replay` narrates. */
export const storySink = (tell: StorySinks['story']['event'], when: 'live' | 'always'): InjectedSinks<StorySinks> => ({
  story: {
    event: { fn: (_info, ...told) => tell(...told), callDuringReplay: when === 'always' },
  },
});
