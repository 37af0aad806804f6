import { describe, expect, it } from '@jest/globals';
import { findManagingTool } from '../../../../subjects/shared/pods/observe/objects.js';
import { readHealth } from '../../../support/health.js';
import { ago, buildTemplate, crashing, MockCluster, NOW_MS, OUT_OF_MEMORY, type PodOptions } from './mock-cluster.js';
import { createDeps, diagnose, listViolations, openWeb } from './pod-subject.js';

const createCluster = () => new MockCluster({ 'web-0': {}, 'web-1': {}, 'web-2': {} });

const waiting = (reason: string, seconds: number): PodOptions => ({
  ageSeconds: seconds,
  unreadySeconds: seconds,
  status: { state: { waiting: { reason } } },
});

const UNSCHEDULABLE = [
  { type: 'PodScheduled', status: 'False', message: '0/3 nodes are available: 3 Insufficient cpu' },
];
const event = (reason: string, message: string, seconds = 5) => ({
  reason,
  message,
  lastTimestamp: ago(seconds),
  metadata: {},
});

async function listProblems(pod: PodOptions): Promise<readonly string[]> {
  const open = await openWeb(new MockCluster({ 'web-0': {}, 'web-1': {}, 'web-2': pod }));
  return listViolations(open, await open.observer.observe('vitals')).map(({ message }) => message);
}

describe('a pod that Kubernetes is already dealing with', () => {
  const cases: readonly (readonly [string, PodOptions, PodOptions, string])[] = [
    ['being created', waiting('ContainerCreating', 100), waiting('ContainerCreating', 130), 'has not started'],
    ['pulling its image', waiting('ErrImagePull', 20), waiting('ImagePullBackOff', 70), 'cannot get the image app:1'],
    [
      'being scheduled',
      { ageSeconds: 20, conditions: UNSCHEDULABLE },
      { ageSeconds: 70, conditions: UNSCHEDULABLE },
      'Insufficient cpu',
    ],
    [
      'terminating',
      { metadata: { deletionTimestamp: ago(10) } },
      { metadata: { deletionTimestamp: ago(130), finalizers: ['backup'] } },
      'finalizers backup',
    ],
    [
      'restarting',
      { unreadySeconds: 5, status: { ...crashing().status, restartCount: 1 } },
      crashing(),
      'CrashLoopBackOff',
    ],
    [
      'within its startup probe',
      { ageSeconds: 400, unreadySeconds: 400, container: { startupProbe: { failureThreshold: 30 } } },
      { ageSeconds: 400, unreadySeconds: 400 },
      'fails its readiness probe',
    ],
    [
      'about to fail its liveness probe',
      { unreadySeconds: 20, container: { livenessProbe: {} } },
      { unreadySeconds: 70, container: { livenessProbe: {} } },
      'fails its readiness probe',
    ],
  ];

  it.each(cases)('opens no ticket while it is %s, unless that takes too long', async (_, early, late, message) => {
    expect(await listProblems(early)).toEqual([]);
    expect((await listProblems(late))[0]).toContain(message);
  });

  it('waits for an autoscaler, which it finds among many older events', async () => {
    const cluster = new MockCluster({ 'web-0': {}, 'web-1': { conditions: UNSCHEDULABLE } });
    const open = await openWeb(cluster);
    expect((await diagnose(open, cluster))[0]).toMatchObject({ name: 'unschedulable', status: 'supported' });
    const old = Array.from({ length: 30 }, () => event('FailedScheduling', 'no node', 900));
    cluster.events = [...old, event('TriggeredScaleUp', 'pod triggered scale-up'), ...old];
    expect((await diagnose(open, cluster))[0]).toMatchObject({ name: 'unschedulable', tooEarly: true });
  });

  it('reports a pod that is never created', async () => {
    let nowMs = NOW_MS;
    const cluster = createCluster();
    cluster.spec = { replicas: 4 };
    cluster.events = [{ ...event('FailedCreate', 'exceeded quota: pods'), type: 'Warning' }];
    const open = await openWeb(cluster, { deps: createDeps(() => nowMs) });
    expect(await diagnose(open, cluster)).toEqual([]);
    nowMs += 130_000;
    const [cause] = await diagnose(open, cluster);
    expect(cause).toMatchObject({ name: 'pod-stuck', because: expect.stringMatching(/web-3 .*exceeded quota/) });
  });
});

