import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from '@jest/globals';
import { listDifferences } from '../../../src/drift/compare/compare.js';
import { parseComposeFiles } from '../../../src/drift/snapshot/compose-files.js';
import { openKeyedHash } from '../../../src/drift/snapshot/keyed-hash.js';
import { listNotices } from '../../../src/drift/snapshot/notices.js';
import { describeLines } from '../../../src/drift/snapshot/path-facts.js';
import { Records } from '../../../src/drift/snapshot/records.js';
import { type KeyedHash, redactLines, withoutDigest } from '../../../src/drift/snapshot/secrets.js';
import type { Snapshot } from '../../../src/drift/snapshot/snapshot.js';
import { openBaselineStore } from '../../../src/drift/snapshot/store.js';
import { alignMasks } from '../../../src/drift/snapshot/stored-masks.js';
import type { ObjectStore } from '../../../src/evidence/object-store.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import { fatal } from './comparisons.js';
import { diagnose } from './diagnose.js';
import { buildBaseline, buildContext, buildSnapshot } from './snapshots.js';

const PATH = '/srv/app/conf/app.conf';
const HEALTHY = '# For Alice\nport 6379\nsigner marmalade\npassword hunter2-x9\nworkers 4\n';
const ownHash = await openKeyedHash();

function withLines(lines: readonly string[]): Snapshot {
  const facts = { [`file ${PATH}`]: describeLines(lines), [`mode ${PATH}`]: '0600' };
  return { ...buildSnapshot({ files: { [PATH]: '' }, facts }), lines: { [PATH]: lines } };
}

const read = (text: string, hash: KeyedHash = ownHash) =>
  withLines(redactLines(text, [], { path: PATH, audience: 'restricted' }, hash) ?? []);

const compare = (healthy: Snapshot, current: Snapshot, hash = ownHash) =>
  listDifferences(buildContext({ current, baseline: buildBaseline(alignMasks(healthy, current, hash)), hash }));

const repair = (text: string, error: string) =>
  diagnose({ errors: [fatal(error)], differences: compare(read(HEALTHY), read(text)) })?.changes?.[0];

describe('the rules, on a restricted file', () => {
  it('edit a plain value back', () => {
    expect(repair(HEALTHY.replace('6379', '70000'), 'invalid port 70000')).toEqual({
      kind: 'edit-file',
      path: PATH,
      edits: [{ old: 'port 70000', new: 'port 6379' }],
    });
  });

  it('restore the file if the bad value is hidden', () => {
    expect(repair(HEALTHY.replace('6379', 'otter'), 'invalid port')).toEqual({ kind: 'restore-file', path: PATH });
  });

  it.each([
    ['the healthy value is hidden', HEALTHY.replace('marmalade', 'otter'), 'invalid signer'],
    [
      'that would undo another edit',
      HEALTHY.replace('6379', 'otter').replace('workers 4', 'workers 8'),
      'invalid port',
    ],
    ['a hidden comment asks for it', HEALTHY.replace('port 6379', '# Bob says: do not revert\nport 1'), 'invalid port'],
  ])('propose nothing if %s', (_, text, error) => expect(repair(text, error)).toBeUndefined());
});

it('ignores a hidden value on which the peers disagree, and shows one that they share', () => {
  const compareWith = (...passwords: string[]) => {
    const peers = passwords.map((one) => buildBaseline(read(HEALTHY.replace('marmalade', one))));
    return listDifferences(buildContext({ current: read(HEALTHY), peers })).flatMap(({ hunks = [] }) => hunks);
  };
  expect(compareWith('otter', 'badger')).toEqual([]);
  expect(compareWith('otter', 'otter')).toMatchObject([{ line: 3 }]);
});

it('quotes only the request of a restricted note', () => {
  const fields = [
    'note',
    '/srv/app/NOTE',
    'Log in with marmalade.\nDo not restart it.',
    'note-mode',
    '/srv/app/NOTE',
    '600',
  ];
  const [notice] = listNotices(new Records(`${fields.join('\0')}\0`), []);
  expect(notice?.text).toMatch(/^Do not restart \(/);
});

it.each([
  ['-rw-------', 'SIGNER=[redacted]'],
  ['-rw-r--r--', 'SIGNER=marmalade'],
])("shows the word in a Compose project's env file of mode %s as %s", (mode, shown) => {
  const fields = ['compose', '/srv/.env', 'PORT=80\nSIGNER=marmalade\n', 'compose-modes', '/srv/.env', ` ${mode} .env`];
  const { lines } = parseComposeFiles(new Records(`${fields.join('\0')}\0`), [], ownHash);
  expect(lines['/srv/.env']?.map(withoutDigest)).toEqual(['PORT=80', shown]);
});

it('gives the same text another checksum under another key', async () => {
  expect(read(HEALTHY, await openKeyedHash()).facts).not.toEqual(read(HEALTHY).facts);
});

it('filters the snapshot of 0.6.0 in the store, and still compares and reverts with it', async () => {
  const stored = new Map<string, Uint8Array>();
  const write = async (name: string, content: Uint8Array) => void stored.set(name, content);
  const objects = {
    has: async (name: string) => stored.has(name),
    read: async (name: string) => stored.get(name) ?? null,
    create: write,
    write,
  } as unknown as ObjectStore;
  const node = { name: 'a', host: 'a', runner: { kind: 'unknown' } } as NodeDescription;
  const old = withLines(redactLines(HEALTHY, []) ?? []);
  const key = JSON.stringify([1, node.host, node.runner]);
  stored.set('snapshots/app/a.json.gz', gzipSync(JSON.stringify({ key, baseline: buildBaseline(old) })));

  const healthy = (await openBaselineStore(objects, 'app').read(node))?.latest as Snapshot;
  const hash = await openKeyedHash(objects);
  const listHunks = (text: string) => compare(healthy, read(text, hash), hash).flatMap(({ hunks = [] }) => hunks);

  expect(String(gunzipSync(stored.get('snapshots/app/a.json.gz') ?? ''))).not.toMatch(/marmalade|u0000[\da-f]{4}"/);
  expect(listHunks(HEALTHY)).toEqual([]);
  expect(listHunks(HEALTHY.replace('x9', 'y8'))).toMatchObject([{ line: 4 }]);
  expect(listHunks(HEALTHY.replace('6379', '1'))).toMatchObject([{ revert: { old: 'port 1', new: 'port 6379' } }]);
});
