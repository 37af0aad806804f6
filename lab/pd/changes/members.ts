import { formatStrconvError, json } from '../responses/response.js';
import type { RouteOutcome, RouteRequest } from '../route.js';
import type { PdView } from '../view.js';
import { parseObjectBody } from './body.js';

/** etcd's error when removing a member would leave too few live members for a quorum. */
const NOT_ENOUGH_MEMBERS_TEXT = 'etcdserver: re-configuration failed due to not enough started members';
const NOT_ENOUGH_MEMBERS = json(
  `[PD:etcd:ErrEtcdMemberRemove]${NOT_ENOUGH_MEMBERS_TEXT}: ${NOT_ENOUGH_MEMBERS_TEXT}`,
  500,
);

/** Handles `POST /members/name/{name}` with `leader-priority`. PD ignores unknown properties. */
export function setMember(view: PdView, name: string, { body }: RouteRequest): RouteOutcome {
  if (!isMember(view, name)) return notFound(name);
  const read = parseObjectBody(body);
  if (!read.ok) return read.answer;
  const answer = json('success');
  const priority = read.value['leader-priority'];
  if (priority === undefined) return answer;
  if (typeof priority !== 'number') return json('bad format leader priority', 400);
  return { commands: [{ kind: 'prioritize', member: name, priority: Math.trunc(priority) }], answer };
}

/** Handles `DELETE /members/name/{name}`. Permanently removes a member, even a dead one. */
export function removeMemberByName(view: PdView, name: string): RouteOutcome {
  return isMember(view, name) ? buildMemberRemoval(name, name) : notFound(name);
}

/** Handles `DELETE /members/id/{id}`. */
export function removeMemberById(view: PdView, id: string): RouteOutcome {
  if (!/^\d+$/.test(id)) return json(formatStrconvError('ParseUint', id), 400);
  const member = view.members.find(({ memberId }) => memberId === id);
  if (member !== undefined) return buildMemberRemoval(member.name, id);
  return json('[PD:etcd:ErrEtcdMemberRemove]etcdserver: member not found: etcdserver: member not found', 500);
}

function buildMemberRemoval(member: string, called: string): RouteOutcome {
  return {
    commands: [{ kind: 'remove-member', member }],
    answer: json(`removed, pd: ${called}`),
    refusedAnswer: NOT_ENOUGH_MEMBERS,
  };
}

function isMember(view: PdView, name: string): boolean {
  return view.members.some((member) => member.name === name);
}

function notFound(name: string): RouteOutcome {
  return json(`not found, pd: ${name}`, 404);
}
