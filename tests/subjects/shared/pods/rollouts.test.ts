import { describe, expect, it } from '@jest/globals';
import { instant } from '../../../../src/domain/ids.js';
import type { Violation } from '../../../../src/domain/monitor/violation.js';
import type { SeenChange } from '../../../../src/evidence/seen-changes.js';
import { readAlertChanges } from '../../../../subjects/shared/pods/observe/alert-changes.js';
import { createRolloutLogger } from '../../../../subjects/shared/pods/observe/log-rollouts.js';
import { openPodMemory } from '../../../../subjects/shared/pods/observe/memory.js';
import { listRollouts, listSyncs, type WorkloadHistory } from '../../../../subjects/shared/pods/observe/rollouts.js';
import { ago, buildTemplate, MockCluster, NOW_MS } from './mock-cluster.js';

const revision = (number: number, image: string, ageSeconds: number, wasRenumbered = false) => ({
  name: image,
  number,
  createdAtMs: Date.parse(ago(ageSeconds)),
  wasRenumbered,
  template: buildTemplate({ image, env: [{ name: 'KEY', value: `secret-of-${image}` }] }),
});
const buildHistory = (all: ReturnType<typeof revision>[], metadata: object = {}): WorkloadHistory => ({
  kind: 'deployment',
  name: 'web',
  object: { metadata, spec: { template: all[0]?.template } },
  revisions: { all, current: all[0]?.name },
});
const app = (fields: object) => ({ 'f:containers': { 'k:{"name":"app"}': fields } });
const owning = (manager: string, ageSeconds: number, spec: object) => ({
  manager,
  time: ago(ageSeconds),
  fieldsV1: { 'f:spec': { 'f:template': { 'f:spec': spec } } },
});

it('lists a rollout with what it changed, but neither the first revision nor an old one', () => {
  const all = [revision(3, 'app:3', 60), revision(2, 'app:2', 90_000), revision(1, 'app:1', 100_000)];
  expect(listRollouts(buildHistory(all), NOW_MS)).toMatchObject([
    {
      at: ago(60),
      revision: '3',
      summary:
        'deployment/web rolled out revision 3: containers[app].image app:2 -> app:3; containers[app].env[KEY] changed',
    },
  ]);
  expect(listRollouts(buildHistory([revision(1, 'app:1', 5)]), NOW_MS)).toEqual([]);
});

it('dates a rollback by the write to the workload, not by its old revision', () => {
  const managedFields = [
    owning('medic', 3, app({ 'f:image': {}, 'f:env': { 'k:{"name":"KEY"}': { 'f:value': {} } } })),
  ];
  const history = buildHistory([revision(3, 'app:1', 900, true), revision(2, 'app:2', 60)], { managedFields });
  expect(listRollouts(history, NOW_MS, NOW_MS - 5_000)).toMatchObject([
    { revision: '3', at: ago(3), changedBy: 'medic' },
    { revision: '2', at: ago(60), changedBy: undefined },
  ]);
});

