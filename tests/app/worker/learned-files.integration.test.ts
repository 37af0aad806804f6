import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { createLearnedFileExchange } from '../../../app/worker/learned-files.js';
import { openFolder } from '../../../src/evidence/folder.js';

let top: string;
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'medic-learned-'));
});
afterEach(() => rmSync(top, { recursive: true }));

const POST_MORTEM = 'knowledge/post-mortems/one.md';

/** Each call is a new process, so nothing is remembered except on disk. */
async function exchange(...workers: string[]): Promise<void> {
  for (const worker of workers)
    await createLearnedFileExchange({
      objects: openFolder(join(top, 'store')),
      settings: { home: join(top, worker), subjects: [] },
      getKnowledgeFolder: async () => join(top, worker, 'knowledge'),
    })();
}

function write(worker: string, name: string, text: string): void {
  mkdirSync(dirname(join(top, worker, name)), { recursive: true });
  writeFileSync(join(top, worker, name), text);
}

const read = (worker: string, name: string) =>
  existsSync(join(top, worker, name)) ? readFileSync(join(top, worker, name), 'utf8') : null;

it('brings a post-mortem, its edit and an accepted draft to every worker, even one that joins later', async () => {
  write('a', POST_MORTEM, 'draft');
  write('a', 'playbooks/drafts/fix.yaml', 'steps');
  await exchange('a', 'b');
  write('b', POST_MORTEM, 'reviewed');
  renameSync(join(top, 'b/playbooks/drafts/fix.yaml'), join(top, 'b/playbooks/fix.yaml'));
  await exchange('b', 'a', 'c');

  for (const worker of ['a', 'b', 'c'])
    expect([POST_MORTEM, 'playbooks/fix.yaml', 'playbooks/drafts/fix.yaml'].map((one) => read(worker, one))).toEqual([
      'reviewed',
      'steps',
      null,
    ]);
});

it('settles on the later of two edits', async () => {
  write('a', POST_MORTEM, 'from a');
  write('b', POST_MORTEM, 'from b');
  await exchange('a', 'b', 'a', 'b');

  expect([read('a', POST_MORTEM), read('b', POST_MORTEM)]).toEqual(['from b', 'from b']);
});

it("removes nothing elsewhere when a worker's whole folder is missing", async () => {
  write('a', POST_MORTEM, 'kept');
  await exchange('a', 'b');
  rmSync(join(top, 'a/knowledge'), { recursive: true });
  await exchange('a', 'b');

  expect(read('b', POST_MORTEM)).toBe('kept');
});

it('writes only inside the folders that it shares, and names a file that is too large', async () => {
  write('store', 'learned/1.json', JSON.stringify({ 'playbooks/../out.yaml': 'x', 'knowledge/other.yaml': 'x' }));
  write('a', POST_MORTEM, 'x'.repeat(1_000_001));

  await expect(exchange('a')).rejects.toThrow('one.md has more than 1000000 characters');
  expect([read('a', 'out.yaml'), read('a', 'knowledge/other.yaml')]).toEqual([null, null]);
});
