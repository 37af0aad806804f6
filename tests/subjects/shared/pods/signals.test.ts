import { describe, expect, it } from '@jest/globals';
import { buildCheckMode } from '../../../../src/checks/modes.js';
import type { Evidence } from '../../../../src/domain/diagnosis/evidence.js';
import { evidenceId } from '../../../../src/domain/ids.js';
import { DependencyGraph } from '../../../../src/drift/connections/graph.js';
import { DependencyLearner } from '../../../../src/drift/connections/learner.js';
import type { KubernetesRequest } from '../../../../src/kubernetes/client.js';
import { listCandidates } from '../../../../src/subject/diagnosis.js';
import { assessImpact } from '../../../../src/subject/health.js';
import { openService } from '../../../../subjects/service/open.js';
import { openInPods } from '../../../../subjects/shared/pods/open.js';
import { ago, buildTemplate, crashing, MockCluster, NOW_MS, type PodOptions } from './mock-cluster.js';
import { createDeps, decide, diagnose, listViolations, openWeb } from './pod-subject.js';

const pod = (options: PodOptions = {}, hash = 'good'): PodOptions => ({
  container: { ports: [{ containerPort: 80 }] },
  metadata: { labels: { 'pod-template-hash': hash }, ownerReferences: [{ name: `web-${hash}`, controller: true }] },
  ...options,
});
const UNREADY = pod({ unreadySeconds: 100 });
const WEB = { selector: { app: 'web' }, ports: [{ port: 80 }] };

/** A Deployment of two pods behind a Service. */
class Shop extends MockCluster {
  /** `null` if the account may not list them. */
  specs: Record<string, object> | null = { web: WEB, pg: { clusterIP: '10.96.0.7' } };
  withEndpoints = ['web'];
  conditions: object[] = [];

  override async request(request: KubernetesRequest) {
    const { path } = request;
    const reply = (body: object, status = 200) => ({ status, body: JSON.stringify(body), node: null });
    if (path.includes('/log?')) return { ...reply({}), body: this.log };
    if (path.includes('/services')) {
      const items = Object.entries(this.specs ?? {}).map(([name, spec]) => ({ metadata: { name }, spec }));
      return reply({ items }, this.specs ? 200 : 403);
    }
    if (path.includes('/endpointslices'))
      return reply({ items: this.withEndpoints.flatMap((name) => (path.includes(name) ? { endpoints: [{}] } : [])) });
    if (!path.includes('/deployments/'))
      return super.request({ ...request, path: path.replace('replicasets', 'controllerrevisions') });
    if (request.method) return super.request(request);
    const template = { ...(this.rollout ?? buildTemplate()), metadata: { labels: WEB.selector } };
    const spec = { replicas: 2, selector: { matchLabels: WEB.selector }, template, ...this.spec };
    return reply({ metadata: { uid: 'uid-web' }, spec, status: { conditions: this.conditions } });
  }
}

/** Medic sees the healthy shop, and is restarted after the change. */
async function breakShop(change: Partial<Shop>, pods: Record<string, PodOptions> = {}, healthy: Partial<Shop> = {}) {
  const [shop, deps] = [new Shop({ 'web-0': pod(), 'web-1': pod() }), createDeps()];
  const kubernetes = { namespace: 'db', workloads: ['deployment/web'] };
  const settings = { name: 'web', type: 'service', hosts: [], kubernetes, minUp: 1 };
  const start = () => openInPods(kubernetes, deps, (found) => openService(settings, deps, found), shop);
  Object.assign(shop, healthy);
  await (await start()).observer.observe('vitals');
  Object.assign(shop, change).setPods(pods);
  const open = await start();
  const state = await open.observer.observe('placement');
  return { shop, open, state, violations: listViolations(open, state), cause: (await diagnose(open, shop))[0] };
}

