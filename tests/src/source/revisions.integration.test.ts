import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createLocalHost } from '../../../src/host/local.js';
import { createGitHost } from '../../../src/source/git-host.js';
import { fetchChangedFiles, fetchRunningRevisions } from '../../../src/source/revisions.js';
import { createTestRepository, type Repository } from './repository.js';

let repository: Repository;
let old: string;
let now: string;
const PATH = process.env.PATH ?? '';

beforeAll(() => {
  repository = createTestRepository();
  old = repository.commit('first', {
    'limiter/limits.json': '{}',
    'limiter/schema/1.sql': 'a',
    'other/limits.json': '1',
  });
  repository.git('tag', '--annotate', 'v1.4.2', '--message', 'x');
  now = repository.commit('second', {
    'limiter/limits.json': '{"a":1}',
    'other/limits.json': '2',
    'limiter/neu ß.txt': '',
  });
});
afterAll(() => repository.close());

const places = () => ({
  host: createLocalHost({ name: 'app-1', path: PATH }),
  git: createGitHost({ repository: repository.path, dir: join(repository.beside, 'view'), path: PATH }),
});
const running = (words: string) =>
  fetchRunningRevisions({ repository: '', running: `echo '${words}'`, configuration: [], schema: [] }, places());

describe('the running revision', () => {
  it.each([
    ['a hash', () => now, () => [now]],
    ['a short hash', () => `limiter-1 ${now.slice(0, 8)}`, () => [now]],
    ['a tag', () => '{"version":"v1.4.2","port":8080}', () => [old]],
    ['a branch', () => 'main', () => [now]],
    ['a line for each node', () => `main 20261224 a ${old}\nb ${now}\nc ${now}`, () => [old, now]],
  ])('is identified by %s', async (_, words, revisions) => expect(await running(words())).toEqual(revisions()));

  it('is the latest commit to this service when the repository is deployed automatically', async () => {
    const ofLimiter = repository.commit('third', { 'limiter/limits.json': '{"a":2}' });
    repository.commit('somebody else', { 'other/limits.json': '3' });
    const source = { repository: repository.path, configuration: [], schema: [] };
    expect(await fetchRunningRevisions({ ...source, within: 'limiter' }, places())).toEqual([ofLimiter]);
    await expect(fetchRunningRevisions({ ...source, within: 'nobody' }, places())).rejects.toThrow('touches nobody');
    repository.git('reset', '--quiet', '--hard', now);
  });

  it('is unknown when the output names no revision in the repository', async () => {
    await expect(running('ok')).rejects.toThrow("`echo 'ok'` did not print a revision: ok");
    await expect(running('0123456789abcdef')).rejects.toThrow(
      'the running revision 0123456789abcdef is not in the repository: run git fetch in the repository',
    );
    const failing = { repository: '', running: 'echo no such file; exit 3', configuration: [], schema: [] };
    await expect(fetchRunningRevisions(failing, places())).rejects.toThrow(
      '`echo no such file; exit 3` failed on app-1: exit 3, no such file',
    );
  });
});

it('lists configuration and schema changes for this service only', async () => {
  const source = { within: 'limiter', configuration: ['limits.json', 'neu ß.txt'], schema: ['schema'] };
  expect(await fetchChangedFiles(source, [old, now], places().git)).toEqual({
    configuration: ['limiter/limits.json', 'limiter/neu ß.txt'],
    schema: [],
  });
});
