import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import type { SettingAccess } from '../../../../src/subject/operations.js';
import { getSettingAccess } from '../../../../subjects/tikv/settings-access.js';
import { listMemberSettings } from '../../../../subjects/tikv/state/member-settings.js';
import { healthy } from '../states.js';

const RECORDING = 'tests/fixtures/pd-recordings/pd-members/GET_pd.api.v1.members~priority.json';
const { body: recorded } = JSON.parse(readFileSync(RECORDING, 'utf8')).response;
const read = (body: object) => Object.fromEntries(listMemberSettings(JSON.stringify(body)));

it("lists PD's members and their priorities, also one that has never started", () => {
  expect(read({ ...recorded, members: [...recorded.members, { peer_urls: ['http://pd-9:2380'] }] })).toEqual({
    'members.pd0': 'http://127.0.0.1:2380',
    'members.pd1': 'http://127.0.0.1:22380',
    'members.pd2': 'http://127.0.0.1:32380',
    'members.unnamed-pd-9-2380': 'http://pd-9:2380',
    'members.*': 'none',
    'leader-priority.pd0': '5',
    'leader-priority.pd1': '0',
    'leader-priority.pd2': '0',
  });
});

it('does not take an unusable response for a cluster without members', () => {
  expect([read({}), read({ members: [] })]).toEqual([{}, {}]);
});

it('can restore a priority, but builds no request for a member', () => {
  const access = getSettingAccess(healthy(), 'pd-0', 'leader-priority.pd0') as SettingAccess;
  expect(access.parse(JSON.stringify(recorded))).toBe('5');
  expect(access.write('0', '5')).toMatchObject({
    method: 'POST',
    path: '/pd/api/v1/members/name/pd0',
    body: '{"leader-priority":0}',
  });
  expect(access.accept?.('high', '5').ok).toBe(false);
  expect(getSettingAccess(healthy(), 'pd-0', 'members.pd0')).toEqual({ refusal: expect.any(String) });
});
