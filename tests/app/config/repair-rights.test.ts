import { expect, it } from '@jest/globals';
import { assessRepairRights, type RepairFacts, type RepairHost } from '../../../app/config/repair-rights.js';
import { APPROVABLE, EMPTY_AUTHORITY } from '../../../src/policy/authority.js';

const team = (names: readonly string[], approve: readonly string[] = APPROVABLE, subjects = ['all']) => ({
  ...EMPTY_AUTHORITY,
  people: names.map((name) => ({ name, key: `ed25519:${name}`, roles: ['approver'] })),
  roles: { approver: { approve, subjects } },
});
const HOST: RepairHost = { name: 'web-1', transport: 'ssh', access: 'repair', sudo: true, sudoState: 'granted' };
const on = (...changes: Partial<RepairHost>[]) => ({ hosts: changes.map((change) => ({ ...HOST, ...change })) });
const READY: RepairFacts = {
  name: 'shop',
  environment: 'production',
  autonomy: 'ask',
  hosts: [HOST],
  hasUnknownData: false,
  authority: team(['ana', 'ben']),
};
const PRE_APPROVED = { policy: { autonomy: 'playbooks', preApprovals: 1 }, authority: EMPTY_AUTHORITY } as const;

it.each<[string, Partial<RepairFacts>, string, string[]]>([
  ['nothing is missing', {}, 'yes', []],
  ['it is only observed', { autonomy: 'observe' }, 'no', ['autonomy']],
  ['its autonomy is lowered', { authority: { ...READY.authority, autonomy: { shop: 'observe' } } }, 'no', ['autonomy']],
  ['its policy only observes', { policy: { autonomy: 'observe', preApprovals: 0 } }, 'no', ['policy']],
  ['its policy is unreadable', { policy: 'unreadable' }, 'no', ['policy']],
  ['its host is only read', on({ access: 'read' }), 'no', ['access']],
  ['one of two hosts is only read', on({ access: 'read' }, {}), 'partly', ['access']],
  ['it has only its own API', { ...on({ transport: 'none' }), api: 'own' }, 'partly', ['access']],
  ['it may only be restarted', { ...on({ access: 'restart' }), hasUnknownData: true }, 'partly', ['access']],
  ['the access script has not run', on({ sudoState: 'denied' }), 'no', ['sudo']],
  ['its data is unknown', { hasUnknownData: true }, 'partly', ['dataDirs']],
  ['there is one approver', { authority: team(['ana']) }, 'partly', ['roles']],
  ['only reversible plans can be approved', { authority: team(['ana'], ['reversible']) }, 'partly', ['roles']],
  ['the role is for another service', { authority: team(['ana', 'ben'], APPROVABLE, ['db']) }, 'no', ['roles']],
  ['only a pre-approval can run', { ...PRE_APPROVED, autonomy: 'playbooks' }, 'partly', ['roles']],
  ['its autonomy ignores that pre-approval', PRE_APPROVED, 'no', ['roles']],
  [
    'nothing is set up',
    { ...on({ access: 'read' }), autonomy: 'observe', authority: EMPTY_AUTHORITY },
    'no',
    ['autonomy', 'access', 'roles'],
  ],
])('says what is missing if %s', (_, change, answer, settings) => {
  const rights = assessRepairRights({ ...READY, ...change });
  expect([rights.answer, rights.gaps.map(({ setting }) => setting)]).toEqual([answer, settings]);
});

it('says that it assumes what sudo was not asked about', () => {
  expect(assessRepairRights(READY).untested).toEqual([]);
  expect(assessRepairRights({ ...READY, ...on({ sudoState: 'untested' }) }).untested).toHaveLength(1);
});
