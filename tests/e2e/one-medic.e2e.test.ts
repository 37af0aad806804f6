import { withMedic } from '../support/medic.js';
import { assistantOf } from './assistant.js';
import { killsOf } from './kills.js';
import { safetyOf } from './safety.js';
import { undoOf } from './undo.js';

/*
 * These suites run in order on one instance, because starting it takes as long as testing it. The first suite counts
 * the instance's tickets.
 */
const medic = withMedic();
safetyOf(medic);
assistantOf(medic);
undoOf(medic);
killsOf(medic);
