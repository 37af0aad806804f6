import { describe, expect, it } from '@jest/globals';
import { MedicError } from '../../../../src/domain/errors.js';
import { examineCluster } from '../../../../subjects/tikv/onboarding/examine.js';
import type { TikvSettings } from '../../../../subjects/tikv/settings.js';
import { refusingServer } from '../../../support/http-server.js';
import { type RecordedPd, withRecordedPds } from '../../../support/recorded-pd.js';

const startRecordedPd = withRecordedPds();

const subject = (endpoints: string[]): TikvSettings => ({
  name: 'prod',
  type: 'tikv',
  environment: 'production',
  autonomy: 'observe',
  pd: { endpoints },
  hosts: [],
});

async function findings(endpoints: string[], aheadMs = 0) {
  const found = await examineCluster(subject(endpoints), {
    access: async () => ({}),
    now: () => Date.now() + aheadMs,
  });
  return Object.fromEntries(found.map(({ check, ...rest }) => [check, rest]));
}

const urls = ({ members }: RecordedPd) => members.map(({ clientUrl }) => clientUrl);

describe('doctor on a cluster', () => {
  it('passes a healthy cluster and reports its ID, versions, quorum and clocks', async () => {
    const found = await findings(urls(await startRecordedPd()));
    expect(found).toMatchObject({
      'prod endpoints': { state: 'ok' },
      'prod cluster': { state: 'ok', seen: 'cluster ID 7713933192204896888, 3 PD members, 4 stores' },
      'prod versions': { state: 'ok', seen: 'PD v8.5.5, TiKV v8.5.5' },
      'prod PD quorum': { state: 'ok', seen: '3 of 3 members report a quorum' },
      'prod clocks': { state: 'ok', seen: expect.stringContaining('(estimated, ±0.5 s)') },
    });
  });

  it('names an unreachable endpoint and continues with the others', async () => {
    const { origin } = await refusingServer();
    const found = await findings([origin, ...urls(await startRecordedPd())]);
    expect(found['prod endpoints']).toMatchObject({
      state: 'unreachable',
      seen: expect.stringContaining(`${origin}: connection refused`),
    });
    expect(found['prod cluster']).toMatchObject({ state: 'ok' });
  });

  it('requires all endpoints to belong to one cluster', async () => {
    const [one, other] = [await startRecordedPd(), await startRecordedPd()];
    other.instead.set('/pd/api/v1/members', {
      header: { cluster_id: 5 },
      members: [{ name: 'pd0', client_urls: [urls(other)[0]], binary_version: 'v8.5.5' }],
    });
    const found = await findings([urls(one)[0]!, urls(other)[0]!]);
    expect(found['prod cluster']).toMatchObject({
      state: 'fix',
      seen: expect.stringContaining('belong to different clusters'),
    });
  });

  it('reports members without a quorum, clock skew and mixed versions', async () => {
    const pd = await startRecordedPd();
    const found = await findings(urls(pd), 60_000);
    expect(found['prod clocks']).toMatchObject({ state: 'fix', seen: expect.stringMatching(/pd0 -(59|60)\.\d s/) });

    pd.instead.set('/pd/api/v1/stores', {
      stores: [{ store: { id: 1, address: 'a:1', state_name: 'Up', version: '8.1.0' } }],
    });
    expect((await findings(urls(pd)))['prod versions']).toEqual({
      state: 'fix',
      seen: 'PD v8.5.5, TiKV v8.1.0: the versions differ. Finish the upgrade first, or Medic might open tickets when nodes restart',
    });
    pd.mood = 'leaderless';
    expect((await findings(urls(pd)))['prod cluster']).toMatchObject({
      state: 'unreachable',
      seen: expect.stringContaining('redirect finds no leader'),
    });
  });

  it('names a missing secret and sends no requests without it', async () => {
    const pd = await startRecordedPd();
    const found = await examineCluster(subject(urls(pd)), {
      access: async () => {
        throw new MedicError('MEDIC_SECRET_MISSING', 'the file /etc/medic/ca.pem');
      },
      now: Date.now,
    });
    expect(found).toMatchObject([
      { check: 'prod access', state: 'fix', seen: expect.stringContaining('the file /etc/medic/ca.pem') },
    ]);
    expect(pd.requestCount()).toBe(0);
  });
});
