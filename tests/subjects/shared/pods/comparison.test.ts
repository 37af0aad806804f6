import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { buildDiffCall, buildFactCall, type Comparison } from '../../../../src/domain/drift/comparison.js';
import { instant } from '../../../../src/domain/ids.js';
import { openHomeStore } from '../../../../src/evidence/home.js';
import type { SeenChange } from '../../../../src/evidence/seen-changes.js';
import type { KubernetesRequest } from '../../../../src/kubernetes/client.js';
import { chooseNodesToCompare } from '../../../../src/reasoner/rules/compared-nodes.js';
import type { OpenDeps } from '../../../../src/subject/type.js';
import { listNamedHosts } from '../../../../subjects/shared/pods/compare/references.js';
import { buildTemplate, crashing, MockCluster, NOW_MS } from './mock-cluster.js';
import { createDeps, listViolations, openWeb } from './pod-subject.js';

const template = (env: object = {}, annotations: object = {}) => ({
  metadata: { labels: { app: 'web' }, annotations },
  ...buildTemplate({
    envFrom: [{ secretRef: { name: 'token' } }],
    env: Object.entries({ DB_HOST: 'pg', STRIPE: 'x7Kq92mZp', ...env }).map(([name, value]) => ({ name, value })),
  }),
});
const service = (app: string, port = 80) => ({ spec: { selector: { app }, ports: [{ port }] } });
const deployment = (app: string, replicas: number) => ({
  spec: { replicas, template: { metadata: { labels: { app } } } },
});
const written = (manager: string, spec: object) => ({ manager, time: instant(NOW_MS), fieldsV1: { 'f:spec': spec } });

/** Adds the other objects of a namespace, by `resource/name`. */
class Namespace extends MockCluster {
  readonly others = new Map<string, { metadata?: object; spec?: object }>([
    ['services/web', service('web')],
    ['services/pg', service('pg')],
    ['services/mail', service('mail')],
    ['deployments/pg', deployment('pg', 1)],
    ['secrets/token', { metadata: { resourceVersion: '1' } }],
  ]);
  readonly secretReads: KubernetesRequest[] = [];
  refused: readonly string[] = [];
  override spec: object = { template: template() };

  override async request(request: KubernetesRequest) {
    const path = /namespaces\/db\/([^?]*)/.exec(request.path)?.[1] ?? '';
    const [resource = '', name] = path.split('/');
    const respond = (status: number, body = {}) => ({ status, body: JSON.stringify(body), node: null });
    if (resource === 'secrets') this.secretReads.push(request);
    if (this.refused.includes(resource)) return respond(403);
    if (/^(pods|events|configmaps|controllerrevisions|statefulsets\/)/.test(path)) return super.request(request);
    if (name) return respond(this.others.has(path) ? 200 : 404, { metadata: { name }, ...this.others.get(path) });
    const slice = {
      metadata: { labels: { 'kubernetes.io/service-name': 'web' } },
      endpoints: [{ conditions: { ready: true } }],
      ports: [{ port: 80 }],
    };
    const items = [...this.others]
      .filter(([key]) => key.startsWith(`${resource}/`))
      .map(([key, one]) => ({ ...one, metadata: { name: key.split('/')[1], ...one.metadata } }));
    return respond(200, { items: resource === 'endpointslices' ? [slice] : items });
  }
}

