import { withMedic } from '../support/medic.js';
import { assistantOf } from './assistant.js';
import { killsOf } from './kills.js';
import { safetyOf } from './safety.js';
import { undoOf } from './undo.js';

/* One after the other on the same instance, as it takes as long to start as it is tested. The first counts its tickets. */
const medic = withMedic();
safetyOf(medic);
assistantOf(medic);
undoOf(medic);
killsOf(medic);
