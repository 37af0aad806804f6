import { describe, expect, it } from '@jest/globals';
import type { KubernetesRequest } from '../../../../src/kubernetes/client.js';
import { EMPTY_AUTHORITY, getTwoApproverReason } from '../../../../src/policy/authority.js';
import { applyPatch, buildTemplate, MockCluster, type PodOptions } from './mock-cluster.js';
import { decide, openWeb } from './pod-subject.js';

const PENDING = {
  metadata: {
    name: 'data',
    uid: 'old',
    resourceVersion: '3',
    annotations: { 'volume.kubernetes.io/selected-node': 'a' },
  },
  spec: { storageClassName: 'fsat', resources: { requests: { storage: '1Gi' } } },
  status: { phase: 'Pending' },
};
const BOUND = { ...PENDING, spec: { ...PENDING.spec, volumeName: 'pv-1' }, status: { phase: 'Bound' } };

/** Has one claim, which the StatefulSet mounts. */
class ClaimCluster extends MockCluster {
  claim: object | null = PENDING;
  override rollout = {
    spec: { ...buildTemplate().spec, volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
  };

  override async request(request: KubernetesRequest) {
    const { method = 'GET', path, body } = request;
    const reply = (status: number, object: unknown) => ({ status, body: JSON.stringify(object ?? {}), node: null });
    if (/\/pods\?limit=\d+$/.test(path)) return reply(200, { items: [...this.pods.values()] });
    if (!path.includes('/persistentvolumeclaims')) return super.request(request);
    if (method === 'GET') return reply(this.claim ? 200 : 404, this.claim);
    if (this.writeStatus !== 200) return reply(this.writeStatus, { message: 'denied' });
    if (method === 'POST' && this.claim) return reply(409, { message: 'exists' });
    const results = {
      DELETE: () => null,
      POST: () => ({ ...body, metadata: { ...body.metadata, uid: 'new' } }),
      PATCH: () => applyPatch(this.claim, body),
    };
    const result = results[method]();
    if (!path.includes('dryRun') || (method === 'DELETE' && !body.dryRun)) {
      this.writes.push(request);
      this.claim = result;
    }
    return reply(200, result);
  }
}

const edit = (kind: string, field: string, value: string) => ({ kind, object: 'pvc/data', edits: [{ field, value }] });
const REPLACE = edit('replace-claim', 'spec.storageClassName', 'fast');

async function plan(change: object, state: Partial<ClaimCluster> = {}) {
  const cluster = new ClaimCluster({ 'web-0': {} });
  const open = await openWeb(cluster);
  Object.assign(cluster, state);
  const decision = await decide(open, 'web-0', change);
  return { cluster, open, ...decision, run: async () => (await open.observer.http(decision.call)).status };
}

describe('a claim that was never bound', () => {
  it('is replaced once, with two approvers, and only in the version that was read', async () => {
    const { cluster, open, kind, step, run } = await plan(REPLACE);
    expect([kind, step.change.diff, cluster.writes]).toEqual([
      'needs-approval',
      ['spec.storageClassName', '- fsat', '+ fast'],
      [],
    ]);
    expect(getTwoApproverReason({ ruling: kind, steps: [step] }, EMPTY_AUTHORITY)).toBeTruthy();
    expect([await run(), await run()]).toEqual([200, 409]);
    expect(cluster.writes.map(({ body }) => body)).toMatchObject([
      { preconditions: { uid: 'old', resourceVersion: '3' } },
      { kind: 'PersistentVolumeClaim', spec: { ...PENDING.spec, storageClassName: 'fast' } },
    ]);
    expect(cluster.writes[1]?.body.metadata).toEqual({ name: 'data', annotations: {} });
    expect(await open.objectChanges?.readEffect(step.change.object.id)).toBe('applied');
  });

  it.each([
    ['is bound', { claim: BOUND }],
    ['has lost its volume', { claim: { ...PENDING, status: { phase: 'Lost' } } }],
    ['names a volume', { claim: { ...BOUND, status: PENDING.status } }],
    ['may not be deleted by the account', { writeStatus: 403 }],
  ])('is left to a person if it %s', async (_, state) => {
    const { cluster, code } = await plan(REPLACE, state);
    expect([code, cluster.writes]).toEqual(['MEDIC_POLICY_FORBIDDEN', []]);
  });

  it.each(['spec.volumeName', 'spec.dataSource.name', 'metadata.labels[a]'])('keeps its %s', async (field) =>
    expect((await plan(edit('replace-claim', field, 'other'))).kind).toBe('forbidden'),
  );

  it("is not replaced if Kubernetes creates it from a pod's ephemeral volume", async () => {
    const ownerReferences = [{ kind: 'Pod', name: 'web-0', controller: true }];
    const claim = { ...PENDING, metadata: { ...PENDING.metadata, ownerReferences } };
    const { code, reason, cluster } = await plan(REPLACE, { claim });
    expect([code, reason, cluster.writes]).toEqual(['MEDIC_POLICY_FORBIDDEN', expect.stringMatching(/ephemeral/), []]);
  });

  it('stays if it was bound after the approval', async () => {
    const { cluster, run } = await plan(REPLACE);
    cluster.claim = { ...PENDING, status: BOUND.status };
    expect([await run(), cluster.writes]).toEqual([409, []]);
  });
});

describe('the claim of a pod without a controller', () => {
  const mounting = (claimName: string, nodeName?: string) => ({
    metadata: { ownerReferences: [] },
    spec: { nodeName, volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] },
  });

  async function planForPod(pods: Readonly<Record<string, PodOptions>>) {
    const cluster = new ClaimCluster(pods);
    const open = await openWeb(cluster, { workloads: ['pod/clock'], minUp: 0 });
    const decision = await decide(open, 'clock', REPLACE);
    return { cluster, ...decision, run: async () => (await open.observer.http(decision.call)).status };
  }

  it('is replaced, and the pod is left alone', async () => {
    const { cluster, kind, run } = await planForPod({ clock: mounting('data'), other: mounting('logs', 'node-1') });
    expect([kind, await run()]).toEqual(['needs-approval', 200]);
    expect(cluster.writes.map(({ method, path }) => `${method} ${path.split(/[/?]/)[5]}`)).toEqual([
      'DELETE persistentvolumeclaims',
      'POST persistentvolumeclaims',
    ]);
  });

  it.each([
    ['the pod mounts another', { clock: mounting('logs') }, /no workload/],
    ['the pod has a node', { clock: mounting('data', 'node-1') }, /pod clock is assigned to a node/],
    ['another pod has', { clock: mounting('data'), job: mounting('data', 'node-1') }, /pod job is assigned to a node/],
  ])('is left to a person if %s', async (_, pods, why) => {
    const { cluster, code, reason } = await planForPod(pods);
    expect([code, reason, cluster.writes]).toEqual(['MEDIC_POLICY_FORBIDDEN', expect.stringMatching(why), []]);
  });

  it('stays if the pod was given a node after the approval', async () => {
    const { cluster, run } = await planForPod({ clock: mounting('data') });
    cluster.setPods({ clock: mounting('data', 'node-1') });
    expect([await run(), cluster.writes]).toEqual([409, []]);
  });
});

it.each([
  ['spec.resources.requests.storage', '2Gi', 'needs-approval'],
  ['spec.resources.requests.storage', '900Mi', 'forbidden'],
  ['spec.volumeName', 'pv-2', 'forbidden'],
])('judges setting %s of a bound claim to %s as %s', async (field, value, kind) =>
  expect((await plan(edit('patch-object', field, value), { claim: BOUND })).kind).toBe(kind),
);
