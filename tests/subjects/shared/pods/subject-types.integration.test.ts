import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, it } from '@jest/globals';
import { resolveRedisProgram } from '../../../../lab/redis/program.js';
import { openRedis } from '../../../../subjects/redis/open/service.js';
import type { RedisState } from '../../../../subjects/redis/state.js';
import { openInPods } from '../../../../subjects/shared/pods/open.js';
import { openCluster } from '../../../../subjects/tikv/open/cluster.js';
import { findFreePort } from '../../../support/free-port.js';
import { withRecordedPds } from '../../../support/recorded-pd.js';
import { until } from '../../../support/until.js';
import { MockCluster, OUT_OF_MEMORY, type PodOptions } from './mock-cluster.js';
import { createDeps, decide, diagnose, listViolations } from './pod-subject.js';

it('follows a Redis server to the new IP address of its pod, also across a restart of Medic', async () => {
  const [{ server }, port] = await Promise.all([resolveRedisProgram(), findFreePort()]);
  const cluster = new MockCluster({});
  const kubernetes = { namespace: 'db', workloads: ['statefulset/redis'] };
  const settings = { name: 'cache', type: 'redis', hosts: [], redis: { endpoints: [`127.0.0.1:${port}`] } };
  const deps = createDeps(Date.now);
  const open = () => openInPods(kubernetes, deps, (pods) => openRedis(settings, deps, pods), cluster);
  let medic = await open();
  try {
    for (const ip of ['127.0.0.1', '127.0.0.2', '127.0.0.3']) {
      const redis = spawn(server, ['--bind', ip, '--port', `${port}`, '--save', ''], { stdio: 'ignore' });
      try {
        cluster.setPods({ 'redis-0': { ip } });
        if (ip === '127.0.0.3') medic = await medic.observer.close().then(open);
        const state = await until(`the server at ${ip}`, async () => {
          const seen = (await medic.observer.observe('vitals')) as RedisState;
          return seen.servers.some(({ info }) => info.known) ? seen : undefined;
        });
        expect(state.servers).toMatchObject([{ name: `redis-0:${port}`, address: `${ip}:${port}` }]);
        expect(listViolations(medic, state).filter(({ severity }) => severity !== 'medium')).toEqual([]);
      } finally {
        redis.kill('SIGKILL');
        await once(redis, 'exit');
      }
    }
  } finally {
    await medic.observer.close();
  }
}, 120_000);

describe('TiKV under TiDB Operator, with a recorded PD and a mock API server', () => {
  const startPd = withRecordedPds();
  const STORE = 'basic-tikv-1:20160';

  async function withTikv(pods: Readonly<Record<string, PodOptions>>) {
    const pd = await startPd();
    const origin = pd.members[0]?.clientUrl ?? '';
    for (const path of ['stores', 'members', 'health', 'leader'].map((name) => `/pd/api/v1/${name}`)) {
      const recorded = await (await fetch(`${origin}${path}`)).text();
      const renamed = recorded
        .replace(/"tikv(\d):20160"/g, '"basic-tikv-$1.basic-tikv-peer.db.svc:20160"')
        .replace(/"name": "pd(\d)"/g, '"name": "basic-pd-$1"')
        .replace(/"last_heartbeat_ts": "[^"]*"/g, `"last_heartbeat_ts": "${new Date().toISOString()}"`);
      pd.instead.set(path, renamed);
    }
    const names = [...[0, 1, 2].map((at) => `basic-pd-${at}`), ...[0, 1, 2, 3].map((at) => `basic-tikv-${at}`)];
    const cluster = new MockCluster({ ...Object.fromEntries(names.map((name) => [name, {}])), ...pods });
    cluster.metadata = {
      ownerReferences: [{ kind: 'TidbCluster', name: 'basic', uid: 'uid-cluster', controller: true }],
    };
    const deps = createDeps(Date.now);
    const settings = { name: 'basic', type: 'tikv', hosts: [], pd: { endpoints: [origin] } };
    const kubernetes = { namespace: 'db', workloads: ['tidbcluster/basic'] };
    const open = await openInPods(kubernetes, deps, (found) => openCluster(settings, deps, found), cluster);
    return { open, cluster };
  }

  it("takes the members' names and liveness from their pods, and asks the operator for a graceful restart", async () => {
    const { open, cluster } = await withTikv({});
    const { members } = open.subject.quorum(await open.observer.observe('placement'));
    expect(members.map(({ id, alive }) => `${id} ${alive}`).sort()).toEqual([
      ...[0, 1, 2].map((at) => `basic-pd-${at} yes`),
      ...[0, 1, 2, 3].map((at) => `basic-tikv-${at}:20160 yes`),
    ]);
    const { call } = await decide(open, STORE, 'restart-pod');
    cluster.onWrite = () => cluster.setPods({ 'basic-tikv-1': { metadata: { uid: 'new' } } });
    expect((await open.observer.http(call)).status).toBe(200);
    await open.observer.close();
    expect(cluster.writes).toMatchObject([
      { method: 'PATCH', body: [{}, {}, { value: { 'tidb.pingcap.com/evict-leader': 'delete-pod' } }] },
    ]);
  });

  it("raises a store's memory limit in the TidbCluster, and refuses to restart another store meanwhile", async () => {
    const tikv = { name: 'tikv' };
    const pod = { ...OUT_OF_MEMORY, container: tikv, status: { ...OUT_OF_MEMORY.status, ...tikv } };
    const { open, cluster } = await withTikv({ 'basic-tikv-1': pod });
    expect((await diagnose(open, cluster))[0]?.cause).toEqual({ class: 'oom-killed', target: STORE });
    expect((await decide(open, 'basic-tikv-2:20160', 'restart-pod')).code).toBe('MEDIC_POLICY_QUORUM');
    const { kind, call } = await decide(open, STORE, 'raise-memory-limit');
    await open.observer.http(call);
    await open.observer.close();
    expect(kind).toBe('needs-approval');
    expect(cluster.writes).toMatchObject([
      {
        path: expect.stringContaining('/tidbclusters/basic'),
        body: [{}, {}, { path: '/spec/tikv/limits/memory' }],
      },
    ]);
  });
});
