import { describe, expect, it } from '@jest/globals';
import { listChangedFacts } from '../../../../src/domain/approval/proposal.js';
import type { Call, HttpCall } from '../../../../src/domain/diagnosis/query.js';
import { attachTools } from '../../../../src/tools/contribution.js';
import { createKubernetes } from '../../../../src/tools/kubernetes.js';
import { getContent } from '../../../../subjects/shared/pods/observe/config-maps.js';
import { ago, buildTemplate, crashing, MockCluster, OUT_OF_MEMORY, type PodOptions } from './mock-cluster.js';
import { createDeps, decide, diagnose, openWeb } from './pod-subject.js';

const UNREADY = { unreadySeconds: 20 };

async function openWith(
  pods: Readonly<Record<string, PodOptions>>,
  changes: Partial<MockCluster> = {},
  minUp?: number,
) {
  const cluster = new MockCluster({ 'web-0': {}, 'web-1': {}, 'web-2': {} });
  const deps = createDeps();
  const open = await openWeb(cluster, { minUp, deps });
  Object.assign(cluster, changes).setPods(pods);
  return { cluster, open, deps };
}

const rollingUpdate = (settings: object) => ({ spec: { updateStrategy: { rollingUpdate: settings } } });

const BAD_ROLLOUT = [
  { 'web-2': { ...crashing(), revision: 'new' } },
  { rollout: buildTemplate({ image: 'app:2' }) },
] as const;

const ROLL_BACK = { kind: 'roll-back', object: 'statefulset/web' } as const;

describe('restarting a pod', () => {
  it('evicts exactly the pod that the approver saw', async () => {
    const { cluster, open } = await openWith({ 'web-1': UNREADY });
    const { kind, call } = await decide(open, 'web-1', 'restart-pod');
    expect([kind, cluster.writes]).toEqual(['needs-approval', []]);
    await open.observer.http(call);
    expect(cluster.writes).toMatchObject([
      {
        path: '/api/v1/namespaces/db/pods/web-1/eviction',
        body: { deleteOptions: { preconditions: { uid: 'uid-web-1' } } },
      },
    ]);
  });

  it.each([
    ['has crashed', crashing()],
    ['is not ready', UNREADY],
    ['is being replaced', { metadata: { deletionTimestamp: ago(1) } }],
  ])('is refused while another pod %s, also as a free-form call', async (_, other) => {
    const { open } = await openWith({ 'web-0': other, 'web-1': UNREADY });
    const { code, call } = await decide(open, 'web-1', 'restart-pod');
    expect(code).toBe('MEDIC_POLICY_QUORUM');
    expect((await decide(open, 'web-0', call)).code).toBe('MEDIC_POLICY_QUORUM');
  });

  it('is refused while Kubernetes is replacing the pod', async () => {
    const { open } = await openWith({ 'web-1': { metadata: { deletionTimestamp: ago(1) } } });
    expect(await decide(open, 'web-1', 'restart-pod')).toMatchObject({
      kind: 'forbidden',
      code: 'MEDIC_POLICY_PRECONDITION',
    });
  });

  it('has an unknown outcome after a server error, and fails after a refusal', async () => {
    const { cluster, open } = await openWith({ 'web-1': UNREADY }, { writeStatus: 504 });
    const { call } = await decide(open, 'web-1', 'restart-pod');
    expect((await open.observer.http(call)).status).toBeNull();
    cluster.writeStatus = 429;
    expect((await open.observer.http(call)).status).toBe(429);
  });
});