it.each([
  [20, 'cannot be created: exceeded quota: pods'],
  [5, 'has not been created'],
])('explains the missing pod of a StatefulSet that last created one %d s ago', async (seconds, expected) => {
  const cluster = new MockCluster({ 'web-0': {} });
  const message = 'create Pod web-1 in StatefulSet web failed error: pods "web-1" is forbidden: exceeded quota: pods';
  cluster.spec = { replicas: 2 };
  cluster.events = [
    { reason: 'FailedCreate', message, lastTimestamp: ago(10) },
    { reason: 'SuccessfulCreate', lastTimestamp: ago(seconds) },
  ];
  let nowMs = NOW_MS;
  const open = await openWeb(cluster, { deps: createDeps(() => nowMs) });
  nowMs += 3_600_000;
  const messages = listViolations(open, await open.observer.observe('vitals')).map((one) => one.message);
  expect(messages).toContainEqual(expect.stringContaining(`pod web-1 ${expected}`));
});

describe('a Service', () => {
  const withPort = (targetPort: number | string) => ({ specs: { web: { ...WEB, ports: [{ port: 80, targetPort }] } } });
  const selectsOthers = { specs: { web: { ...WEB, selector: { team: 'shop' } } } };

  it.each<[string, Partial<Shop>, string | undefined]>([
    ['team=shop', { ...selectsOthers, withEndpoints: [] }, 'spec.selector.team'],
    ['targetPort 81', withPort(81), 'spec.ports[0].targetPort'],
    ['targetPort htpp', withPort('htpp'), 'spec.ports[0].targetPort'],
    ['no longer exists', { specs: {} }, undefined],
  ])('is reported with "%s", and only that is restored', async (text, change, field) => {
    const { open, violations, cause, state: own } = await breakShop(change);
    expect(violations).toMatchObject([{ invariant: 'service-endpoints', severity: 'critical', isDown: true }]);
    expect(cause?.because).toContain(text);
    expect(JSON.stringify(open.subject.initialQueries(violations, own)).includes('describe%20service%2Fweb')).toBe(
      field !== undefined,
    );
    const names = ['service/web spec.sessionAffinity', 'configmap/conf', `service/web ${field ?? ''}`.trim()];
    const body = JSON.stringify({ differences: names.map((name) => ({ kind: 'object', name, current: null })) });
    const [state, id] = [{ ...(own as object), hasDiffApi: true }, evidenceId(1)];
    const [changed] = listCandidates({ service: open.subject, state, violations });
    const getResponse = () => ({ evidence: { id, exit: 200 } as Evidence, body });
    expect(changed?.assess({ state, stateId: id, getResponse }).repair?.steps).toMatchObject([
      { change: { kind: 'restore-object', object: 'service/web', ...(field && { fields: [field] }) } },
    ]);
  });

  it.each<[string, Partial<Shop>]>([
    ['now leads to other pods', selectsOthers],
    ['gains an unused port', { specs: { web: { ...WEB, ports: [{ port: 80 }, { port: 443, targetPort: 'tls' }] } } }],
    ['may not be read', { specs: null }],
  ])('is not reported if it %s', async (_, change) => {
    expect((await breakShop(change)).violations).toEqual([]);
  });
});