describe('a crash loop', () => {
  it('is still reported while the container runs briefly between crashes', async () => {
    const status = { ...crashing().status, state: { running: { startedAt: ago(2) } } };
    expect((await listProblems({ status }))[0]).toContain('CrashLoopBackOff');
  });

  it.each([{}, { reason: 'RunContainerError' }])(
    'keeps its kind while the container waits with %j',
    async (waiting) => {
      const status = { ...OUT_OF_MEMORY.status, state: { waiting } };
      expect((await listProblems({ ...OUT_OF_MEMORY, status }))[0]).toContain('is OOMKilled');
    },
  );

  it.each([4, 24])('is reported when a container is restarted without a back-off after %i s', async (seconds) => {
    const lastState = { terminated: { exitCode: 137, startedAt: ago(2 + seconds), finishedAt: ago(2) } };
    const status = { restartCount: 4, lastState, state: { running: { startedAt: ago(2) } } };
    expect((await listProblems({ status }))[0]).toContain('exited with code 137 (4 restarts)');
  });

  it('is not inferred from restarts long ago and one now', async () => {
    const lastState = { terminated: { exitCode: 1, startedAt: ago(90_000), finishedAt: ago(3) } };
    const status = { restartCount: 5, lastState, state: { running: { startedAt: ago(2) } } };
    expect(await listProblems({ status })).toEqual([]);
  });

  it('is one incident when several pods have it', async () => {
    const open = await openWeb(new MockCluster({ 'web-0': {}, 'web-1': crashing(), 'web-2': crashing() }));
    const [first] = listViolations(open, await open.observer.observe('vitals'));
    expect(first).toMatchObject({ invariant: 'pod-ready', target: 'web-1', involves: ['web-2'] });
  });
});

describe('a rollout', () => {
  async function diagnoseRollout(template: object, pods: Readonly<Record<string, PodOptions>>) {
    const cluster = createCluster();
    const open = await openWeb(cluster);
    cluster.rollout = template;
    cluster.setPods(pods);
    return diagnose(open, cluster);
  }
  const onNew = (options: PodOptions = {}) => ({ ...options, revision: 'new' });

  it('is reported as the cause with the changed field, but without environment variable values', async () => {
    const template = buildTemplate({ image: 'app:2', env: [{ name: 'DSN', value: 'very-private' }] });
    const [cause] = await diagnoseRollout(template, { 'web-2': onNew(crashing()) });
    expect(cause).toMatchObject({ name: 'bad-rollout', repair: { steps: [{ action: 'roll-back-revision' }] } });
    expect(cause?.because).toContain('spec.containers[app].image app:1 -> app:2');
    expect(JSON.stringify(cause)).not.toContain('very-private');
  });

  it('is still identified as the cause when no pod runs the good revision any more', async () => {
    const pods = { 'web-0': onNew(OUT_OF_MEMORY), 'web-1': onNew(OUT_OF_MEMORY), 'web-2': onNew(OUT_OF_MEMORY) };
    expect((await diagnoseRollout(buildTemplate({ image: 'app:2' }), pods))[0]?.name).toBe('bad-rollout');
  });

  it.each([
    [
      'another pod runs well on it',
      buildTemplate({ image: 'app:2' }),
      { 'web-1': onNew(crashing()), 'web-2': onNew() },
    ],
    [
      'it only restarted the pods',
      { ...buildTemplate(), metadata: { annotations: { 'kubectl.kubernetes.io/restartedAt': ago(60) } } },
      { 'web-2': onNew(crashing()) },
    ],
    [
      'it cannot affect scheduling',
      buildTemplate({ image: 'app:2' }),
      { 'web-2': onNew({ conditions: UNSCHEDULABLE }) },
    ],
  ])('is ruled out if %s', async (_, template, pods) => {
    const causes = await diagnoseRollout(template, pods);
    expect(causes.find(({ name }) => name === 'bad-rollout')?.status).toBe('refuted');
  });

  it('that was rolled back without evicting its broken pod needs a further step', async () => {
    const { subject, observer } = await openWeb(new MockCluster({ 'web-0': {}, 'web-1': onNew(crashing()) }));
    const mode = subject.modes.find(({ id }) => id === 'bad-rollout');
    const state = await observer.observe('placement');
    expect(mode.isGone(state, 'web-1')).toMatchObject({ verdict: 'no', needsFurtherStep: true });
    expect(mode.isGone(state, 'web-0').needsFurtherStep).toBeUndefined();
  });

  it('that a person has undone needs only a restart of the pod that was left behind', async () => {
    const cluster = new MockCluster({ 'web-0': {}, 'web-1': onNew(crashing()) });
    const [cause] = await diagnose(await openWeb(cluster), cluster);
    expect(cause).toMatchObject({ name: 'stuck-rollout', repair: { steps: [{ action: 'restart-pod' }] } });
  });
});

