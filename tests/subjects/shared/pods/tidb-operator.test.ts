import { describe, expect, it } from '@jest/globals';
import { readWorkloadRefs } from '../../../../subjects/shared/pods/observe/workload-refs.js';
import { restartPod } from '../../../../subjects/shared/pods/repair/evict.js';
import { toResponse } from '../../../../subjects/shared/pods/repair/patch.js';
import { MockCluster, NOW_MS } from './mock-cluster.js';

describe('the workloads of a TidbCluster', () => {
  it.each([
    ['joins another', { tikv: {}, cluster: { name: 'basic' } }, ['extra-tikv', 'basic-pd', 'basic-tikv']],
    ['joins one in another namespace', { tikv: {}, cluster: { name: 'basic', namespace: 'other' } }, ['extra-tikv']],
    ['joins one across Kubernetes clusters', { tikv: {}, cluster: { name: 'basic' }, acrossK8s: true }, ['extra-tikv']],
    ['joins one that is gone', { tikv: {}, cluster: { name: 'gone' } }, ['extra-tikv']],
    ['names itself', { pd: {}, cluster: { name: 'extra' } }, ['extra-pd']],
    ['does not exist', undefined, ['extra-pd', 'extra-tikv']],
  ])('are those that it defines or joins, if it %s', async (_, spec, names) => {
    const client = new MockCluster({});
    client.tidbClusters.extra = spec;
    const refs = await readWorkloadRefs(['tidbcluster/extra'], { client, namespace: 'db' });
    expect(refs).toEqual(names.map((name) => ({ kind: 'statefulset', name })));
  });
});

describe('a restart through TiDB Operator', () => {
  const REQUEST = 'tidb.pingcap.com/evict-leader';
  const EXPIRY = 'tidb.pingcap.com/tikv-evict-leader-expiration-time';
  const REMOVALS = [REQUEST, EXPIRY].map((name) => ({
    op: 'remove',
    path: `/metadata/annotations/${name.replace('/', '~1')}`,
  }));

  /** `react` runs once the pod has its annotations. */
  async function restart(react: (world: ReturnType<typeof createWorld>) => void) {
    const world = createWorld();
    const { client, step } = world;
    client.onWrite = ({ body }) => {
      if (client.writes.length > 1) return;
      client.setPods({ 'kv-0': { metadata: { annotations: body.at(-1).value } } });
      react(world);
    };
    const repair = {
      action: 'restart-pod',
      workload: 'statefulset/kv',
      evict: { 'kv-0': 'uid-kv-0' },
      viaOperator: true,
    };
    const context = { client, namespace: 'db', now: () => world.nowMs, signal: step.signal };
    const { status } = await toResponse(restartPod(repair, context));
    return { status, writes: client.writes.map(({ body }) => body) };
  }
  const createWorld = () => ({ client: new MockCluster({ 'kv-0': {} }), step: new AbortController(), nowMs: NOW_MS });

  it('expires, and succeeds once the pod is deleted', async () => {
    expect(await restart(({ client }) => client.pods.clear())).toMatchObject({
      status: 200,
      writes: [[{}, {}, { value: { [REQUEST]: 'delete-pod', [EXPIRY]: '2026-01-01T12:05:00.000Z' } }]],
    });
  });

  it.each([
    ['the operator keeps waiting', (world) => Object.assign(world, { nowMs: NOW_MS + 300_000 }), 409],
    ['the step is cancelled', ({ step }) => step.abort(), 409],
    [
      'the response to the request is a server error',
      ({ client }) => Object.assign(client, { writeStatus: 504 }),
      null,
    ],
  ])('is withdrawn if %s', async (_, react, expected) => {
    const { status, writes } = await restart(react);
    expect([status, writes[1]?.slice(1)]).toEqual([expected, REMOVALS]);
  });

  it('has an unknown outcome if it cannot be withdrawn', async () => {
    const { status } = await restart(({ client, step }) => {
      client.isDown = true;
      step.abort();
    });
    expect(status).toBeNull();
  });
});