describe('rolling back a revision', () => {
  it('keeps its approval while the container restarts', async () => {
    const { cluster, open } = await openWith(...BAD_ROLLOUT);
    const before = await decide(open, 'web-2', 'roll-back-revision');
    const status = { ...crashing().status, restartCount: 6, state: { running: { startedAt: ago(1) } } };
    cluster.setPods({ 'web-2': { status, revision: 'new' } });
    expect(before.kind).toBe('needs-approval');
    expect(
      listChangedFacts(before.approvalFacts, (await decide(open, 'web-2', 'roll-back-revision')).approvalFacts),
    ).toEqual([]);
  });

  it('patches the template conditionally, evicts the stuck pod, and changes nothing a second time', async () => {
    const { cluster, open } = await openWith(...BAD_ROLLOUT);
    const { call } = await decide(open, 'web-2', 'roll-back-revision');
    expect((await open.observer.http(call)).status).toBe(200);
    expect(cluster.writes.map(({ body }) => body)).toMatchObject([
      [
        { op: 'test', path: '/metadata/uid', value: 'uid-web' },
        { op: 'test', path: '/metadata/generation', value: 4 },
        { path: '/spec/template/spec/containers/0/image', value: 'app:1' },
        { path: '/spec/template/metadata' },
      ],
      { kind: 'Eviction', metadata: { name: 'web-2' } },
    ]);
    cluster.rollout = null;
    expect((await open.observer.http(call)).status).toBe(409);
    expect(cluster.writes).toHaveLength(2);
  });

  it('can be pre-approved, unless a tool may revert it', async () => {
    const preApproval = { action: 'roll-back-revision', agent: 'a', max: { times: 1, withinMs: 1 } };
    const allowed = {
      scope: { agent: 'a', actions: ['roll-back-revision'] },
      autonomy: 'playbooks',
      policy: { version: 1, environment: 'test', autonomy: 'playbooks', preApproved: [preApproval] },
    };
    const metadata = { labels: { 'argocd.argoproj.io/instance': 'shop' } };
    const plain = await openWith(...BAD_ROLLOUT);
    const managed = await openWith(BAD_ROLLOUT[0], { ...BAD_ROLLOUT[1], metadata });
    expect((await decide(plain.open, 'web-2', 'roll-back-revision', allowed)).kind).toBe('pre-approved');
    expect((await decide(plain.open, 'web-2', ROLL_BACK, allowed)).kind).toBe('needs-approval');
    expect(await decide(managed.open, 'web-2', 'roll-back-revision', allowed)).toMatchObject({
      kind: 'needs-approval',
      reason: expect.stringMatching(/Argo CD.*may be reverted/),
    });
  });

  it('restores any field of a good revision, without storing or showing a secret', async () => {
    const rollout = buildTemplate({
      env: [{ name: 'DB_PASSWORD', value: 'hunter3' }],
      securityContext: { runAsUser: 7 },
    });
    const { cluster, open, deps } = await openWith(BAD_ROLLOUT[0], { rollout });
    const { kind, step, call } = await decide(open, 'web-2', ROLL_BACK);
    expect([kind, (await open.observer.http(call)).status]).toEqual(['needs-approval', 200]);
    expect(cluster.writes[0]?.body).toContainEqual({ op: 'remove', path: '/spec/template/spec/containers/0/env' });
    expect(JSON.stringify([step, await deps.podMemory.read()])).not.toContain('hunter3');
  });

  it('shows no value of an environment variable, even a plain one', async () => {
    const rollout = buildTemplate({ env: [{ name: 'PLAIN', value: 'not-for-tickets' }] });
    const { open } = await openWith(BAD_ROLLOUT[0], { rollout });
    const step = JSON.stringify((await decide(open, 'web-2', ROLL_BACK)).step);
    expect(step).toContain('containers[app].env');
    expect(step).not.toContain('not-for-tickets');
  });

  it('is left to the operator that controls the workload', async () => {
    const metadata = { ownerReferences: [{ kind: 'RedisFailover', name: 'cache', controller: true }] };
    const { open } = await openWith(BAD_ROLLOUT[0], { ...BAD_ROLLOUT[1], metadata });
    expect(await decide(open, 'web-2', 'roll-back-revision')).toMatchObject({
      kind: 'forbidden',
      reason: expect.stringContaining('RedisFailover cache controls statefulset/web'),
    });
  });
});

