import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createLocalHost } from '../../../src/host/local.js';
import { createGitHost } from '../../../src/source/git-host.js';
import { fetchChangedFiles, fetchRunningRevisions } from '../../../src/source/revisions.js';
import { createTestRepository, type Repository } from './repository.js';

let repository: Repository;
let oldRevision: string;
let newRevision: string;
const PATH = process.env.PATH ?? '';

beforeAll(() => {
  repository = createTestRepository();
  oldRevision = repository.commit('first', {
    'limiter/limits.json': '{}',
    'limiter/schema/1.sql': 'a',
    'other/limits.json': '1',
  });
  repository.git('tag', '--annotate', 'v1.4.2', '--message', 'x');
  newRevision = repository.commit('second', {
    'limiter/limits.json': '{"a":1}',
    'other/limits.json': '2',
    'limiter/neu ß.txt': '',
  });
});
afterAll(() => repository.close());

const createHosts = () => ({
  host: createLocalHost({ name: 'app-1', path: PATH }),
  git: createGitHost({ repository: repository.path, dir: join(repository.beside, 'view'), path: PATH }),
});
const fetchRevisionsFor = (outputText: string) =>
  fetchRunningRevisions(
    { repository: '', running: `echo '${outputText}'`, configuration: [], schema: [] },
    createHosts(),
  );

describe('the running revision', () => {
  it.each([
    ['a hash', () => newRevision, () => [newRevision]],
    ['a short hash', () => `limiter-1 ${newRevision.slice(0, 8)}`, () => [newRevision]],
    ['a tag', () => '{"version":"v1.4.2","port":8080}', () => [oldRevision]],
    ['a branch', () => 'main', () => [newRevision]],
    [
      'a line for each node',
      () => `main 20261224 a ${oldRevision}\nb ${newRevision}\nc ${newRevision}`,
      () => [oldRevision, newRevision],
    ],
  ])('is identified by %s', async (_, getOutput, revisions) =>
    expect(await fetchRevisionsFor(getOutput())).toEqual(revisions()),
  );

  it('is the latest commit to this service when the repository is deployed automatically', async () => {
    const ofLimiter = repository.commit('third', { 'limiter/limits.json': '{"a":2}' });
    repository.commit('somebody else', { 'other/limits.json': '3' });
    const source = { repository: repository.path, configuration: [], schema: [] };
    expect(await fetchRunningRevisions({ ...source, within: 'limiter' }, createHosts())).toEqual([ofLimiter]);
    await expect(fetchRunningRevisions({ ...source, within: 'nobody' }, createHosts())).rejects.toThrow(
      'touches nobody',
    );
    repository.git('reset', '--quiet', '--hard', newRevision);
  });

  it('is unknown when the output names no revision in the repository', async () => {
    await expect(fetchRevisionsFor('ok')).rejects.toThrow("`echo 'ok'` did not print a revision: ok");
    await expect(fetchRevisionsFor('0123456789abcdef')).rejects.toThrow(
      'the running revision 0123456789abcdef is not in the repository: run `git fetch` there, or set `fetch: true`',
    );
    const failing = { repository: '', running: 'echo no such file; exit 3', configuration: [], schema: [] };
    await expect(fetchRunningRevisions(failing, createHosts())).rejects.toThrow(
      '`echo no such file; exit 3` failed on app-1: exit 3, no such file',
    );
  });
});

it('lists configuration and schema changes for this service only', async () => {
  const source = { within: 'limiter', configuration: ['limits.json', 'neu ß.txt'], schema: ['schema'] };
  expect(await fetchChangedFiles(source, [oldRevision, newRevision], createHosts().git)).toEqual({
    configuration: ['limiter/limits.json', 'limiter/neu ß.txt'],
    schema: [],
  });
});
