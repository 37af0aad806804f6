import type { Member, QuorumState } from '../../../src/policy/quorum-state.js';
import { describePod, isProblem, listPods, type PodInWorkload } from './lookup.js';
import type { WithPods } from './state.js';

/**
 * Adds pod health to the data from which Medic decides whether a repair leaves enough nodes running. A service node
 * (such as a Redis server) whose pod is not ready does not count as live. A pod with no known service node is added as
 * a non-voting member.
 */
export function addPodsToQuorum(quorum: QuorumState, state: WithPods): QuorumState {
  const pods = listPods(state);
  const byNode = new Map(pods.flatMap((found) => found.pod.nodes.map((node) => [node, found])));
  const others = pods.filter(({ pod }) => pod.nodes.length === 0);
  return {
    ...quorum,
    members: [
      ...quorum.members.map((member) => withPodHealth(member, byNode.get(member.id))),
      ...others.map((found) => withPodHealth(toMemberWithoutVote(found), found)),
    ],
  };
}

function toMemberWithoutVote({ pod: { name, health } }: PodInWorkload): Member {
  const isDown = isProblem(health) && health.kind !== 'not-ready' && !health.isStale;
  return { id: name, alive: isDown ? 'no' : 'yes', impaired: null, votes: false, ...(isDown && { isDown }) };
}

function withPodHealth(member: Member, found: PodInWorkload | undefined): Member {
  if (!found || found.pod.health.kind === 'ready') return member;
  const impaired = describePod(found.pod);
  // A Deployment's pod that is not ready gets no traffic, so it counts as down. A StatefulSet's pod may still replicate
  // and vote while it is not ready.
  if (found.workload.kind === 'deployment') return { ...member, alive: 'no', impaired, isDown: true };
  return { ...member, alive: member.alive === 'yes' ? 'unknown' : member.alive, impaired };
}
