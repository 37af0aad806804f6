import type { Target } from '../../../src/domain/ids.js';
import type { CommandClass } from '../../../src/policy/classifier.js';

/** Classification of a command that starts or resumes a node. Such a command has no effect on a running node. */
export const classifyNodeStart = (node: Target): CommandClass => ({
  kind: 'mutate',
  influence: { touches: [node], takesAway: [] },
  reversible: true,
  restorative: true,
});

export const classifyNodeStop = (node: Target): CommandClass => ({
  kind: 'mutate',
  influence: { touches: [node], takesAway: [node] },
  reversible: true,
  restorative: false,
  capacity: 'when-healthy',
});
