import { NOT_AVAILABLE } from '../../../src/domain/diagnosis/evidence.js';
import type { CandidateCause } from '../../../src/subject/candidate.js';
import type { DiagnosisRule } from '../../../src/subject/released.js';
import { refuted } from '../../shared/verdicts/assessment.js';
import type { CauseName } from '../causes.js';
import { findStore, getAgeMs, getReachability, isResponding } from '../state/lookup.js';
import type { TikvState } from '../state.js';
import { getStatusPortReport } from './responses.js';

/**
 * Wraps a diagnosis rule to handle hosts that Medic cannot access. If a cause can normally be confirmed or refuted only
 * by a host query, the assessment falls back to the node's status port. If the status port does not settle it either,
 * the assessment says what an operator must check.
 */
export const withNoHostFallback = (rule: DiagnosisRule<TikvState>): DiagnosisRule<TikvState> => ({
  ...rule,
  candidates: (target, state) => rule.candidates(target, state).map(adaptCandidateWithoutHost),
});

/** Causes that are possible only while the node's process is listening on its ports. */
const CAUSES_WHILE_LISTENING: readonly CauseName[] = [
  'process-frozen',
  'link-loss',
  'link-slow',
  'peer-link-loss',
  'cpu-starved',
  'disk-slow',
  'grpc-paused',
];

/** Causes that are ruled out if the node responds, because they mean that its process has exited or is frozen. */
const CAUSES_WHILE_STOPPED: readonly CauseName[] = ['process-dead', 'stopped-by-request', 'process-frozen'];

/**
 * Uptime that rules out a crash loop. A store in a crash loop may respond between two crashes, but it does not stay up
 * for this long.
 */
const STABLE_UPTIME_MS = 10 * 60_000;

function isRuledOutByResponse(name: string, target: string, state: TikvState): boolean {
  if (name !== 'crash-loop') return CAUSES_WHILE_STOPPED.some((one) => one === name);
  const pd = findStore(state, target)?.pd;
  const startedAt = pd?.known ? pd.value?.startedAt : null;
  return typeof startedAt === 'string' && getAgeMs(state, startedAt) > STABLE_UPTIME_MS;
}

const adaptCandidateWithoutHost = (candidate: CandidateCause<TikvState>): CandidateCause<TikvState> => ({
  ...candidate,
  assess: (facts) => {
    const assessed = candidate.assess(facts);
    if (assessed.status !== 'open' || !assessed.because.includes(NOT_AVAILABLE)) return assessed;
    const { class: name, target } = candidate.cause;
    const port = getStatusPortReport(facts, target);
    if (port.value && isResponding(port.value) && isRuledOutByResponse(name, target, facts.state))
      return refuted(`${target} responds on its status port, so its process is running`, { against: [port.id] });
    // A port that Medic has never reached may be bound to loopback, so a refused connection proves nothing.
    const isOpenToUs = getReachability(facts.state, target).known;
    if (port.value?.kind === 'refused' && isOpenToUs && CAUSES_WHILE_LISTENING.some((one) => one === name))
      return refuted(`${target} refuses connections, so its process is not listening`, { against: [port.id] });
    return {
      ...assessed,
      because: 'this cause can only be checked on the host',
      decidedBy:
        target === 'cluster' ? 'the processes and logs on the hosts' : `the process and log on the host of ${target}`,
    };
  },
});
