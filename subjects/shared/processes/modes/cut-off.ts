import { refuted, supported, tooEarly } from '../../verdicts/assessment.js';
import type { ProcessMode } from './mode.js';

export const cutOff: ProcessMode = {
  key: 'cutOff',
  id: 'cut-off',
  title: 'the process is running, but Medic cannot reach it',
  advice: 'Check the firewall between Medic and the node, and the address on which the node listens.',
  claim: (_, label) => `${label} is running, but is not responding to Medic`,
  reads: ['contact'],
  prior: 0.3,
  assess({ label, host, condition, contact, doesAnswer, answerId }, shown) {
    if (doesAnswer || contact === 'unknown')
      return refuted(`no connection to ${label} has failed`, { against: [answerId] });
    if (condition.kind === 'starting') return tooEarly(0.4, shown, { for: [host.id] });
    if (condition.kind !== 'running') return refuted(shown, { against: [host.id] });
    return supported(0.8, `${shown}, but the node is not responding to Medic`, { for: [host.id, answerId] });
  },
};
