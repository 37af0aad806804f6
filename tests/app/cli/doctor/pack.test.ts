import { expect, it } from '@jest/globals';
import { explainWhyOff } from '../../../../app/cli/doctor/free-sql.js';
import { packFindings, packSetupFindings } from '../../../../app/cli/doctor/pack.js';
import { parseMedicConfig } from '../../../../app/config/medic.js';

const text = `version: 1
subjects:
  - { name: db, use: postgresql, environment: production, hosts: [{ name: a, address: 192.0.2.1, transport: ssh }] }
`;
const subject = parseMedicConfig({ path: 'medic.yaml', text }).subjects[0]!;

it("points to a pack's set-up only until its checks work", () => {
  expect(packFindings(subject, false)[0].seen).toContain('medic access');
  expect(packFindings(subject, true)[0].seen).not.toContain('medic access');
});

it.each([
  ['unknown', false, 'absent', undefined],
  ['unknown', true, 'absent', 'SETUP'],
  ['can-write', false, 'fix', 'SETUP'],
] as const)(
  'shows the setup of free SQL only where it is needed (role: %s, Claude: %s)',
  (kind, claude, state, script) => {
    const found = explainWhyOff({ kind, reason: 'why', node: 'a' }, 'SETUP', claude);
    expect([found.state, found.script]).toEqual([state, script]);
  },
);

const FAILURES = [{ target: 'a', message: 'it fails' }];

it.each([
  ['postgresql', 'log-unreadable', {}, []],
  ['postgresql', 'log-unreadable', { failing: FAILURES }, ['fix']],
  ['postgresql', 'log-unreadable', { uncovered: {} }, ['absent']],
  [undefined, 'log-unreadable', { failing: FAILURES }, ['absent']],
  ['postgresql', 'lock-queue', { failing: FAILURES }, []],
  ['patroni', 'log-unreadable', { failing: FAILURES }, ['fix']],
  ['patroni', 'scope-differs', { failing: FAILURES }, ['fix']],
  ['patroni', 'wrong-config-file', { failing: FAILURES }, ['fix']],
  ['etcd', 'alarms-unreadable', { pending: FAILURES }, ['fix']],
])("reports a pack's setup from its checks (use: %s, %s: %j)", (use, id, result, states) => {
  const checks = { nodes: { a: 'node' }, results: [{ id, severity: 'info', ...result }] };
  expect(packSetupFindings({ ...subject, use }, { checks }).map(({ state }) => state)).toEqual(states);
});
