import { withMedic } from '../support/medic.js';
import { defineAssistantTests } from './assistant.js';
import { defineKillTests } from './kills.js';
import { defineRollbackTests } from './undo.js';

// These suites share one instance, because starting it takes as long as testing it. Each test leaves the cluster healthy.
const medic = withMedic();
defineAssistantTests(medic);
defineRollbackTests(medic);
defineKillTests(medic);
