import { instant } from '../../../src/domain/ids.js';
import { DEFAULT_WATCH } from '../../../src/domain/profile.js';
import type { KnownType } from '../../../src/subject-type/type.js';
import { openRecording } from '../open-subject.js';
import type { ImplicitState } from './state.js';

const NAME = 'alerts.implicit';

const define = async (state: ImplicitState) => (await import('./subject.js')).defineImplicitSubject(() => state);

/** The type of the tickets whose alerts belong to no service. medic.yaml cannot name it. */
export const IMPLICIT_TYPE: KnownType = {
  name: NAME,
  title: 'Alert',
  watch: DEFAULT_WATCH,
  describe: () => define({ name: NAME, at: instant(0) }),
  openRecorded: async (state: ImplicitState) => openRecording(await define(state), state, {}),
};
