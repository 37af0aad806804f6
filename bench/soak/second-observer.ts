import type { SubjectContext } from '../../activities/subject-context.js';
import type { RunningMedic } from '../../app/instance/bring-up.js';
import { DEFAULT_WAITS } from '../../app/worker/settings.js';
import { getTimings } from '../../app/worker/subject-contexts.js';
import { openLab } from '../../chaos/tikv/lab/open.js';
import type { ProfileName } from '../../src/domain/profile.js';
import type { Reasoner } from '../../src/reasoner/reasoner.js';
import { PROFILES } from '../../subjects/tikv/profiles.js';
import type { TikvState } from '../../subjects/tikv/state.js';

const UNUSED_REASONER: Reasoner = {
  name: 'none',
  reason: () => Promise.reject(new Error('the soak test has no reasoner')),
};

/** Lets the benchmark read the test cluster's state independently of Medic's worker, using the same settings. */
export function createSecondObserver({ labDir }: RunningMedic, profile: ProfileName): SubjectContext<TikvState> {
  const { watch } = PROFILES[profile];
  const open = openLab(labDir, { profile, now: Date.now });
  return { ...open, watch, reasoner: UNUSED_REASONER, times: getTimings(watch, DEFAULT_WAITS) };
}
