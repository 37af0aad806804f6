import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { listViolations } from '../../activities/health.js';
import { loadSubjectChecks } from '../../app/config/checks.js';
import { parseMedicConfig } from '../../app/config/medic.js';
import { contributeChecks } from '../../src/checks/contribution.js';
import { recordDefinitions } from '../../src/checks/record.js';
import { CLUSTER, evidenceId } from '../../src/domain/ids.js';
import { known } from '../../src/domain/monitor/reading.js';
import { assessCandidates } from '../../src/reasoner/rules/hypotheses.js';
import type { RecordedCheck } from '../../src/subject/check-outcome.js';
import { extendService, type ServiceDefinition } from '../../src/subject/definition.js';
import { listCandidates } from '../../src/subject/diagnosis.js';
import { packageRoot } from '../../src/util/package-root.js';
import { getSubjectType } from '../../subjects/registry.js';
import type { ServiceNode } from '../../subjects/service/state.js';
import { createServiceSubject } from '../../subjects/service/subject.js';
import { buildConfig, buildState, DEAD, NOW, REFUSED, RUNNING } from '../subjects/service/states.js';
import { crashing, MockCluster, type PodOptions } from '../subjects/shared/pods/mock-cluster.js';
import { openWeb } from '../subjects/shared/pods/pod-subject.js';

const PACKS = readdirSync(join(packageRoot(), 'packs')).filter((name) => !name.endsWith('.md'));
const NODE = 'web-0';

type Fault = (lines: readonly string[]) => Promise<{ own: ServiceDefinition<unknown>; state: object }>;

const onHost =
  (change: Partial<ServiceNode>): Fault =>
  async (lines) => {
    const state = buildState({ [NODE]: change }, lines);
    return { own: createServiceSubject(state), state };
  };

const inPod =
  (pod: PodOptions): Fault =>
  async () => {
    const { subject, observer } = await openWeb(new MockCluster({ [NODE]: pod, 'web-1': {}, 'web-2': {} }));
    return { own: subject, state: (await observer.observe('placement')) as object };
  };

const UNIT = `hosts: [{ name: ${NODE}, address: web, transport: ssh }]`;
const CONTAINER = `hosts: [{ name: ${NODE}, address: web, transport: local, container: web }]`;
const POD = 'kubernetes: { namespace: db, workloads: [statefulset/web] }';
const health = { state: 'unhealthy', output: '', hasPassed: true } as const;
const UNHEALTHY = { process: known({ ...RUNNING, health }, { at: NOW, source: 'test' }) };

async function loadChecks(lines: readonly string[]) {
  const subject = parseMedicConfig({ path: 'medic.yaml', text: buildConfig(...lines) }).subjects[0]!;
  const set = await loadSubjectChecks({ type: getSubjectType('service'), subject }, null);
  expect(set.mistakes).toEqual([]);
  return recordDefinitions(set);
}

/** These properties decide which symptoms a failing check leads to. */
const pickOneOfEachKind = (checks: readonly RecordedCheck[]) => [
  ...new Map(checks.map((one) => [[one.severity === 'critical', one.scope, !one.risk].join(), one])).values(),
];

describe.each(PACKS)('the pack %s', (pack) => {
  const loaded = new Map<string, ReturnType<typeof recordDefinitions>>();

  it.each<[string, string, Fault, string]>([
    ['a dead unit', UNIT, onHost(DEAD), 'process-dead'],
    ['a unit that refuses connections', UNIT, onHost({ connection: REFUSED }), 'process-dead'],
    ['a dead container', CONTAINER, onHost(DEAD), 'process-dead'],
    ['an unhealthy container', CONTAINER, onHost(UNHEALTHY), 'container-unhealthy'],
    ['an unready pod', POD, inPod({ unreadySeconds: 100 }), 'failing-probe'],
    ['a crashing pod', POD, inPod(crashing()), 'crash-loop-backoff'],
  ])('has hypotheses for %s, whichever kind of its checks fails too', async (_, platform, fault, cause) => {
    const lines = [`use: ${pack}`, platform];
    const recorded = loaded.get(platform) ?? (await loadChecks(lines));
    loaded.set(platform, recorded);
    const { own, state: broken } = await fault(lines);
    const service = extendService(own, contributeChecks(recorded, own));

    for (const failing of [
      [...recorded.results, ...recorded.modes],
      ...pickOneOfEachKind(recorded.results).map((one) => [one]),
    ]) {
      const record = (check: RecordedCheck) =>
        failing.includes(check)
          ? { ...check, failing: [{ target: check.scope ? CLUSTER : NODE, message: '' }] }
          : check;
      const checks = {
        nodes: { [NODE]: 'node' },
        results: recorded.results.map(record),
        modes: recorded.modes.map(record),
      };
      const state = { ...broken, checks };
      const all = listViolations(service, state, NOW);
      const ofPack = all.filter(({ invariant }) => failing.some(({ id }) => id === invariant));
      const ofPlatform = all.filter((one) => !ofPack.includes(one));
      // A ticket may have only some of the failures.
      for (const violations of [all, ofPack, ...ofPlatform.map((one) => [one, ...ofPack])]) {
        if (violations.length === 0) continue;
        const facts = { state, stateId: evidenceId(1), getResponse: () => null };
        const hypotheses = assessCandidates(listCandidates({ service, state, violations }), facts);
        const classes = hypotheses.map(({ candidate }) => candidate.cause.class);
        expect(classes).not.toEqual([]);
        if (violations !== all) continue;
        expect(service.initialQueries(violations, state)).not.toEqual([]);
        if (!ofPlatform.some(({ causedBy }) => causedBy)) expect(classes).toContain(cause);
      }
    }
  });
});