async function monitor(prepare = (_: Namespace) => {}, more: Partial<OpenDeps> = {}) {
  const cluster = new Namespace({ 'web-0': {}, 'web-1': {} });
  prepare(cluster);
  let nowMs = NOW_MS;
  const deps = { ...createDeps(() => nowMs), ...more };
  const open = await openWeb(cluster, { deps });
  const pass = async (minutes: number, step = 1) => {
    for (let minute = 0; minute < minutes; minute += step) {
      nowMs += step * 60_000;
      open.onSample?.(await open.observer.observe('vitals'), []);
      await setImmediate();
    }
  };
  await pass(1);
  const compare = async (): Promise<Comparison> => JSON.parse((await open.observer.http(buildDiffCall('web-0'))).body);
  const replacePods = () => {
    const ageSeconds = (NOW_MS - nowMs) / 1_000;
    cluster.setPods({ 'web-0': { ageSeconds }, 'web-1': { ageSeconds } });
  };
  const listChanged = async () => (await compare()).differences.map(({ name }) => name);
  const probe = (name: string) => open.observer.http(buildFactCall('statefulset/web', { kind: 'object', name }));
  return { cluster, deps, open, pass, compare, listChanged, probe, replacePods };
}

it('names who changed a Service that no longer selects the pods, and probes it', async () => {
  const { cluster, compare, probe } = await monitor();
  const managedFields = [written('helm', { 'f:ports': {} }), written('kubectl-edit', { 'f:selector': {} })];
  cluster.others.set('services/web', { ...service('wbe'), metadata: { managedFields } });
  const name = 'service/web spec.selector.app';
  expect((await compare()).differences).toMatchObject([
    { name, healthy: 'web', current: 'wbe', changedBy: 'kubectl-edit', changedAt: instant(NOW_MS) },
  ]);
  expect((await probe(name)).body).toBe('differs');
  cluster.others.set('services/web', service('web', 81));
  expect((await probe(name)).body).toBe('same');
  expect((await probe('service/mail')).status).toBeNull();
});

it('compares the workload behind a Service that the environment names, and no other', async () => {
  const { cluster, compare } = await monitor();
  cluster.others.set('deployments/pg', deployment('pg', 0)).delete('services/mail');
  expect((await compare()).differences).toMatchObject([
    { name: 'deployment/pg spec.replicas', healthy: '1', current: '0', upstream: 'service/pg' },
  ]);
});

it.each([
  ['proxy_pass http://pg.db.svc.cluster.local:80;', true],
  ['postgres://app@pg/shop', true],
  ['replicaof pg-0.pg 6379', true],
  ['"host": "pg"', true],
  ['url: http://pg.other:80', false],
  ['driver: pg', false],
])('tells whether `%s` names a Service', (conf, isNamed) => {
  expect(listNamedHosts('db', [{ data: { conf } }]).has('pg')).toBe(isNamed);
});

it.each<[string, (cluster: Namespace) => unknown]>([
  ['configmap/conf data[app.conf]', (cluster) => Object.assign(cluster.config, { 'app.conf': 'wrokers 4\n' })],
  ['secret/token', ({ others }) => others.delete('secrets/token')],
  ['secret/token version', ({ others }) => others.set('secrets/token', { metadata: { resourceVersion: '2' } })],
  ['resourcequota/new', ({ others }) => others.set('resourcequotas/new', { spec: { hard: { pods: '1' } } })],
  ['limitrange/new', ({ others }) => others.set('limitranges/new', { spec: {} })],
  ['networkpolicy/new', ({ others }) => others.set('networkpolicies/new', { spec: { podSelector: {} } })],
  ['deployment/pg spec.replicas', ({ others }) => others.set('deployments/pg', deployment('pg', 0))],
  ['service/pg', ({ others }) => others.delete('services/pg')],
])('shows %s for hours, until pods have started with it', async (name, change) => {
  const { cluster, pass, listChanged, replacePods } = await monitor();
  change(cluster);
  await pass(180, 10);
  expect(await listChanged()).toEqual([name]);
  replacePods();
  await pass(3);
  expect(await listChanged()).toEqual([]);
});

it('accepts a change only after two healthy minutes', async () => {
  const { cluster, pass, listChanged } = await monitor();
  cluster.others.set('deployments/pg', deployment('pg', 2));
  await pass(2);
  cluster.setPods({ 'web-1': crashing() });
  await pass(10);
  cluster.setPods({ 'web-1': {} });
  await pass(2);
  expect(await listChanged()).toHaveLength(1);
  await pass(1);
  expect(await listChanged()).toEqual([]);
});