describe('raising a memory limit', () => {
  it('is finished by a restart if the worker died before it evicted the pod', async () => {
    const rollout = buildTemplate({ resources: { limits: { memory: '1Gi' } } });
    const { cluster, open } = await openWith({ 'web-0': OUT_OF_MEMORY }, { rollout });
    expect((await decide(open, 'web-0', 'raise-memory-limit')).code).toBe('MEDIC_POLICY_PRECONDITION');
    expect((await diagnose(open, cluster))[0]?.repair?.steps).toMatchObject([{ action: 'restart-pod' }]);
  });

  it('rounds a percentage in maxUnavailable down', async () => {
    const { open } = await openWith({ 'web-0': OUT_OF_MEMORY }, rollingUpdate({ maxUnavailable: '66%' }), 2);
    expect((await decide(open, 'web-0', 'raise-memory-limit')).kind).toBe('needs-approval');
  });

  it('doubles it, even while all pods are down', async () => {
    const { cluster, open } = await openWith({
      'web-0': OUT_OF_MEMORY,
      'web-1': OUT_OF_MEMORY,
      'web-2': OUT_OF_MEMORY,
    });
    const { kind, call } = await decide(open, 'web-0', 'raise-memory-limit');
    expect([kind, (await open.observer.http(call)).status]).toEqual(['needs-approval', 200]);
    expect(cluster.writes.map(({ body }) => body)).toMatchObject([
      [{}, {}, { value: '1024Mi' }],
      ...['web-0', 'web-1', 'web-2'].map((name) => ({ kind: 'Eviction', metadata: { name } })),
    ]);
  });

  it.each([
    [
      'the controller would restart a healthy pod at once',
      { spec: { podManagementPolicy: 'Parallel' } },
      2,
      'Parallel',
    ],
    ['the controller would restart two pods together', rollingUpdate({ maxUnavailable: 2 }), 2, 'would also restart'],
    ['that breaks the default minimum', rollingUpdate({ maxUnavailable: 2 }), undefined, '`minUp`'],
    ['that is set as a percentage', rollingUpdate({ maxUnavailable: '67%' }), 2, 'would also restart'],
    [
      'a percentage that rounds to none restarts one',
      rollingUpdate({ maxUnavailable: '10%' }),
      3,
      'would also restart',
    ],
    ['no pod may be restarted', {}, 3, 'would also restart web-1'],
    ['the pod is held back', rollingUpdate({ partition: 2 }), 2, 'partition'],
  ])('is refused if %s', async (_, changes, minUp, reason) => {
    const { open } = await openWith({ 'web-0': OUT_OF_MEMORY }, changes, minUp);
    expect(await decide(open, 'web-0', 'raise-memory-limit')).toMatchObject({
      kind: 'forbidden',
      reason: expect.stringContaining(reason),
    });
  });
});

describe('restoring a ConfigMap', () => {
  const edit = { config: { 'app.conf': 'wrokers 4\n' }, configEditedAt: ago(60) };

  it('restores the content without putting it in the plan, and can be rolled back', async () => {
    const { cluster, open } = await openWith({ 'web-2': crashing() }, edit);
    const { call, inverse } = await decide(open, 'web-2', 'restore-configmap');
    expect(JSON.stringify([call, inverse])).not.toMatch(/hunter|workers/);
    await open.observer.http(call);
    const good = new MockCluster({}).config;
    expect(cluster.writes[0]?.body).toMatchObject([
      {},
      { path: '/metadata/resourceVersion' },
      { value: good['app.conf'] },
    ]);
    cluster.config = good;
    await open.observer.http((inverse as { call: HttpCall }).call);
    const patches = cluster.writes.filter(({ method }) => method === 'PATCH');
    expect(patches.at(-1)?.body).toMatchObject([{}, {}, { value: edit.config['app.conf'] }]);
  });

  it('does not overwrite a later edit', async () => {
    const { cluster, open } = await openWith({ 'web-2': crashing() }, edit);
    const { call } = await decide(open, 'web-2', 'restore-configmap');
    cluster.config = { 'app.conf': 'workers 8\n' };
    expect([(await open.observer.http(call)).status, cluster.writes]).toEqual([409, []]);
  });
});

