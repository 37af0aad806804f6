import { describe, expect, it } from '@jest/globals';
import { listDifferences } from '../../../src/drift/compare/compare.js';
import { describeLines } from '../../../src/drift/snapshot/path-facts.js';
import { redactValue } from '../../../src/drift/snapshot/secrets.js';
import type { Snapshot } from '../../../src/drift/snapshot/snapshot.js';
import { openBaselineStore } from '../../../src/drift/snapshot/store.js';
import { alignMasks } from '../../../src/drift/snapshot/stored-masks.js';
import type { ObjectStore } from '../../../src/evidence/object-store.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import { buildBaseline, buildContext, buildSnapshot } from './snapshots.js';

const PATH = '/etc/app.conf';

/** Each line on the host, and as version 0.2.0 stored it. */
const LINES = [
  ['port 1', 'port 1'],
  ['requirepass "first s3cret"', 'requirepass [redacted]\0f801'],
  ['user app on >second-s3cret ~* +@all', 'user app on [redacted]\0dd42'],
  ['ssl_key server', 'ssl_key [redacted]\0be13'],
  ['password: >-', 'password: [redacted]\0e901'],
  ['  third-s3cret', '  third-s3cret'],
  ['  b: ninth-s3cret', '  b: ninth-s3cret'],
  ['--token \\', '--token [redacted]\u000080bf'],
  ['tenth-s3cret', 'tenth-s3cret'],
  ['"accessToken": "fourth-s3cret",', '"accessToken": "fourth-s3cret",'],
  ['pwd: ab&fifth-s3cret', 'pwd: ab&fifth-s3cret'],
  ['password: ab&sixth-s3cret', 'password: [redacted]&sixth-s3cret\u00000e6d'],
] as const;
const ON_HOST = LINES.map(([line]) => line).join('\n');

const NODE = { name: 'a', host: 'a', runner: { kind: 'unknown' } } as NodeDescription;

async function readStored(): Promise<Snapshot> {
  const lines = LINES.map(([, stored]) => stored);
  const facts = {
    [`file ${PATH}`]: describeLines(lines),
    'unit Cmd': '["redis-server","--requirepass",[redacted]\0c09a',
    'setting accessToken': 'eighth-s3cret',
  };
  let content: Buffer | null = null;
  const objects: Pick<ObjectStore, 'read' | 'write'> = {
    read: async () => content,
    write: async (_name, bytes) => {
      content = Buffer.from(bytes);
    },
  };
  const store = openBaselineStore(objects as ObjectStore, 'app');
  await store.write(NODE, buildBaseline(buildSnapshot({ files: { [PATH]: '' }, lines: { [PATH]: lines }, facts })));
  return (await store.read(NODE))?.atStart as Snapshot;
}

async function compareWith(edit: (text: string) => string) {
  const current = buildSnapshot({
    files: { [PATH]: edit(ON_HOST) },
    facts: {
      'unit Cmd': redactValue('Cmd', edit('["redis-server","--requirepass","seventh-s3cret"]'), []),
      'setting accessToken': redactValue('accessToken', edit('eighth-s3cret'), []),
    },
  });
  return listDifferences(buildContext({ current, baseline: buildBaseline(alignMasks(await readStored(), current)) }));
}

describe('a snapshot that an earlier version masked', () => {
  it('holds no secret once it has been read', async () => {
    expect(JSON.stringify(await readStored())).not.toContain('s3cret');
  });

  it('does not differ from an unchanged node', async () => {
    expect(await compareWith((text) => text)).toEqual([]);
  });

  it('shows only the line that changed, and can revert it', async () => {
    expect(await compareWith((text) => text.replace('port 1', 'port 2'))).toMatchObject([
      { hunks: [{ healthy: ['port 1'], current: ['port 2'], revert: { old: 'port 2', new: 'port 1' } }] },
    ]);
  });

  it.each(['first', 'second', 'third', 'fourth', 'fifth', 'sixth', 'seventh', 'eighth', 'ninth', 'tenth'])(
    'shows that the %s secret changed, without either value or a revert',
    async (word) => {
      const differences = await compareWith((text) => text.replace(word, 'another'));
      expect(differences).toHaveLength(1);
      expect(JSON.stringify(differences)).not.toMatch(/s3cret|another|"revert"/);
    },
  );
});
