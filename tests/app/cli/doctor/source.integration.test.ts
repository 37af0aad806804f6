import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { sourceFindings } from '../../../../app/cli/doctor/source.js';
import type { FleetSubject } from '../../../../app/config/subject.js';
import type { SourceSettings } from '../../../../src/subject/settings.js';
import { createTestRepository, type Repository } from '../../../src/source/repository.js';

let repository: Repository;
let revision: string;
beforeAll(() => {
  repository = createTestRepository();
  revision = repository.commit('first', { 'limits.yaml': '' });
});
afterAll(() => repository.close());

async function getSourceFindings(part: Partial<SourceSettings>, reach: 'files' | 'everything' = 'everything') {
  const source = { repository: repository.path, running: `echo ${revision}`, configuration: [], schema: [], ...part };
  const subject = { name: 'east', hosts: [], source } as unknown as FleetSubject;
  return (await sourceFindings(subject, reach)).map(({ state, seen }) => `${state}: ${seen}`);
}

it("reports whether a service's source repository is accessible, and which revision is running", async () => {
  const short = revision.slice(0, 12);
  expect(await getSourceFindings({ deploy: 'x {{revision}}', configuration: ['limits.yaml'] })).toEqual([
    `ok: running ${short}`,
  ]);
  expect(await getSourceFindings({})).toEqual([
    `ok: running ${short}; Medic cannot roll back unless \`deploy\` is set`,
  ]);
  expect(await getSourceFindings({ schema: ['migrations'] })).toEqual([
    `fix: running ${short}, which does not contain migrations`,
  ]);
  expect(await getSourceFindings({ running: 'false' })).toEqual(['fix: `false` failed on medic: exit 1, no output']);
  expect(await getSourceFindings({ repository: repository.beside })).toEqual([
    `fix: source: ${repository.beside} is not a git repository`,
  ]);
  expect(await getSourceFindings({ running: 'false' }, 'files')).toEqual([`ok: ${repository.path} at ${short}`]);
  expect(await getSourceFindings({ repository: '/nowhere' }, 'files')).toEqual([
    'absent: /nowhere is missing on this machine, and must be present on the machine that runs Medic',
  ]);
});
