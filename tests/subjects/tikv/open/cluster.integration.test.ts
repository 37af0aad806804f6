import { describe, expect, it } from '@jest/globals';
import { listViolations } from '../../../../activities/health.js';
import { openJsonStore } from '../../../../app/worker/json-store.js';
import { listCandidates } from '../../../../src/subject/diagnosis.js';
import type { OpenDeps } from '../../../../src/subject/type.js';
import { openCluster } from '../../../../subjects/tikv/open/cluster.js';
import type { TikvSettings } from '../../../../subjects/tikv/settings.js';
import { withHome } from '../../../src/evidence/home.js';
import { startRecordedPd } from '../../../support/recorded-pd.js';

const settings = (endpoints: string[]): TikvSettings => ({
  name: 'prod',
  type: 'tikv',
  environment: 'production',
  autonomy: 'observe',
  pd: { endpoints },
  hosts: [{ name: 'kv-b', address: 'tikv1', transport: 'none', services: [], sudo: false }],
});

const buildDeps = (home: string, warnings: string[] = []): OpenDeps => ({
  profile: 'real',
  hosts: new Map(),
  env: {},
  memory: openJsonStore(home, 'subjects/prod.json'),
  warn: (why) => warnings.push(why),
  now: Date.now,
});

describe('an external cluster', () => {
  it('is discovered from its PD, reports missing host access, and receives no expensive queries', () =>
    withHome(async (home) => {
      const pd = await startRecordedPd();
      const warnings: string[] = [];
      const cluster = await openCluster(settings([pd.members[0]!.clientUrl]), buildDeps(home, warnings));
      const state = await cluster.observer.observe('vitals');
      expect(state.health.stores.map(({ name }) => name)).toEqual([
        'kv-b:20160',
        'tikv0:20160',
        'tikv2:20160',
        'tikv3:20160',
      ]);
      expect(cluster.findNodeAt?.('tikv1:20160')).toBe('kv-b:20160');
      expect(Object.values(cluster.endpoints())).toContain('tikv-status');
      expect(cluster.noHostReason).toBe('Medic has no access to the hosts of prod');
      expect(state.health.stores[0]?.witness).toMatchObject({
        known: false,
        unavailable: true,
        reason: `not available: ${cluster.noHostReason}`,
      });

      const call = { kind: 'http', api: 'pd', method: 'GET', path: '/pd/api/v1/regions' } as const;
      const heavy = { status: null, failure: expect.stringContaining('too expensive') };
      expect(await cluster.observer.http(call)).toMatchObject(heavy);
      expect(await cluster.observer.http({ ...call, path: '/pd/api/v1/regions/count' })).toMatchObject({ status: 200 });
      const check = { ...call, path: '/pd/api/v1/regions/check/miss-peer' };
      expect(await cluster.observer.http(check)).toMatchObject({ status: 200 });
      pd.instead.set('/pd/api/v1/regions/count', { count: 100_000, regions: null });
      await cluster.observer.observe('placement');
      expect(await cluster.observer.http(check)).toMatchObject(heavy);
      expect(pd.requestsByPath()['/pd/api/v1/regions']).toBeUndefined();
      expect(warnings).toEqual([]);
      await cluster.observer.close();
      await pd.close();
    }));

  it('has a critical violation and a diagnosis when PD comes back with another cluster ID', () =>
    withHome(async (home) => {
      const pd = await startRecordedPd();
      const origin = pd.members[0]!.clientUrl;
      const { observer, subject } = await openCluster(settings([origin]), buildDeps(home));
      const before = await observer.observe('vitals');
      const members = await (await fetch(`${origin}/pd/api/v1/members`)).text();
      pd.instead.set('/pd/api/v1/members', members.replace(/"cluster_id": \d+/, '"cluster_id": 42'));
      pd.instead.set('/pd/api/v1/stores', '"[PD:cluster:ErrNotBootstrapped]TiKV cluster not bootstrapped"');
      const after = await observer.observe('vitals');
      await observer.close();
      await pd.close();
      expect(listViolations(subject, before, before.at)).toEqual([]);
      const violations = listViolations(subject, after, after.at);
      expect(violations).toMatchObject([{ invariant: 'pd-cluster-id', severity: 'critical' }]);
      const candidates = listCandidates({ service: subject, state: after, violations });
      expect(candidates.map(({ cause, repair }) => [cause.class, repair])).toEqual([['pd-data-lost', undefined]]);
    }));

  it('has its members stored, so that a PD that is down at the next start raises a violation with their names', () =>
    withHome(async (home) => {
      const pd = await startRecordedPd();
      const endpoints = pd.members.map(({ clientUrl }) => clientUrl);
      const first = await openCluster(settings(endpoints), buildDeps(home));
      await first.observer.observe('vitals');
      await first.observer.close();
      await pd.close();

      const second = await openCluster(settings(endpoints), buildDeps(home));
      const state = await second.observer.observe('vitals');
      expect(state.health.pd.map(({ name }) => name).sort()).toEqual(['pd0', 'pd1', 'pd2']);
      expect(state.health.stores).toHaveLength(4);
      const quorum = second.subject.checks.find(({ name }) => name === 'pd-quorum')!;
      expect(quorum.check(state)).toMatchObject({ known: true, broken: [{ target: 'pd', severity: 'critical' }] });
      await second.observer.close();
    }));

  it('is still observed when a secret cannot be read, with a warning that names the secret', () =>
    withHome(async (home) => {
      const pd = await startRecordedPd();
      const warnings: string[] = [];
      const clusterSettings = settings([pd.members[0]!.clientUrl]);
      const secret = { ...clusterSettings, pd: { ...clusterSettings.pd, token: { env: 'MEDIC_PD_TOKEN' } } };
      const { observer } = await openCluster(secret, buildDeps(home, warnings));
      expect((await observer.observe('vitals')).health.leadership.known).toBe(true);
      expect(warnings).toEqual(['the variable MEDIC_PD_TOKEN']);
      await observer.close();
      await pd.close();
    }));
});
