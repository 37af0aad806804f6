import type { Target } from '../../../src/domain/ids.js';
import type { CandidateCause } from '../../../src/subject/candidate.js';
import { open, refuted, supported } from '../../shared/verdicts/assessment.js';
import { buildRedisCall } from '../commands.js';
import { isResponding, isUnresponsive } from '../state/lookup.js';
import type { RedisState } from '../state.js';
import { listNodeCandidates } from './node-candidates.js';
import { getEvidenceId } from './responses.js';

/**
 * Lists the candidate causes for slots without a working owner. Usually, the primary that owned the slots and all of
 * its replicas are down.
 */
export function listSlotCandidates(target: Target, state: RedisState): readonly CandidateCause<RedisState>[] {
  const queriedNode = state.servers.find(isResponding)?.name ?? target;
  const clusterInfoQuery = buildRedisCall(queriedNode, 'CLUSTER', 'INFO');
  const lost: CandidateCause<RedisState> = {
    cause: { class: 'slots-lost', target },
    claim: 'some cluster slots have no owner, although no server is down',
    queries: [clusterInfoQuery],
    assess(facts) {
      const { cluster, servers } = facts.state;
      const evidenceIds = [getEvidenceId(facts, clusterInfoQuery), facts.stateId];
      if (!cluster?.known) return open(0.2, 'no node reports the cluster state');
      const { uncoveredSlots } = cluster.value;
      if (uncoveredSlots === 0) return refuted('every slot has an owner', { against: evidenceIds });
      if (servers.some(isUnresponsive))
        return refuted('the server that owns the slots is down', { against: evidenceIds });
      if (!servers.every(isResponding)) return open(0.4, 'not every server could be checked', { for: evidenceIds });
      return supported(0.85, `${uncoveredSlots} slots are not assigned to any server`, { for: evidenceIds });
    },
  };
  return target === 'cluster' ? [lost] : [...listNodeCandidates(target, state), lost];
}
