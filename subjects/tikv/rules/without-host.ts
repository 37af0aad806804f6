import { NOT_AVAILABLE } from '../../../src/domain/diagnosis/evidence.js';
import type { CandidateCause, DiagnosisRule } from '../../../src/subject/protocol.js';
import { refuted } from '../../shared/verdicts/assessment.js';
import type { CauseName } from '../causes.js';
import { getReachability } from '../state/lookup.js';
import type { TikvState } from '../state.js';
import { getStatusPortReport } from './responses.js';

/** A rule that says, where a host would have decided and cannot be asked, what the port alone decides or who has to look. */
export const withNoHostFallback = (rule: DiagnosisRule<TikvState>): DiagnosisRule<TikvState> => ({
  ...rule,
  suspects: (target, state) => rule.suspects(target, state).map(adaptCandidateWithoutHost),
});

/** What can only be so while a process of the node listens on its ports. */
const CAUSES_WHILE_LISTENING: readonly CauseName[] = [
  'process-frozen',
  'link-loss',
  'link-slow',
  'peer-link-loss',
  'cpu-starved',
  'disk-slow',
  'grpc-paused',
];

const adaptCandidateWithoutHost = (candidate: CandidateCause<TikvState>): CandidateCause<TikvState> => ({
  ...candidate,
  assess: (facts) => {
    const assessed = candidate.assess(facts);
    if (assessed.status !== 'open' || !assessed.because.includes(NOT_AVAILABLE)) return assessed;
    const { class: name, target } = candidate.cause;
    const port = getStatusPortReport(facts, target);
    // A port that was never open to us may be bound to loopback: that it refuses us then says nothing.
    const isOpenToUs = getReachability(facts.picture, target).known;
    if (port.value?.kind === 'refused' && isOpenToUs && CAUSES_WHILE_LISTENING.some((one) => one === name))
      return refuted(`${target} refuses connections, so no process of it listens`, { against: [port.id] });
    return {
      ...assessed,
      because: 'only its host can tell',
      decidedBy:
        target === 'cluster' ? 'the hosts, their processes and logs' : `the host of ${target}, its process and its log`,
    };
  },
});
