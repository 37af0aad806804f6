import type { ApprovalFact } from '../../../src/domain/approval/proposal.js';
import type { Target } from '../../../src/domain/ids.js';
import { createEqualityFact } from '../../../src/policy/approval-facts.js';
import type { Member, QuorumState } from '../../../src/policy/quorum-state.js';
import { REDIS } from '../../redis/subject.js';
import { describeProcessStatus } from '../../shared/processes/status.js';
import type { LimiterNode, LimiterState } from '../state.js';
import { describeLimitChanges, findNode, getChangedLimits, getNodeStatus } from './lookup.js';

/** A repair must leave one rate limiter node running, plus the nodes that the Redis behind it needs. */
export function buildQuorumState({ nodes, redis }: LimiterState): QuorumState {
  const ofRedis = REDIS.quorum(redis);
  const own = nodes.filter(({ isSpare }) => !isSpare);
  return {
    ...ofRedis,
    groups: [{ id: 'limiter', voters: own.map(({ name }) => name), need: 1, behind: [] }, ...ofRedis.groups],
    members: [...own.map(toQuorumMember), ...ofRedis.members],
  };
}

function toQuorumMember(node: LimiterNode): Member {
  const { name, witness } = node;
  const isDown = witness.known && witness.value.state !== 'running';
  if (isDown) return { id: name, alive: 'no', impaired: `${name} ${describeProcessStatus(witness.value)}` };
  const doesAnswer = getNodeStatus(node) !== null;
  return { id: name, alive: doesAnswer ? 'yes' : 'unknown', impaired: doesAnswer ? null : `${name} is not responding` };
}

/** An approval remains valid only while these facts about its target stay the same. */
export function getIdentityFacts(state: LimiterState, target: Target): readonly ApprovalFact[] {
  const node = findNode(state, target);
  if (node) {
    const { witness } = node;
    const process = witness.known ? `${witness.value.state}, started ${witness.value.startedAt}` : 'unknown';
    return [createEqualityFact('target', `${target} (node)`), createEqualityFact('process', process)];
  }
  if (target !== 'cluster') return REDIS.identity(state.redis, target);
  return [createEqualityFact('changed limits', describeLimitChanges(getChangedLimits(state) ?? []) || 'none')];
}
