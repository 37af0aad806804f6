import { parseJsonOrUndefined } from '../../../src/domain/text/json.js';
import { membersSchema } from '../observe/pd-schemas.js';

/** The setting `members.NAME` is a PD member's peer URLs. */
export const MEMBER_PREFIX = 'members.';
export const PRIORITY_PREFIX = 'leader-priority.';

type Setting = readonly [name: string, value: string];

/** Lists the response to `/members` as settings. It leaves out who leads, which changes in a healthy cluster. */
export function listMemberSettings(body: string): readonly Setting[] {
  const members = membersSchema.safeParse(parseJsonOrUndefined(body)).data?.members;
  if (!members?.length) return [];
  const listed = members.flatMap(({ name, peer_urls, leader_priority = 0 }): Setting[] => {
    const urls = (peer_urls ?? []).toSorted().join(',');
    // A member has no name until it first starts.
    if (!name)
      return [[`${MEMBER_PREFIX}unnamed-${urls.replace(/^\w+:\/\/|,.*/g, '').replace(/[^\w.]+/g, '-')}`, urls]];
    return [
      [MEMBER_PREFIX + name, urls],
      [PRIORITY_PREFIX + name, String(leader_priority)],
    ];
  });
  return [...listed, [`${MEMBER_PREFIX}*`, 'none']];
}
