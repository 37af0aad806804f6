import { readdirSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { fillChangeLog, openCountedLog } from '../../../bench/changes/stores.js';
import type { ChangeQuery, NewChange } from '../../../src/domain/change-log/logged-change.js';
import { instant } from '../../../src/domain/ids.js';
import {
  type ChangeLog,
  listLoggedEnvironments,
  openChangeLog,
  removeOldChanges,
} from '../../../src/evidence/change-log.js';
import { openTestChangeLog } from '../../support/change-log.js';

const NOW = Date.parse('2026-11-03T00:00:30Z');
const HOUR = 3_600_000;

const change = (summary: string, agoMs: number, more: Partial<NewChange> = {}): NewChange => ({
  key: summary,
  at: instant(NOW - agoMs),
  environment: 'production',
  kind: 'release',
  source: 'Medic',
  summary,
  ...more,
});

const QUERY: ChangeQuery = { environment: 'production', sinceMs: NOW - 48 * HOUR, untilMs: NOW, limit: 10 };
const summarise = async (log: ChangeLog, query: Partial<ChangeQuery> = {}) =>
  (await log.list({ ...QUERY, ...query })).changes.map(({ summary }) => summary);

describe('the change log', () => {
  it('lists the changes of a period newest first, whatever order they arrived in', async () => {
    const log = openTestChangeLog();
    const ages = { edge: 48 * HOUR, now: 0, old: 48 * HOUR + 1, later: -1, yesterday: 31_000, today: 29_000 };
    for (const [name, agoMs] of Object.entries(ages)) await log.record(change(name, agoMs));
    expect(await summarise(log)).toEqual(['now', 'today', 'yesterday', 'edge']);
    expect(await log.list({ ...QUERY, limit: 4 })).toMatchObject({ isCut: false });
    expect(await log.list({ ...QUERY, limit: 3 })).toMatchObject({ isCut: true });
  });

  it('finds a change by its service or its host, and one with neither in every query of its environment', async () => {
    const log = openTestChangeLog();
    await log.record(change('both', 1, { service: 'cart', host: 'web-1' }));
    await log.record(change('host', 2, { host: 'web-1' }));
    await log.record(change('other', 3, { service: 'db', host: 'db-1' }));
    await log.record(change('everything', 4));
    await log.record(change('staging', 5, { environment: 'staging' }));
    await log.record(change('nowhere', 6, { environment: undefined }));
    expect(await summarise(log, { services: ['Cart'] })).toEqual(['both', 'everything']);
    expect(await summarise(log, { services: ['cart'], hosts: ['web-1'] })).toEqual(['both', 'host', 'everything']);
    expect(await summarise(log, { hosts: ['db-1'] })).toEqual(['other', 'everything']);
    expect(await summarise(log, { services: [] })).toEqual(['everything']);
    expect(await summarise(log)).toEqual(['both', 'host', 'other', 'everything']);
    expect(await summarise(log, { environment: undefined })).toEqual(['nowhere']);
    expect(await listLoggedEnvironments(log.objects)).toEqual(['production', 'staging', 'unknown']);
  });

  it('logs a change once if several workers see it at different times', async () => {
    const log = openTestChangeLog();
    const workers = [1, 2, 3].map((n) => openChangeLog(log.objects, { known: [] }).record(change('one', n * HOUR)));
    expect((await Promise.all(workers)).sort()).toEqual([false, false, true]);
    expect(await summarise(log)).toEqual(['one']);
  });

  it('completes a write that was interrupted when the change is reported again', async () => {
    const log = openTestChangeLog();
    const write = (name: string, content: string | Uint8Array) =>
      name.includes('/all/') ? Promise.reject(new Error('killed')) : log.objects.write(name, content);
    await expect(openChangeLog({ ...log.objects, write }, { known: [] }).record(change('one', 5))).rejects.toThrow();
    await log.record(change('one', 0));
    expect(await log.listAll()).toMatchObject([{ summary: 'one', at: instant(NOW - 5) }]);
    expect(await summarise(log, { services: [] })).toEqual(['one']);
  });

  it.each([[{}], [{ services: ['noisy', 'db'], hosts: ['web-1'] }]])(
    'does not let a noisy service hide the changes of others from %j',
    async (query) => {
      const log = openTestChangeLog();
      await log.record(change('migration', 5 * HOUR, { service: 'db' }));
      await log.record(change('upgrade', 6 * HOUR, { host: 'web-1' }));
      for (let n = 0; n < 12; n++) await log.record(change(`flag ${n}`, n, { service: 'noisy', host: 'web-1' }));
      expect(await summarise(log, { ...query, limit: 4 })).toEqual(['flag 0', 'flag 1', 'migration', 'upgrade']);
    },
  );

  it.each([[{}], [{ services: ['s0', 's1'], hosts: ['web-1'] }]])(
    'makes the same requests for %j however long the log is, and reads no entry twice',
    async (query) => {
      async function countRequests(length: number) {
        const { home } = openTestChangeLog();
        const build = (n: number) => change(`${n}`, n, { service: `s${n % 2}`, host: 'web-1' });
        await fillChangeLog(
          home,
          Array.from({ length }, (_, n) => build(n)),
        );
        const { changeLog, counts } = openCountedLog(home);
        for (const _ticket of [1, 2]) expect(await summarise(changeLog, query)).toHaveLength(QUERY.limit);
        return counts;
      }
      const few = await countRequests(30);
      expect(await countRequests(600)).toEqual(few);
      expect(few.reads).toBe(QUERY.limit);
    },
  );

  it('masks secrets, keeps each text to one line, and keeps only web addresses', async () => {
    const log = openTestChangeLog(['hunter2hunter2']);
    const revision = '3f786850e387550fdab836ed7e6dc881de23001b';
    const summary = `set hunter2hunter2\n\u001b[2J${'x'.repeat(5_000)}`;
    await log.record(change('a', 0, { summary, revision, author: 'a\nb', url: 'https://u:p@ci.example/1' }));
    await log.record(change('b', 1, { url: 'javascript:alert(1)', service: ' ' }));
    const [first, second] = await log.listAll();
    expect(first).toMatchObject({ revision, author: 'a b', url: 'https://ci.example/1' });
    expect(first?.summary).toMatch(/^set \[redacted\] \\u001b\[2Jx+…$/);
    expect(Object.keys(second ?? {})).toEqual(['id', 'at', 'environment', 'kind', 'summary', 'source']);
  });

  it.each(['', '{"id":', '7', '{"summary":1}'])('skips and counts an entry that reads %j', async (content) => {
    const log = openTestChangeLog();
    for (const name of ['damaged', 'whole']) await log.record(change(name, name.length));
    const id = (await log.listAll()).find(({ summary }) => summary === 'damaged')?.id ?? '';
    await log.objects.write(`change-log/of/production/entries/${id.slice(0, 2)}/${id}.json`, content);
    expect(await openChangeLog(log.objects, { known: [] }).list(QUERY)).toMatchObject({
      changes: [{ summary: 'whole' }],
      unreadable: 1,
    });
  });

  it('leaves nothing of an expired change behind', async () => {
    const log = openTestChangeLog();
    const listFiles = () => readdirSync(log.home, { recursive: true }).sort();
    await log.record(change('kept', HOUR, { service: 'cart' }));
    const before = listFiles();
    await log.record(change('old', 30 * HOUR, { service: 'cart', host: 'web-1' }));
    await log.record(change('older', 300 * HOUR));
    expect(await removeOldChanges(log.objects, NOW - HOUR)).toBe(2);
    expect(listFiles()).toEqual(before);
  });
});
