import type { Target } from '../../../src/domain/ids.js';
import type { CommandClass } from '../../../src/policy/row.js';

/** Starts or resumes a node; nothing happens to one that runs. */
export const bringsBack = (node: Target): CommandClass => ({
  kind: 'mutate',
  influence: { touches: [node], takesAway: [] },
  reversible: true,
  restorative: true,
});

/** Stops or restarts a node. */
export const stops = (node: Target): CommandClass => ({
  kind: 'mutate',
  influence: { touches: [node], takesAway: [node] },
  reversible: true,
  restorative: false,
  capacity: 'when-healthy',
});