describe('a rollout that cannot progress', () => {
  const refuse = (why: string, seconds = 90) => [
    {
      type: 'ReplicaFailure',
      reason: 'FailedCreate',
      message: `pods "web-new-x" is forbidden: ${why}`,
      lastTransitionTime: ago(seconds),
    },
  ];
  const QUOTA = 'exceeded quota: team, requested: limits.memory=9Gi';
  const DEADLINE = [{ type: 'Progressing', status: 'False', reason: 'ProgressDeadlineExceeded' }];
  const rollout = buildTemplate({ image: 'app:2' });
  const waiting = (reason: string, message?: string) =>
    pod({ unreadySeconds: 90, status: { image: 'app:2', state: { waiting: { reason, message } } } }, 'new');

  it.each([
    ['resourcequota team', refuse(QUOTA)],
    ['LimitRange', refuse('maximum memory usage per Container is 64Mi')],
    ['serviceaccount/shop', refuse('serviceaccount "shop" not found')],
    ['webhook gate.example', refuse('admission webhook "gate.example" denied the request')],
    ['progressDeadlineSeconds', DEADLINE],
  ])('gets advice about %s, and its release is not blamed', async (advice, conditions) => {
    const { violations, cause } = await breakShop({ rollout, conditions });
    expect(violations).toMatchObject([{ invariant: 'rollout-progress', target: 'deployment/web', severity: 'medium' }]);
    expect(cause).toMatchObject({ name: 'pod-stuck', advice: expect.stringContaining(advice) });
    expect(JSON.stringify(cause)).not.toMatch(/web-new-x|pod deployment/);
  });

  it.each<[Partial<Shop>, string[]]>([
    [{ conditions: refuse(QUOTA), spec: { replicas: 3 } }, ['high']],
    [{ conditions: refuse(QUOTA), pods: new Map() }, ['critical']],
    [{ conditions: refuse(QUOTA, 10) }, []],
    [{ conditions: DEADLINE, spec: { paused: true } }, []],
  ])('has the severity that fits (%#)', async (change, severities) => {
    expect((await breakShop(change)).violations.map(({ severity }) => severity)).toEqual(severities);
  });

  it.each([
    [70, 'pod-ready'],
    [5, 'rollout-progress'],
  ])('with a pod that is %d s old fails only %s, and does not recover', async (age, invariant) => {
    const conditions = [{ ...DEADLINE[0], lastUpdateTime: ago(10) }];
    const added = pod({ ageSeconds: age, unreadySeconds: age }, 'new');
    const { violations, open, state } = await breakShop({ rollout, conditions }, { 'web-2': added });
    expect(violations).toMatchObject([{ invariant, message: expect.stringContaining('ProgressDeadlineExceeded') }]);
    expect(open.subject.checks.find(({ name }) => name === 'rollout-progress')?.check(state).isSettling).toBe(true);
    expect(JSON.stringify(open.subject.initialQueries(violations, state))).toContain('web-2/log');
  });

  it('is rolled back if the reason names what the release changed', async () => {
    const greedy = buildTemplate({ resources: { limits: { memory: '9Gi' } } });
    const { cause, open } = await breakShop({ rollout: greedy, conditions: refuse(QUOTA) });
    expect(cause?.name).toBe('bad-rollout');
    expect((await decide(open, 'deployment/web', 'roll-back-revision')).kind).toBe('needs-approval');
  });

  const NO_SECRET = waiting('CreateContainerConfigError', 'secret "key" not found');
  const env = [{ name: 'KEY', valueFrom: { secretKeyRef: { name: 'key', key: 'a' } } }];

  it.each([
    ['bad-rollout', rollout, waiting('ErrImagePull')],
    ['pod-stuck', rollout, NO_SECRET],
    ['bad-rollout', buildTemplate({ env }), NO_SECRET],
  ])('is %s, and not urgent while the old pods serve (%#)', async (name, template, added) => {
    const { violations, cause } = await breakShop({ rollout: template }, { 'web-2': added });
    expect(violations).toMatchObject([{ target: 'web-2', severity: 'medium' }]);
    expect(cause?.name).toBe(name);
  });

  it('quotes an init container that waits, and does not blame an image that has not run', async () => {
    const { shop, open } = await breakShop(
      { rollout, log: 'waiting for the job' },
      { 'web-2': { ...waiting('PodInitializing'), unreadySeconds: 200 } },
    );
    Object.assign(shop.pods.get('web-2')?.status ?? {}, {
      initContainerStatuses: [{ name: 'wait', state: { running: {} } }],
    });
    expect((await diagnose(open, shop))[0]).toMatchObject({ name: 'pod-stuck', facts: [{ quote: shop.log }] });
  });
});