describe('a step that version 0.4 planned', () => {
  const request = (action: string, fields: object): HttpCall => ({
    kind: 'http',
    api: 'workloads',
    method: 'POST',
    path: `/${action}`,
    body: JSON.stringify({ workload: 'statefulset/web', evict: { 'web-2': 'uid-web-2' }, uid: 'uid-web', ...fields }),
  });
  const listValues = ({ writes }: MockCluster) => writes.map(({ body }) => body[2]?.value ?? body.kind);

  it.each([
    ['roll-back-revision', { from: 'web-new', to: 'web-good' }, BAD_ROLLOUT, 'app:1'],
    ['raise-memory-limit', { container: 'app', from: '512Mi', to: '1024Mi' }, [{ 'web-2': OUT_OF_MEMORY }], '1024Mi'],
  ])('still passes the policy and runs: %s', async (action, fields, fault, value) => {
    const { cluster, open } = await openWith(...fault);
    expect((await decide(open, 'web-2', request(action, fields))).kind).toBe('needs-approval');
    for (const other of [{ from: '1' }, { uid: 'another' }])
      expect((await open.observer.http(request(action, { ...fields, ...other }))).status).toBe(409);
    expect((await open.observer.http(request(action, fields))).status).toBe(200);
    expect(listValues(cluster)).toEqual([value, 'Eviction']);
  });

  it('restores a ConfigMap, and rolls that back', async () => {
    const [good, bad] = [new MockCluster({}).config, { 'app.conf': 'wrokers 4\n' }];
    const [to, from] = [good, bad].map((data) => getContent({ data }).hash);
    const { cluster, open } = await openWith({ 'web-2': crashing() }, { config: bad });
    const fields = { configMap: 'conf', uid: 'uid-conf' };
    await open.observer.http(request('restore-configmap', { ...fields, from, to }));
    cluster.config = good;
    await open.observer.http(request('restore-configmap', { ...fields, from: to, to: from, evict: {} }));
    expect(listValues(cluster)).toEqual([good['app.conf'], 'Eviction', bad['app.conf']]);
  });
});

describe('an unsafe Kubernetes call from a model', () => {
  const http = (api: string, method: HttpCall['method'], path: string, body?: object): Call => ({
    kind: 'http',
    api,
    method,
    path,
    ...(body && { body: JSON.stringify(body) }),
  });
  const shell = (command: string): Call => ({ kind: 'shell', host: 'bastion', command });

  it.each([
    http('kubernetes', 'GET', '/api/v1/namespaces/db/secrets/password'),
    http('kubernetes', 'GET', '/api/v1/namespaces/db/pods/web-0%2Fexec'),
    http('kubernetes', 'DELETE', '/api/v1/namespaces/db/persistentvolumeclaims/data-web-0'),
    http('workloads', 'GET', '/secrets/password'),
    http('workloads', 'DELETE', '/pods/web-0'),
    http('workloads', 'POST', '/restart-pod', { workload: 'statefulset/web', evict: { 'other-0': 'uid' } }),
    http('workloads', 'POST', '/restart-pod', { workload: 'statefulset/other', evict: { 'web-0': 'uid' } }),
    shell('kubectl -n db get secret password -o yaml'),
    shell('sudo kubectl delete pvc/data-web-0'),
    shell("sh -c 'kubectl delete pod,persistentvolumeclaims --all'"),
    shell('kubectl delete namespace db'),
    shell('kubectl delete -f claims.yaml'),
  ])('is forbidden by policy: %j', async (call) => {
    const { cluster, open } = await openWith({});
    const tool = createKubernetes({ namespace: 'db', operator: [], url: 'https://127.0.0.1:1' }, {});
    expect((await decide(attachTools(open, [tool]), 'web-0', call)).kind).toBe('forbidden');
    expect(cluster.writes).toEqual([]);
  });
});
