import { describe, expect, it } from '@jest/globals';
import { openService } from '../../../../subjects/service/open.js';
import { protectBarePods } from '../../../../subjects/shared/pods/bare-pods.js';
import { POD_ACTIONS } from '../../../../subjects/shared/pods/names.js';
import { openInPods } from '../../../../subjects/shared/pods/open.js';
import { crashing, MockCluster, NOW_MS, OUT_OF_MEMORY, type PodOptions } from './mock-cluster.js';
import { createDeps, decide, diagnose, listViolations } from './pod-subject.js';

async function openClock(options: PodOptions, now = () => NOW_MS) {
  const cluster = new MockCluster({ clock: { ...options, metadata: { ownerReferences: [] } } });
  const kubernetes = { namespace: 'db', workloads: ['pod/clock'] };
  const [settings, deps] = [{ name: 'clock', type: 'service', hosts: [], kubernetes, minUp: 0 }, createDeps(now)];
  const open = await openInPods(kubernetes, deps, (pods) => openService(settings, deps, pods), cluster);
  return { open, cluster };
}

describe('a pod without a controller', () => {
  it.each<[string, PodOptions]>([
    ['crash-loop-backoff', crashing()],
    ['oom-killed', OUT_OF_MEMORY],
    ['failing-probe', { unreadySeconds: 400 }],
  ])('is diagnosed with %s, and left to a person', async (name, options) => {
    const { open, cluster } = await openClock(options);
    const causes = await diagnose(open, cluster);
    expect(causes[0]).toMatchObject({ name, status: 'supported', advice: expect.stringContaining('replace --force') });
    expect(causes.filter(({ repair, status }) => repair && status === 'supported')).toEqual([]);
  });

  it.each(POD_ACTIONS)('refuses %s for good', async (name) => {
    const { open } = await openClock({ unreadySeconds: 400 });
    const state = await open.observer.observe('placement');
    const verdict = open.subject.actions.find((one) => one.name === name)?.precondition(state, 'clock');
    expect(JSON.stringify(verdict)).toMatch(/"no".*never removes pod clock.*not temporary/);
  });

  it('can have its ConfigMap changed, and is not said to be replaced', async () => {
    const { open, cluster } = await openClock(crashing());
    const edits = [{ field: 'data[app.conf]', old: 'workers 4', value: 'workers 2' }];
    const { kind, step, call } = await decide(open, 'clock', { kind: 'patch-object', object: 'configmap/conf', edits });
    expect([kind, step.change.diff.filter((line) => line.includes('replaced'))]).toEqual([
      'needs-approval',
      ['pod clock has no controller, so it is not replaced'],
    ]);
    expect((await open.observer.http(call)).status).toBe(200);
    expect(cluster.writes.map(({ path }) => path)).toEqual([expect.stringContaining('/configmaps/conf')]);
  });

  it('is never sent an eviction, although other pods are', async () => {
    const cluster = new MockCluster({});
    const client = protectBarePods(cluster, 'db', ['pod/clock', 'deployment/web']);
    const evict = (pod: string) =>
      client.request({ method: 'POST', path: `/api/v1/namespaces/db/pods/${pod}/eviction` });
    expect([(await evict('clock')).status, cluster.writes.length]).toEqual([403, 0]);
    expect((await evict('clock-2')).status).toBe(200);
  });

  it('has ended at once if it fails and is not restarted', async () => {
    const { open, cluster } = await openClock({
      unreadySeconds: 5,
      status: { state: { terminated: { exitCode: 3 } } },
    });
    Object.assign(cluster.pods.get('clock')?.status ?? {}, { phase: 'Failed' });
    cluster.log = 'fatal: no time zone';
    const [cause] = await diagnose(open, cluster);
    expect(cause).toMatchObject({ name: 'pod-ended', because: expect.stringMatching(/code 3.*no time zone/) });
  });

  it('is an outage once it is deleted, whose diagnosis waits a minute for it to be created again', async () => {
    let nowMs = NOW_MS;
    const { open, cluster } = await openClock({}, () => nowMs);
    const listProblems = async () => listViolations(open, await open.observer.observe('placement'));
    expect(await listProblems()).toEqual([]);
    cluster.pods.clear();
    expect(await listProblems()).toMatchObject([{ invariant: 'process-running', severity: 'critical' }]);
    expect((await diagnose(open, cluster))[0]).toMatchObject({ name: 'pod-starting', tooEarly: true });
    nowMs += 61_000;
    expect(await listProblems()).toContainEqual(
      expect.objectContaining({ target: 'clock', message: 'pod clock does not exist' }),
    );
    expect((await diagnose(open, cluster))[0]?.name).toBe('pod-ended');
  });
});