it("ignores a restart and an autoscaler's scaling, but not a person's", async () => {
  const { cluster, listChanged } = await monitor();
  cluster.spec = { replicas: 5, template: template({}, { 'kubectl.kubernetes.io/restartedAt': 'now' }) };
  cluster.metadata = { generation: 9, managedFields: [written('kube-controller-manager', { 'f:replicas': {} })] };
  expect(await listChanged()).toEqual([]);
  cluster.metadata = { managedFields: [written('kubectl', { 'f:replicas': {} })] };
  expect(await listChanged()).toEqual(['statefulset/web spec.replicas']);
});

it('notices a new secret in the environment without storing or showing it, and asks for no Secret object', async () => {
  const { cluster, compare, deps } = await monitor((one) => {
    one.metadata = { annotations: { 'kapp.k14s.io/original': JSON.stringify(template()) } };
  });
  cluster.spec = { template: template({ STRIPE: 'x7Kq11bYw', DB_HOST: 'gp' }) };
  const comparison = await compare();
  expect(comparison.differences.map(({ current }) => current)).toEqual(['gp', '[redacted]']);
  expect(JSON.stringify([comparison, await deps.podMemory?.read()])).not.toContain('x7Kq');
  expect([
    ...new Set(cluster.secretReads.map(({ path, headers }) => `${path.split('?')[1]} ${headers?.accept}`)),
  ]).toEqual(['includeObject=None application/json;as=Table;v=v1;g=meta.k8s.io']);
});

it('says that what the role may not read was not checked, and does not call it new once it may', async () => {
  const { cluster, compare, probe, pass, listChanged } = await monitor((one) => {
    one.refused = ['secrets', 'services'];
  });
  await pass(5);
  expect(cluster.secretReads).toHaveLength(1);
  expect((await compare()).notChecked.map(({ what }) => what).sort()).toEqual(['secret/token', 'service']);
  expect((await probe('secret/token')).status).toBeNull();
  cluster.refused = [];
  expect(await listChanged()).toEqual([]);
});

it('keeps the healthy copies of objects that it cannot read for a while', async () => {
  const { cluster, pass, listChanged } = await monitor();
  cluster.refused = ['services'];
  await pass(5);
  cluster.refused = [];
  cluster.others.delete('services/web');
  expect(await listChanged()).toEqual(['service/web']);
});

it('says when a kind has more objects than it compares', async () => {
  const { compare } = await monitor(({ others }) => {
    for (let at = 0; at < 200; at++) others.set(`networkpolicies/p${at}`, { spec: {} });
  });
  expect(await compare()).toMatchObject({ differences: [], notChecked: [{ what: 'further networkpolicy objects' }] });
});

it("uses an earlier release's copy of a ConfigMap", async () => {
  const { podMemory } = createDeps();
  const copy = { hash: 'old', data: { 'app.conf': 'workers 2\npassword hunter2hunter2\n' }, binaryData: {} };
  await podMemory?.write({ goodConfigMaps: { 'statefulset/web/conf': copy } });
  const { compare } = await monitor(undefined, { podMemory });
  expect((await compare()).differences).toMatchObject([
    { hunks: [{ healthy: ['workers 2'], current: ['workers 4'] }] },
  ]);
});

it("leads a ticket's queries with one comparison", async () => {
  const { cluster, open } = await monitor();
  cluster.setPods({ 'web-1': crashing() });
  const state = await open.observer.observe('placement');
  const symptoms = listViolations(open, state);
  expect(open.subject.initialQueries(symptoms, state)[0]).toEqual(buildDiffCall('web-1'));
  const choose = (target: string) => chooseNodesToCompare(open.subject, state, { target, symptoms: [] });
  expect(choose('web-1')).toEqual({ affected: 'web-1', others: [] });
  expect(choose('cluster')).toEqual({ affected: 'statefulset/web', others: [] });
});

