import { expect, it } from '@jest/globals';
import { openService, runStatement } from './query-helpers.js';

it('gives the console its statement as data', () => {
  const statement = `say '$(echo a)' "\`echo b\`" {{node}} $HOME | wc`;
  expect(runStatement({ command: 'cat', error: '^ERR' }, statement)).toEqual({ exit: 0, output: `${statement}\n` });
});

it.each([
  [{ command: 'echo No such server.', success: 'changed' }, 1],
  [{ command: 'echo; echo changed', success: 'changed' }, 0],
  [{ command: 'echo ERR unknown >&2', error: '^ERR' }, 1],
  [{ command: 'exit 3', error: '^ERR' }, 3],
])('judges the reply of %j', (client, exit) => {
  expect(runStatement(client, 'go')).toMatchObject({ exit });
});

it('runs only the listed statements as queries', async () => {
  const console = { language: 'commands', command: 'sed s/^/ran:/', read: { allow: ['show .*'] } };
  const { ask, prompt } = await openService({ console });
  expect(prompt).toContain('/console');
  expect(await ask('queries a GET /console?statement=show stat')).toMatchObject({ exit: 200, body: 'ran:show stat\n' });
  for (const statement of ['disable a', 'show stat; disable a', 'show stat%0Adisable a'])
    expect(await ask(`queries a GET /console?statement=${statement}`)).toMatchObject({ exit: null, body: '' });
});

it('runs free SQL only if it is allowed, and every row of the check is harmless', async () => {
  const free = {
    command: 'echo format: tsv; echo row; echo "$MEDIC_SQL"',
    allow: ['select .*'],
    harmless: ['may read'],
    setup: '-',
  };
  const run = async (check: string, search: string) => {
    const { ask } = await openService({ sql: { command: 'false', free: { ...free, check } } });
    return (await ask(`queries a GET /sql?${search}`)).exit;
  };
  expect(await run('may read', 'statement=select 1')).toBe(200);
  expect(await run('may read, write', 'statement=select 1')).toBeNull();
  expect(await run('may read', 'statement=kill 1')).toBeNull();
  expect(await run('may read', 'database=ignored&statement=select 1')).toBeNull();
});
