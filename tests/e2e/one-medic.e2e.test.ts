import { withMedic } from '../support/medic.js';
import { assistantOf } from './assistant.js';
import { killsOf } from './kills.js';
import { undoOf } from './undo.js';

// These suites share one instance, because starting it takes as long as testing it. Each test leaves the cluster healthy.
const medic = withMedic();
assistantOf(medic);
undoOf(medic);
killsOf(medic);