describe('a failing pod', () => {
  it.each([
    [
      'connect() failed (111: Connection refused), client: 10.0.0.1, upstream: "http://10.96.0.7:5432/"',
      'service/pg, which has no',
    ],
    [
      'main.go:31: dial tcp: lookup queue.db.svc.cluster.local on 10.96.0.10:53: no such host',
      'service/queue, which does not',
    ],
    ['connection to server at "pg" (10.1.1.1), port 5432 failed: Connection refused', 'service/pg'],
    ['cannot connect to postgres://shop:hunter2hunter2@rds.example.com:5432', 'rds.example.com'],
  ])('is not restarted if it logs %s', async (log, upstream) => {
    const { cause } = await breakShop({ log }, { 'web-1': UNREADY });
    expect(cause).toMatchObject({ name: 'upstream-unreachable', claim: expect.stringContaining(upstream) });
    expect(JSON.stringify(cause)).not.toMatch(/restart-pod|hunter2/);
  });

  it('does not blame a release if the old pods fail in the same way', async () => {
    const change = { rollout: buildTemplate({ image: 'app:2' }), log: 'cannot connect to rds.example.com:5432' };
    const { cause } = await breakShop(change, { 'web-0': pod({ unreadySeconds: 100 }, 'new'), 'web-1': UNREADY });
    expect(cause?.name).toBe('upstream-unreachable');
  });

  it('does not take a peer for an upstream', async () => {
    const { cause } = await breakShop({ log: 'cannot connect to web-0.web.db.svc:80' }, { 'web-1': UNREADY });
    expect(cause?.name).toBe('failing-probe');
  });

  it('depends on the service that its log blames', async () => {
    const { open, state } = await breakShop({ log: 'ECONNREFUSED 10.96.0.7:5432' }, { 'web-1': pod(crashing()) });
    const now = () => NOW_MS;
    const graph = new DependencyGraph(
      ['web', 'orders'].map((name) => ({ name, dependsOn: [], memory: createDeps().memory })),
      now,
    );
    const deps = { graph, now, hosts: new Map(), machines: new Map(), store: { read: async () => null } };
    await new DependencyLearner({ ...deps, name: 'orders' }).learn([], [], [{ serves: ['pg.db.svc'], calls: [] }]);
    const links = open.subject.contributions.flatMap((one) => one.listLinks?.(state) ?? []);
    await new DependencyLearner({ ...deps, name: 'web' }).learn([], [], links);
    expect(graph.listUsed('web')).toEqual(['orders']);
  });

  it.each([
    ['is not', { unreadySeconds: -5 }, undefined],
    ['is', {}, 'restart pod web-1'],
  ])("%s restarted if another pod's replacement is %j", async (_, replacement, title) => {
    const { shop, open, cause } = await breakShop(
      { log: 'ECONNREFUSED 127.0.0.1:9000' },
      { 'web-0': UNREADY, 'web-1': UNREADY },
    );
    expect(cause?.repair?.title).toBe('restart pod web-0');
    await open.observer.http((await decide(open, 'web-0', 'restart-pod')).call);
    shop.pods.delete('web-0');
    shop.setPods({ 'web-2': pod({ ageSeconds: 0, ...replacement }) });
    expect((await diagnose(open, shop))[0]?.repair?.title).toBe(title);
  });
});

it('first reads the logs and the spec of a pod that has crashed only once', async () => {
  const once = pod({ unreadySeconds: 10, status: { ...crashing().status, restartCount: 1 } });
  const { open, state, violations } = await breakShop({}, { 'web-0': once, 'web-1': once });
  expect(JSON.stringify(open.subject.initialQueries(violations, state))).toMatch(
    /describe%20deployment%2Fweb.*web-0\/log.*previous=true/,
  );
});

it('knows that a service which is scaled to 0 has no nodes', async () => {
  const { open, state } = await breakShop({ spec: { replicas: 0 }, pods: new Map() });
  expect(assessImpact({ service: open.subject, state, results: [] }).quorum.tone).toBe('bad');
});

it.each([
  [{ command: ['psql -h "$PG_SERVICE_HOST"'] }, ['orders']],
  [{ env: [{ name: 'DB_HOST', value: 'pg' }] }, ['orders']],
  [{ args: ['postgres://shop:word@pg.db/shop'] }, ['orders']],
  [{ args: ['pg-0.pg.db.svc.cluster.local'] }, ['orders']],
  [{ args: ['pg', 'pg.example.com:5432', 'pg.other.svc'] }, []],
])('finds that %j names %j, which makes no dependency', async (container, expected) => {
  const { open, state } = await breakShop({ spec: { template: buildTemplate(container) } });
  const now = () => NOW_MS;
  const graph = new DependencyGraph(
    ['web', 'orders'].map((name) => ({ name, dependsOn: [], memory: createDeps().memory })),
    now,
  );
  const deps = { graph, now, hosts: new Map(), machines: new Map(), store: { read: async () => null } };
  const links = open.subject.contributions.flatMap((one) => one.listLinks?.(state) ?? []);
  await new DependencyLearner({ ...deps, name: 'web' }).learn([], [], links);
  await new DependencyLearner({ ...deps, name: 'orders' }).learn([], [], [{ serves: ['pg.db.svc'], calls: [] }]);
  expect([await graph.listNamed('web'), graph.listUsed('web')]).toEqual([expected, []]);
});