describe('the author of a rollout', () => {
  const [http, admin] = [{ containerPort: 80 }, { containerPort: 81 }];
  const applied = owning('kubectl', 900, app({ 'f:name': {}, 'f:ports': { 'k:{"containerPort":80}': {} } }));
  const setImage = (manager: string) => owning(manager, 3, app({ 'f:image': {} }));

  function readRollout(before: object, after: object, managedFields: readonly object[], hasReturned = false) {
    const [previous, template] = [buildTemplate(before), buildTemplate(after)];
    const all = [
      { ...revision(3, 'new', hasReturned ? 900 : 3, hasReturned), template },
      { ...revision(2, 'old', 60), template: previous },
    ];
    return listRollouts(buildHistory(all, { managedFields }), NOW_MS, NOW_MS - 5_000)[0];
  }

  it.each([
    ['a field', { workingDir: '/srv' }, {}],
    ['a variable', { env: [{ name: 'A' }, { name: 'B' }] }, { env: [{ name: 'A' }] }],
    ['an item without a name', { ports: [http, admin] }, { ports: [http] }],
  ])('is unknown if it only removed %s', (_, before, after) => {
    expect(readRollout(before, after, [applied])).toMatchObject({ at: ago(3), changedBy: undefined });
  });

  it('is whoever set what changed, although another program wrote to the template later', () => {
    const managedFields = [{ ...applied, time: ago(1) }, setImage('ci')];
    expect(readRollout({ workingDir: '/srv' }, { image: 'app:2' }, managedFields)?.changedBy).toBe('ci');
  });

  it('is unknown if two programs have set the same value', () => {
    expect(readRollout({}, { image: 'app:2' }, [setImage('ci'), setImage('helm')])?.changedBy).toBeUndefined();
  });

  it("does not date a rollback that only removed a field by another program's write", () => {
    expect(readRollout({ workingDir: '/srv' }, {}, [applied], true)).toMatchObject({
      at: ago(0),
      notBefore: ago(5),
      changedBy: undefined,
    });
  });
});

it('gives no time to a rollback that has no author, and that Medic did not watch', () => {
  const history = buildHistory([revision(3, 'app:1', 900, true), revision(2, 'app:2', 60)]);
  expect(listRollouts(history, NOW_MS)).toMatchObject([{ revision: '2' }]);
});

it('lists the syncs that changed the revision', () => {
  const syncs = ['a', 'a', 'b'].map((digit, at) => ({ revision: digit.repeat(40), at: ago(100 - at) }));
  expect(listSyncs({ tool: 'Argo CD', kind: 'Application', name: 'shop', syncs }, NOW_MS)).toMatchObject([
    { source: 'Argo CD', summary: 'Application shop synced aaaaaaaaaaaa -> bbbbbbbbbbbb', revision: 'b'.repeat(40) },
  ]);
});

it("logs a Kustomization's next revision once, across restarts", async () => {
  const seen: SeenChange[] = [];
  const logSeen = async (changes: readonly SeenChange[]) => seen.push(...changes) >= 0;
  const memory = openPodMemory(undefined);
  for (const [hour, digit] of [...'aabb'].entries()) {
    const nowMs = NOW_MS + hour * 3_600_000;
    const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: instant(nowMs) }];
    const status = { lastAppliedRevision: `main@sha1:${digit.repeat(40)}`, conditions };
    const body = JSON.stringify({ spec: { sourceRef: { kind: 'Bucket', name: 'all' } }, status });
    const client = { location: 'mock', request: async () => ({ status: 200, body, node: null }) };
    const log = createRolloutLogger(logSeen, { client, namespace: 'db', memory, now: () => nowMs });
    await log(buildHistory([], { labels: { 'kustomize.toolkit.fluxcd.io/name': 'apps' } }));
  }
  expect(seen).toMatchObject([{ source: 'Flux', previousRevision: 'a'.repeat(40), notBefore: instant(NOW_MS) }]);
});

it("reads the rollout of an alert's pod, unless its service is hidden", async () => {
  const cluster = new MockCluster({ 'web-0': {} });
  cluster.rollout = buildTemplate({ image: 'app:2' });
  const labels = { alertname: 'KubePodCrashLooping', namespace: 'db', pod: 'web-0' };
  const read = (isHidden: boolean) =>
    readAlertChanges([{ severity: 'high', alert: { labels } } as Violation], {
      client: cluster,
      scope: { workloads: [{ namespace: 'db', name: 'web', isHidden }] },
      environment: 'production',
      secrets: [],
      now: () => NOW_MS,
    });
  expect(await read(false)).toMatchObject([
    { service: 'db/web', at: ago(120), summary: expect.stringMatching(/^statefulset\/web .*app:1 -> app:2$/) },
  ]);
  expect(await read(true)).toEqual([]);
});
