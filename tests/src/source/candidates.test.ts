import { expect, it } from '@jest/globals';
import { badDeploy } from '../../../src/source/candidates.js';
import { contributeSource } from '../../../src/source/contribution.js';
import { isSubjectHealthy } from '../../../src/source/open.js';
import { extendService } from '../../../src/subject/definition.js';
import { listCandidates } from '../../../src/subject/diagnosis.js';
import { definePlugin } from '../../support/diagnosis.js';

const AT = '2026-12-01T00:00:00.000Z';
const deploy = (revision: string, more: object) => ({
  revision,
  from: AT,
  until: AT,
  wellAt: AT,
  wellMs: 60_000,
  ...more,
});

const deployed = {
  running: { known: true, value: ['b'.repeat(40)], observedAt: AT, source: 'test' },
  deploys: [deploy('a'.repeat(40), { until: '2026-11-30T23:59:55.000Z' }), deploy('b'.repeat(40), { wellMs: 0 })],
  changed: null,
  provenMs: 10_000,
  source: { repository: '/srv/shop', configuration: [], schema: [] },
};

it("adds a recent deploy to the candidate causes of the service's own rules", () => {
  const own = {
    cause: { class: 'process-dead', target: 'web-1' },
    claim: 'web-1 is dead',
    queries: [],
    assess: () => ({}),
  };
  const plugin = definePlugin({ rules: [{ name: 'down', matches: () => 'web-1', candidates: () => [own] }] });
  const service = extendService(plugin, contributeSource(undefined));
  const listCauses = (state) => listCandidates({ service, state, violations: [] }).map(({ cause }) => cause.class);
  expect(listCauses({ deployed })).toEqual(['process-dead', 'bad-deploy', 'other']);
  expect(listCauses({})).toEqual(['process-dead']);
});

it.each([
  ['blames a deploy with which the problem began', 20_000, 'supported'],
  ['does not blame a deploy for being recent, if the service stayed healthy on it', 10 * 60_000, 'open'],
])('%s', (_, wellMs, status) => {
  const state = { deployed: { ...deployed, deploys: [deployed.deploys[0], deploy('b'.repeat(40), { wellMs })] } };
  const [candidate] = badDeploy.diagnose({ state, rivals: [] } as never);
  const getResponse = () => ({ evidence: { id: 'e2', exit: 0 }, body: 'bbbbbbb Ana: Fix a typo\n' });
  expect(candidate?.assess({ getResponse, stateId: 'e1' } as never).status).toBe(status);
});

it('does not count the time in which a check waits out its `for` as healthy time of a revision', () => {
  const judge = (pending) =>
    isSubjectHealthy({ checks: [{ use: 'files', check: () => ({ known: true, broken: [], pending }) }] } as never, {});
  expect([judge([]), judge(['app-1'])]).toEqual([true, null]);
});