it('records what a person changed before a recovery', async () => {
  const home = mkdtempSync(join(tmpdir(), 'medic-pods-'));
  try {
    const { cluster, open, deps, pass, replacePods } = await monitor(undefined, { objects: openHomeStore(home) });
    const [node = { name: '', host: '', isUp: true }] = (await open.recoveries?.listNodes?.()) ?? [];
    const fault = { ticket: 'web-1', since: instant(NOW_MS) };
    cluster.others.delete('secrets/token');
    await open.recoveries?.keep(node, fault, true);
    await pass(1);
    cluster.others.set('secrets/token', {});
    replacePods();
    await pass(1);
    const request = { ...fault, until: instant(deps.now()), secrets: [], signal: new AbortController().signal };
    expect((await open.recoveries?.observe(node, request))?.recovery).toMatchObject({
      node: 'statefulset/web',
      members: ['web-0', 'web-1'],
      differences: [{ name: 'secret/token', current: null, healthy: 'present' }],
      restarts: [{ unit: 'pod web-0' }, { unit: 'pod web-1' }],
    });
  } finally {
    rmSync(home, { recursive: true });
  }
});

it("recognises a person's rollback to the good revision", async () => {
  const home = mkdtempSync(join(tmpdir(), 'medic-pods-'));
  try {
    const { cluster, open, deps, pass } = await monitor(undefined, { objects: openHomeStore(home) });
    const node = { name: 'statefulset/web', host: '', isUp: false };
    const fault = { ticket: 'web-1', since: instant(NOW_MS) };
    Object.assign(cluster, { rollout: template({ MODE: 'bad' }), spec: {} });
    cluster.setPods({ 'web-1': crashing() });
    await pass(1);
    await open.recoveries?.keep(node, fault, true);
    Object.assign(cluster, { rollout: null, spec: { template: template() } });
    cluster.setPods({ 'web-1': {} });
    await pass(1);
    const request = { ...fault, until: instant(deps.now()), secrets: [], signal: new AbortController().signal };
    expect((await open.recoveries?.observe(node, request))?.recovery.restores).toEqual({
      'roll-back-revision': 'same',
    });
  } finally {
    rmSync(home, { recursive: true });
  }
});

it('logs each edit once, whether a sample or a ticket sees it, and also its undoing', async () => {
  const seen: SeenChange[] = [];
  const logSeen = async (changes: readonly SeenChange[]) => seen.push(...changes) >= 0;
  const chart = (version: string) => ({
    labels: { 'helm.sh/chart': `shop-${version}` },
    annotations: { 'meta.helm.sh/release-name': 'shop' },
  });
  const { cluster, pass, compare } = await monitor((one) => Object.assign(one, { metadata: chart('1.0') }), {
    logSeen,
  });
  await pass(2);
  expect(seen).toEqual([]);
  const { config } = cluster;
  Object.assign(cluster, { config: { 'app.conf': 'password new-secret-9' }, metadata: chart('1.1') });
  await compare();
  await pass(2);
  cluster.config = config;
  cluster.others.set('services/web', service('web', 81)).set('deployments/pg', deployment('pg', 2));
  await pass(20);
  await compare();
  expect(seen.map(({ summary }) => summary)).toEqual([
    'Helm release shop: chart shop-1.0 -> shop-1.1',
    'configmap/conf was edited: app.conf',
    'configmap/conf was edited: app.conf',
    expect.stringMatching(/^service\/web was edited: spec.ports/),
  ]);
});

it("keeps a change out of the healthy state while an alert's ticket is open", async () => {
  let isOpen = true;
  const { cluster, pass, listChanged } = await monitor(undefined, { isAlertOpen: async () => isOpen });
  cluster.others.set('services/web', service('web', 81));
  await pass(30);
  expect(await listChanged()).not.toEqual([]);
  isOpen = false;
  await pass(20);
  expect(await listChanged()).toEqual([]);
});