describe('a ConfigMap edit', () => {
  async function diagnoseEdit(log: string, config = 'wrokers 4\npassword hunter3hunter3\n') {
    const [cluster, deps] = [createCluster(), createDeps()];
    const before = await openWeb(cluster, { deps });
    Object.assign(cluster, {
      log,
      config: { 'app.conf': config, DB_PASSWORD: 'opensesame' },
      configEditedAt: ago(300),
    });
    // The running pods stay healthy, because they have not yet read the edited ConfigMap.
    await before.observer.observe('placement');
    cluster.setPods({ 'web-2': crashing() });
    return diagnose(await openWeb(cluster, { deps }), cluster);
  }

  it('is blamed after a restart of Medic if the log names it, and passwords are not shown', async () => {
    const [cause] = await diagnoseEdit('error: unknown directive "wrokers"');
    expect(cause).toMatchObject({ name: 'bad-configmap', repair: { steps: [{ action: 'restore-configmap' }] } });
    expect(cause?.because).toContain('app.conf from "workers 4" to "wrokers 4"');
    expect(JSON.stringify(cause)).not.toMatch(/hunter|opensesame/);
  });

  it('stays an open hypothesis if the log shows an unrelated error', async () => {
    const [cause, suspect] = await diagnoseEdit('fatal: cannot reach the database');
    expect([cause?.name, suspect?.name, suspect?.status]).toEqual(['crash-loop-backoff', 'bad-configmap', 'open']);
  });
});

it('reports pods as unknown, not as broken or healthy, while Kubernetes cannot be read', async () => {
  const cluster = createCluster();
  const { observer, subject } = await openWeb(cluster);
  cluster.isDown = true;
  const state = await observer.observe('placement');
  expect(subject.checks.map(({ check }) => check(state))).toMatchObject(Array(5).fill({ known: false, broken: [] }));
  expect(subject.quorum(state).members.map(({ alive }) => alive)).toEqual(Array(3).fill('unknown'));
  expect(subject.modes.at(-1)?.isGone(state, 'web-0').verdict).toBe('unknown');
});

it.each([
  [{ annotations: { 'argocd.argoproj.io/tracking-id': 'shop:apps/StatefulSet:db/web' } }, 'Argo CD application shop'],
  [{ managedFields: [{ manager: 'argocd-controller' }] }, 'Argo CD'],
  [{ labels: { 'kustomize.toolkit.fluxcd.io/name': 'apps' } }, 'Flux Kustomization apps'],
  [
    { labels: { 'helm.toolkit.fluxcd.io/name': 'shop', 'app.kubernetes.io/managed-by': 'Helm' } },
    'Flux HelmRelease shop',
  ],
  [{ labels: { app: 'web' } }, undefined],
])('recognises the tool that manages %j', (metadata, tool) => {
  expect(findManagingTool(metadata)).toBe(tool);
});

it('shows a crash-looping pod as crashing, and counts it against the minimum', async () => {
  const open = await openWeb(new MockCluster({ 'web-0': {}, 'web-1': {}, 'web-2': crashing() }));
  expect(readHealth(open.subject, await open.observer.observe('vitals'))).toMatchObject({
    quorum: { tone: 'warning', text: expect.stringContaining('2 of 3') },
    tiles: { 'web-0': 'ok Up', 'web-2': 'bad Crashing' },
  });
});
