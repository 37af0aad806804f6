import type { Expectation } from '../../../../src/domain/diagnosis/expectation.js';
import type { Target } from '../../../../src/domain/ids.js';
import type { Reading } from '../../../../src/domain/monitor/reading.js';
import { formatUtcTime } from '../../../../src/domain/render/format-time.js';
import { refuted, supported } from '../../verdicts/assessment.js';
import { describeProcessStatus, type ProcessStatus } from '../status.js';
import type { ProcessMode } from './mode.js';

export const stopped: ProcessMode = {
  key: 'stopped',
  id: 'stopped-by-request',
  title: 'the process was stopped on purpose',
  advice: 'Ask the operator who stopped the node to start it, or open a maintenance window.',
  claim: (_, label) => `${label} was stopped on purpose`,
  reads: [],
  prior: 0.2,
  assess: ({ host, condition }, shown) =>
    condition.kind === 'stopped' ? supported(0.97, shown, { for: [host.id] }) : refuted(shown, { against: [host.id] }),
  plan: (_role, _state, _node, label) => ({
    outcome: {
      conclusion: 'expected',
      expectation: 'planned-stop',
      why: `${label} was stopped by request; the operator who stopped it should restart it`,
    },
  }),
};

export function listPlannedStop(node: Target, status: Reading<ProcessStatus>, label = node): readonly Expectation[] {
  if (!status.known || status.value.state !== 'exited' || !status.value.stoppedByRequest) return [];
  const when = status.value.finishedAt ? ` at ${formatUtcTime(status.value.finishedAt)}` : '';
  return [{ kind: 'planned-stop', target: node, reason: `${label} ${describeProcessStatus(status.value)}${when}` }];
}
