import { open, refuted, supported, tooEarly } from '../../verdicts/assessment.js';
import { nameProcess, type ProcessMode } from './mode.js';

export const frozen: ProcessMode = {
  key: 'frozen',
  id: 'process-frozen',
  title: 'the process exists but is frozen',
  advice:
    "Check the process's state with `ps -o stat,wchan`. Resume a stopped process with `kill -CONT`. If it is waiting for I/O, check the disk.",
  claim: (node, label) => `${nameProcess(node, label)} is frozen`,
  reads: ['contact'],
  prior: 0.3,
  isClearCut: true,
  assess({ host, condition, doesAnswer, answerId }, shown) {
    if (condition.kind === 'frozen') return supported(0.95, shown, { for: [host.id, answerId] });
    if (condition.kind === 'starting') return tooEarly(0.4, shown, { for: [host.id] });
    if (condition.kind !== 'running') return refuted(shown, { against: [host.id] });
    if (doesAnswer) return refuted(`${shown}, and the node is responding to Medic`, { against: [host.id, answerId] });
    return open(0.4, `${shown}, but the node is not responding to Medic`, { for: [answerId] });
  },
  plan: ({ resume }, state, node, label) => ({
    repair: {
      title: `resume ${nameProcess(node, label)}`,
      wouldHaveRefuted: `a ${node} process that the host shows as running`,
      effect: `${label} continues where it stopped`,
      risk: resume.risk(state, node),
      steps: [{ kind: 'action', action: resume.action, target: node }],
    },
  }),
};