it('reports the strategy Recreate, and refuses a rollback that would stop every working pod with it', async () => {
  const change = { spec: { strategy: { type: 'Recreate' } }, rollout: buildTemplate({ image: 'app:2' }) };
  const young = pod({ ageSeconds: 20 }, 'new');
  const { open } = await breakShop(change, { 'web-0': young, 'web-1': young });
  const { body } = await open.observer.http({ kind: 'http', api: 'workloads', method: 'GET', path: '/pods/web-0' });
  expect(JSON.parse(body).workload.strategy).toEqual({ kind: 'recreate', maxUnavailable: 2 });
  expect((await decide(open, 'web-0', 'roll-back-revision')).reason).toContain('2 pods be unavailable at once');
});

describe('the proof that a cause is gone', () => {
  async function verify(cause: string, target: string, ...fault: Parameters<typeof breakShop>) {
    const { open, state } = await breakShop(...fault);
    return open.subject.modes.find(({ id }) => id === cause)?.isGone(state, target).verdict;
  }

  it.each(['cluster', 'web', 'deployment/web', 'service/web', 'svc/web', 'configmap/conf', 'web-0', 'pod/web-gone'])(
    'measures the Service and the pods for the target %s',
    async (target) => {
      const unmatched = { specs: { web: { ...WEB, selector: { app: 'wbe' } } }, withEndpoints: [] };
      expect(await verify('no-endpoints', target, unmatched)).toBe('no');
      expect(await verify('no-endpoints', target, {})).toBe('yes');
      expect(await verify('failing-probe', target, {}, { 'web-0': UNREADY })).toBe('no');
      expect(await verify('failing-probe', target, {})).toBe('yes');
    },
  );

  it('fails for a service that is scaled to 0, and is unknown for a Service that was not observed', async () => {
    expect(await verify('no-endpoints', 'cluster', { spec: { replicas: 0 }, pods: new Map() })).toBe('no');
    expect(await verify('no-endpoints', 'service/web-admin', {})).toBe('unknown');
  });
});

it.each([
  ['server pg:5433', 'server pg:5432', 'ready', 'bad-configmap'],
  ['server orders:5432', 'server pg.db.svc:5432', 'empty', 'bad-configmap'],
  ['server pg:5432 weight=1', 'server pg:5432 weight=2', 'empty', 'upstream-unreachable'],
  ['# orders', '# pg', 'empty', 'upstream-unreachable'],
  ['tls off', 'tls on', 'ready', undefined],
])('after an edit from "%s" to "%s", with an upstream that is %s, blames %s', async (from, to, status, expected) => {
  const fault = {
    config: { 'app.conf': to },
    log: `cannot connect to server 10.96.0.7:5432${'\nGET /ready 502'.repeat(6)}`,
    withEndpoints: status === 'ready' ? ['web', 'pg'] : ['web'],
  };
  const { open, shop, violations } = await breakShop(fault, { 'web-1': UNREADY }, { config: { 'app.conf': from } });
  const causes = await diagnose(open, shop);
  expect(causes.find((one) => one.status === 'supported')?.name).toBe(expected);
  expect(JSON.stringify(causes[0])).toContain('configmap/conf changed');

  // A pack sees the same log line, and would otherwise outrank every cause above.
  const failing = [{ target: 'web-1', message: '' }];
  const mode = { id: 'upstream-down', severity: 'high', symptom: ['pod-ready'], failing } as const;
  const [state, id] = [{ checks: { nodes: {}, results: [], modes: [mode] } }, evidenceId(1)];
  const rivals = causes.map((one) => ({ ...one, assess: () => one }));
  const inquiry = { service: open.subject, symptom: 'pod-not-ready', target: 'web-1', state, violations, rivals };
  const [ofPack] = [buildCheckMode(mode, 0).diagnose?.(inquiry)].flat();
  const body = JSON.stringify({ results: [{ target: 'web-1', verdict: 'failing', details: '' }] });
  const getResponse = () => ({ evidence: { id, exit: 200 } as Evidence, body });
  expect(ofPack?.assess({ state, stateId: id, getResponse })).toMatchObject({
    status: expected === 'upstream-unreachable' ? 'supported' : 'open',
    for: [id],
  });
});
