import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { createCommandRunner } from './command-runner.js';

const medic = createCommandRunner(['knowledge', 'knowledge-publish']);

let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'medic-knowledge-'));
  await mkdir(join(dir, 'notes'));
  await writeFile(join(dir, 'medic.yaml'), 'version: 1\nknowledge: {folder: notes}\n');
  await writeFile(join(dir, 'notes', 'disk.md'), '---\nCause: disk-full\nDate: 2020-05-03\n---\n# Disk of kv-1\n');
  await writeFile(
    join(dir, 'notes', 'drafted.md'),
    '---\nticket: tikv/1\ndrafted: process-dead/tikv-2 0123456789ab\n---\n# Gone\n\nIt died because of me.\n',
  );
});
afterEach(() => rm(dir, { recursive: true, force: true }));

const knowledge = (...argv: string[]) =>
  medic('knowledge', ...argv, '--config', join(dir, 'medic.yaml'), '--home', join(dir, 'home'));

describe('medic knowledge', () => {
  it('searches the directory named in medic.yaml, relative to that file', async () => {
    const { code, out } = await knowledge('search', 'disk', 'kv-1', '--json');
    expect(code).toBe(0);
    const at = '2020-05-03T00:00:00.000Z';
    expect(JSON.parse(out.join('\n'))).toMatchObject({
      kind: 'knowledge',
      value: [{ name: 'disk', title: 'Disk of kv-1', at, cause: 'disk-full', outcome: '' }],
    });
    expect((await knowledge('search', 'nothingofthekind')).err).toEqual([
      `no documents in ${dir}/notes match these words`,
    ]);
  });

  it('adds a file and shows how it was parsed, and never overwrites one', async () => {
    const file = join(dir, 'own.md');
    await writeFile(file, '# Own\r\n\r\nHost: kv-2\r\n');
    expect(await knowledge('add', file)).toEqual({
      code: 0,
      out: [`${dir}/notes/own.md: the document is now searchable`],
      err: ['parsed as: no date; node kv-2; "Own"'],
    });
    expect(await knowledge('add', file)).toMatchObject({
      code: 1,
      err: [expect.stringMatching(/^MEDIC_KNOWLEDGE_EXISTS /)],
    });
    expect(await knowledge('add', 'tikv/9')).toMatchObject({
      code: 1,
      err: [expect.stringMatching(/^MEDIC_TICKET_UNKNOWN /)],
    });
  });

  it('flags causal claims without evidence, and refuses to publish them', async () => {
    const expectedText = '"It died because of me.": the sentence states a cause without citing evidence';
    expect(await knowledge('check', 'drafted')).toEqual({ code: 3, out: [`drafted\tfix\t${expectedText}`], err: [] });
    const file = join(dir, 'out.md');
    expect(await knowledge('publish', 'drafted', '--to', 'markdown', '--file', file)).toMatchObject({
      code: 1,
      err: [expect.stringMatching(/^MEDIC_KNOWLEDGE_UNFOUNDED {2}drafted: "It died because of me."/)],
    });
    await expect(readFile(file)).rejects.toThrow('ENOENT');
    expect(await knowledge('publish', 'disk', '--to', 'markdown', '--file', file)).toMatchObject({ code: 0 });
    expect(await readFile(file, 'utf8')).toBe('# Disk of kv-1\n');
  });

  it('forgets an entry by name with a reason, and keeps the file', async () => {
    expect(await knowledge('forget', 'dsik', '--reason', 'old')).toMatchObject({
      code: 1,
      err: [expect.stringContaining('there is no document named dsik. Did you mean disk?')],
    });
    expect(await knowledge('forget', 'disk', '--reason', 'the disk is new', '--by', 'ana')).toMatchObject({ code: 0 });
    expect((await knowledge('search', 'disk')).out).toEqual([]);
    expect(await readFile(join(dir, 'notes', 'disk.md'), 'utf8')).toContain('Disk of kv-1');
    expect(await readFile(join(dir, 'notes', 'forgotten.yaml'), 'utf8')).toMatch(/name: disk\n {2}by: ana\n/);
  });
});
