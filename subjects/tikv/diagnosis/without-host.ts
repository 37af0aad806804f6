import type { CandidateCause } from '../../../src/subject/candidate.js';
import type { Fallback } from '../../../src/subject/contribution.js';
import { refuted } from '../../shared/verdicts/assessment.js';
import { findStore, getAgeMs, getReachability, isResponding } from '../state/lookup.js';
import type { TikvState } from '../state.js';
import { getStatusPortReport } from './facts.js';

/**
 * Falls back to the node's status port for a cause that only its host could confirm or refute, if Medic cannot access
 * that host. If the port does not settle it either, the assessment says what an operator must check.
 */
export const findStatusPortFallback = ({
  cause: { class: name, target },
}: CandidateCause<TikvState>): Fallback<TikvState> => ({
  queries: [],
  assess(assessed, facts) {
    if (!assessed.lacksHostAccess) return assessed;
    const port = getStatusPortReport(facts, target);
    if (port.value && isResponding(port.value) && isRuledOutByResponse(name, target, facts.state))
      return refuted(`${target} responds on its status port, so its process is running`, { against: [port.id] });
    // A port that Medic has never reached may be bound to loopback, so a refused connection proves nothing.
    const isOpenToUs = getReachability(facts.state, target).known;
    if (port.value?.kind === 'refused' && isOpenToUs && CAUSES_WHILE_LISTENING.includes(name))
      return refuted(`${target} refuses connections, so its process is not listening`, { against: [port.id] });
    return {
      ...assessed,
      because: 'this cause can only be checked on the host',
      decidedBy:
        target === 'cluster' ? 'the processes and logs on the hosts' : `the process and log on the host of ${target}`,
    };
  },
});

/** Causes that are possible only while the node's process is listening on its ports. */
export const CAUSES_WHILE_LISTENING: readonly string[] = [
  'process-frozen',
  'link-loss',
  'link-slow',
  'peer-link-loss',
  'cpu-starved',
  'disk-slow',
  'grpc-paused',
];

/** Causes that are ruled out if the node responds, because they mean that its process has exited or is frozen. */
const CAUSES_WHILE_STOPPED: readonly string[] = ['process-dead', 'stopped-by-request', 'process-frozen'];

/**
 * Uptime that rules out a crash loop. A store in a crash loop may respond between two crashes, but it does not stay up
 * for this long.
 */
const STABLE_UPTIME_MS = 10 * 60_000;

function isRuledOutByResponse(name: string, target: string, state: TikvState): boolean {
  if (name !== 'crash-loop') return CAUSES_WHILE_STOPPED.includes(name);
  const pd = findStore(state, target)?.pd;
  const startedAt = pd?.known ? pd.value?.startedAt : null;
  return typeof startedAt === 'string' && getAgeMs(state, startedAt) > STABLE_UPTIME_MS;
}
