import { refuted, supported, tooEarly, withFacts } from '../../verdicts/assessment.js';
import { isFailingToStart } from '../condition.js';
import { describeLastRun } from '../status.js';
import type { ProcessMode } from './mode.js';

export const crashLoop: ProcessMode = {
  key: 'crashLoop',
  id: 'crash-loop',
  title: 'a process fails to start, or crashes soon after every start',
  advice: 'Read the last fatal error in the log and in stderr, and fix that error before the next start.',
  claim: (_, label) => `${label} fails to start, or crashes soon after every start`,
  reads: ['logs'],
  prior: 0.2,
  assess({ label, host, condition, quoteExit }, shown) {
    const { state, starts, finishedAt, startsAgain } = host.value ?? {};
    if (isFailingToStart(condition)) {
      const exitReason = quoteExit();
      const found = supported(0.95, `${shown}; ${exitReason.text}`, { for: [host.id, exitReason.id] });
      const lastRun = [
        host.value && describeLastRun(host.value),
        starts && starts > 1 && `it has been started ${starts} times`,
        exitReason.id === null && exitReason.text,
      ];
      return {
        ...withFacts(found, exitReason, { text: lastRun.filter(Boolean).join('; '), id: host.id }),
        claim: condition.kind === 'crash-loop' ? `${label} keeps crashing` : `${label} fails to start`,
        ...(state === 'exited' && finishedAt && !startsAgain && { downSince: finishedAt }),
      };
    }
    if (condition.kind !== 'starting' || starts === 1) return refuted(shown, { against: [host.id] });
    return {
      ...tooEarly(0.3, `${shown}, so it may crash again`, { for: [host.id] }),
      decidedBy: `whether ${label} stays up (${quoteExit().text})`,
    };
  },
};
