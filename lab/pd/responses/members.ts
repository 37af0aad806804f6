import { BUILD } from '../build.js';
import type { Member } from '../members.js';
import type { PdView } from '../view.js';
import { json, type PdResponse } from './response.js';

/**
 * Handles `GET /members`. Returns the members, the PD leader and the etcd leader. Killed members stay in the list
 * unchanged.
 */
export function handleGetMembers(view: PdView): PdResponse {
  return json({
    header: { cluster_id: BigInt(view.state.clusterId ?? '0') },
    members: view.members.map((member) => buildMemberDetails(member, view)),
    ...(view.leader === null ? {} : { leader: buildMemberDetails(view.leader, view) }),
    ...(view.raft.leader === null ? {} : { etcd_leader: buildMemberDetails(view.raft.leader, view) }),
  });
}

/** Handles `GET /leader`. Returns only the name, ID and addresses. */
export function handleGetLeader(view: PdView): PdResponse {
  return json(view.leader === null ? null : buildMemberSummary(view.leader));
}

/**
 * Handles `GET /health`. The HTTP status is always 200, and a member that did not answer a ping has `health: false`.
 */
export function handleGetHealth(view: PdView): PdResponse {
  return json(
    view.members.map((member) => ({
      name: member.name,
      member_id: BigInt(member.memberId),
      client_urls: [member.clientUrl],
      health: view.reachable.has(member.name),
    })),
  );
}

function buildMemberSummary({ name, memberId, peerUrl, clientUrl }: Member): object {
  return { name, member_id: BigInt(memberId), peer_urls: [peerUrl], client_urls: [clientUrl] };
}

function buildMemberDetails(member: Member, { state }: PdView): object {
  const priority = state.priorities[member.name] ?? 0;
  return {
    ...buildMemberSummary(member),
    ...(priority === 0 ? {} : { leader_priority: priority }),
    deploy_path: BUILD.deployPath,
    binary_version: BUILD.version,
    git_hash: BUILD.gitHash,
  };
}
