import type { Target } from '../../../../src/domain/ids.js';
import { open, refuted, supported, tooEarly, withFacts } from '../../verdicts/assessment.js';
import { isFailingToStart } from '../condition.js';
import type { ProcessRole } from '../role.js';
import { describeLastRun, isCollateralStop } from '../status.js';
import { nameProcess, type ProcessMode } from './mode.js';

const NO_RESTART_POLICY = 'its container has no restart policy, such as `unless-stopped`';

export const dead: ProcessMode = {
  key: 'dead',
  id: 'process-dead',
  title: 'a process exited unexpectedly',
  advice: "Check the end of the node's log, and `dmesg` for an out-of-memory kill. Then start the node.",
  claim: (node, label) => `${nameProcess(node, label)} died`,
  reads: ['logs', 'contact'],
  prior: 0.4,
  isClearCut: true,
  assess({ label, host, condition, doesAnswer, answerId }, shown) {
    if (isFailingToStart(condition)) return refuted(`restarting will not help: ${shown}`, { against: [host.id] });
    if (condition.kind === 'restarting') return tooEarly(0.6, shown, { for: [host.id] });
    if (condition.kind !== 'dead') return refuted(shown, { against: [host.id] });
    if (doesAnswer)
      return open(0.4, `${shown}, but the node is responding to Medic`, { for: [host.id], against: [answerId] });
    const stop = host.value && isCollateralStop(host.value) ? '' : ', and no stop was requested';
    const text = host.value ? `${describeLastRun(host.value)}${stop}` : shown;
    const policy = host.value?.lacksRestartPolicy ? [{ text: NO_RESTART_POLICY, id: host.id }] : [];
    const found = withFacts(supported(0.95, shown, { for: [host.id, answerId] }), { text, id: host.id }, ...policy);
    return host.value?.stoppedWith
      ? { ...found, claim: `${label} stopped with other services on its host, and stayed down` }
      : found;
  },
  plan: ({ start }, state, node, label) => ({
    repair: {
      title: describeStart(start, label),
      wouldHaveRefuted: `a ${node} process that is running, or that was stopped by request`,
      effect: `${label} ${start.effect}`,
      risk: start.risk(state, node),
      steps: [{ kind: 'action', action: start.action, target: node }],
    },
  }),
};

export const MAY_EXIT_AGAIN = 'if whatever ended the process is still there, it will exit again';

export const describeStart = <P>({ noun }: ProcessRole<P>['start'], node: Target): string =>
  noun ? `start ${noun} ${node}` : `start ${node}`;
