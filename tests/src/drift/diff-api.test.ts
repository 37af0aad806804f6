import { expect, it } from '@jest/globals';
import { buildDiffCall, buildFactCall, DIFF_API } from '../../../src/domain/drift/comparison.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import { contributeDiff, parseDiffPath } from '../../../src/drift/diff-api.js';
import { openFolder } from '../../../src/evidence/folder.js';
import { openDrift } from '../../../src/lasting/open-drift.js';
import { evaluateQueryPolicy } from '../../../src/policy/evaluate.js';
import { extendService } from '../../../src/subject/definition.js';
import { definePlugin } from '../../support/diagnosis.js';
import { comparisonWith } from './comparisons.js';

const NODE = { role: 'store', host: 'a', sudo: false, runner: { kind: 'unknown' }, isUp: true, addresses: [] } as const;
const plain = definePlugin({ describeNodes: () => ['kv-1', 'kv-2'].map((name) => ({ ...NODE, name })) });
const subject = extendService(plain, contributeDiff());

it('allows only reading a node or one of its facts', () => {
  const self = { paths: [], endpoints: [], programs: [], pids: [] };
  const calls = [
    buildDiffCall('kv-1'),
    buildFactCall('kv-1', { kind: 'file', name: '/etc/a b?.conf' }),
    { ...buildDiffCall('kv-1'), method: 'POST' },
    { ...buildDiffCall('kv-1'), path: '/snapshots' },
  ] as const;

  const verdicts = calls.map((call) => evaluateQueryPolicy(call, { ...subject, self, endpoints: {}, hosts: [] }).kind);

  expect(verdicts.map((kind) => kind === 'read')).toEqual([true, true, false, false]);
});

it('parses the node and the fact from the path of a call, and rejects a malformed path', () => {
  const fact = { kind: 'iptables', name: '-t filter -A INPUT -m comment --comment "a&b=%" -j DROP' } as const;

  expect(parseDiffPath(buildFactCall('[::1]:80', fact).path)).toEqual({ node: '[::1]:80', fact });
  expect(parseDiffPath('/nodes/%zz')).toBeNull();
});

it('first compares the node whose failure is not explained by another', () => {
  const build = (target: string, rest: Partial<Violation> = {}) =>
    ({ invariant: 'up', target, severity: 'high', ...rest }) as Violation;
  const violations = [build('cluster'), build('kv-1', { causedBy: 'other', severity: 'critical' }), build('kv-2')];

  expect(subject.initialQueries?.(violations, {})).toEqual([buildDiffCall('kv-2')]);
  expect(subject.initialQueries?.([build('cluster')], {})).toEqual([]);
  expect(subject.initialQueries?.([build('cluster', { invariant: 'alert:Slow' })], {})).toContainEqual(
    buildDiffCall('kv-1'),
  );
});

it('is not offered for a service without host access', () => {
  const observer = {
    observe: async () => ({}),
    http: async () => ({ status: null, body: '', node: null }),
    close: async () => {},
  };
  const open = openDrift(
    { subject: plain, observer, hosts: new Map(), endpoints: () => ({}) },
    {
      objects: openFolder('/unused'),
      secrets: [],
      watch: { sampleMs: 1 },
      limit: (task) => task(),
      now: () => 0,
      warn: () => {},
    },
  );

  expect([subject.tools, open.subject.tools]).toEqual([[DIFF_API], []]);
});

it.each([
  [{ notChecked: [{ what: 'the host host-1', why: 'timed out' }] }, 'the comparison did not finish (timed out)'],
  [{ notChecked: [{ what: 'iptables', why: 'permission denied' }] }, 'partial comparison (not checked: iptables)'],
  [{ snapshotAt: null, peers: [] }, 'nothing to compare with'],
])('leads with what a comparison missed, and not with "0 differences": %j', (rest, gap) => {
  const body = JSON.stringify({ ...comparisonWith(rest), differences: [] });

  expect(subject.describeResponse?.(buildDiffCall('app-1'), body)).toBe(`app-1: ${gap}`);
  expect(subject.condenseResponse?.(buildDiffCall('app-1'), body)?.slice(0, gap.length)).toBe(gap);
});

it('names the directories that are protected as data', () => {
  const comparison = comparisonWith({});
  const body = JSON.stringify({ ...comparison, dependencies: { ...comparison.dependencies, dataDirs: ['/a', '/b'] } });

  expect(subject.condenseResponse?.(buildDiffCall('app-1'), body)).toContain('protected as data: /a, /b');
});
