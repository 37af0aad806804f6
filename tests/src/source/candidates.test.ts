import { expect, it } from '@jest/globals';
import { contributeSource } from '../../../src/source/contribution.js';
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
