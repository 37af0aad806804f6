import { mkdtempSync, readdirSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { parseMedicConfig } from '../../../app/config/medic.js';
import { removeExpiredData } from '../../../app/worker/retention.js';
import { instant } from '../../../src/domain/ids.js';
import { openChangeLog } from '../../../src/evidence/change-log.js';
import { createFileStore } from '../../../src/evidence/file-store.js';
import { openHomeStore } from '../../../src/evidence/home.js';

const DAY_MS = 86_400_000;

let home = '';
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'medic-retention-'));
});
afterEach(() => rmSync(home, { recursive: true }));

function ageAllFiles(days: number): void {
  const then = new Date(Date.now() - days * DAY_MS);
  for (const name of readdirSync(home, { recursive: true })) utimesSync(join(home, String(name)), then, then);
}

const parseRetention = (yaml: string) =>
  parseMedicConfig({ path: 'medic.yaml', text: `version: 1\n${yaml}` }).retention;

const removeExpired = (yaml: string, readOpenTicket = async () => ({})) =>
  removeExpiredData({
    home,
    stateDir: home,
    subjects: ['tikv', 'busy'],
    tickets: { listOpen: async () => [{ ticket: 'busy/1' }], ticket: readOpenTicket, timeline: async () => [] },
    getRetention: async () => parseRetention(yaml),
    now: Date.now,
  });

describe('retention', () => {
  it('deletes no evidence and no snapshot by default', async () => {
    await createFileStore({ home }).put('old');
    await openHomeStore(home).write('snapshots/tikv/gone.json.gz', 'x');
    ageAllFiles(5_000);
    expect(await removeExpired('')).toEqual({ evidence: 0, snapshots: 0, changes: 0 });
  });

  it('deletes old evidence, unless an open ticket uses it or it was stored again', async () => {
    const store = createFileStore({ home });
    const [old, inUse, repeated] = await Promise.all(['old', 'in use', 'repeated'].map((body) => store.put(body)));
    ageAllFiles(31);
    const [recent] = await Promise.all([store.put('recent'), store.put('repeated')]);
    const removed = await removeExpired('retention: { evidence: 30d }', async () => ({ evidence: [inUse] }));
    expect(removed).toEqual({ evidence: 1, snapshots: 0, changes: 0 });
    const remains = await Promise.all([old, inUse, repeated, recent].map(({ sha256 }) => store.has(sha256)));
    expect(remains).toEqual([false, true, true, true]);
  });

  it('deletes no evidence while an open ticket cannot be read', async () => {
    const store = createFileStore({ home });
    const { sha256 } = await store.put('old');
    ageAllFiles(31);
    const unreadable = () => Promise.reject(new Error('no worker'));
    await expect(removeExpired('retention: { evidence: 30d }', unreadable)).rejects.toThrow('no worker');
    expect(await store.has(sha256)).toBe(true);
  });

  it('deletes the snapshots of nodes that have had no new one, unless their service has an open ticket', async () => {
    const objects = openHomeStore(home);
    await objects.write('snapshots/busy/down.json.gz', 'x');
    await objects.write('snapshots/tikv/gone.json.gz', 'x');
    ageAllFiles(8);
    await objects.write('snapshots/tikv/here.json.gz', 'x');
    expect(await removeExpired('retention: { snapshots: 7d }')).toEqual({ evidence: 0, snapshots: 1, changes: 0 });
    expect(await objects.list('snapshots/tikv')).toEqual(['here.json.gz']);
  });

  it('deletes the changes that happened over 90 days ago, or as long ago as is set', async () => {
    const log = openChangeLog(openHomeStore(home), { known: [] });
    const common = { environment: 'production', kind: 'release', source: 'Medic' } as const;
    for (const days of [1, 89, 91])
      await log.record({ ...common, key: `${days}`, summary: `${days}`, at: instant(Date.now() - days * DAY_MS) });
    expect(await removeExpired('')).toMatchObject({ changes: 1 });
    expect(await removeExpired('retention: { changes: 2d }')).toMatchObject({ changes: 1 });
    const left = await log.list({ ...common, sinceMs: 0, untilMs: Date.now(), limit: 10 });
    expect(left).toEqual({ changes: [expect.objectContaining({ summary: '1' })], isCut: false });
  });

  it('must be at least a day, so that `30m` is not mistaken for months', () => {
    expect(() => parseRetention('retention: { evidence: 30m }')).toThrow('at least `1d`');
  });
});
