import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { ticketId } from '../../../src/domain/ids.js';
import { openTicket } from '../../../src/domain/ticket/ticket.js';
import { type ArchivedTicket, createArchive } from '../../../src/evidence/archive.js';
import { withHome } from './home.js';

const AT = '2026-01-02T03:04:05.000Z';
const HISTORY = JSON.stringify({
  events: Array.from({ length: 500 }, (_, i) => ({ eventId: `${i}`, eventType: 'TimerFired' })),
});

function buildTestArchive(subject: string, number: number): ArchivedTicket {
  const id = ticketId(subject, number);
  const limits = { turns: 30, looks: 60, acts: 4, tokens: 0, usd: 0, wallMs: 3_600_000 };
  const openingDetails = { id, subject, at: AT, violations: [], recurrenceOf: null, flapping: false };
  return {
    ticket: openTicket(openingDetails, { environment: 'lab', agent: 'on-call-triage', limits, causes: [] }),
    closedAt: '2026-01-02T03:05:05.000Z',
    phase: 'resolved',
    trail: [{ seq: 1, at: AT, type: 'turn', turn: 1, run: 'r' }],
    report: `# ${id}\n\nResolved.\n`,
    history: HISTORY,
  };
}

describe('the archive of closed tickets', () => {
  it('returns a ticket as it was saved', () =>
    withHome(async (home) => {
      const archive = createArchive({ home });
      await archive.save(buildTestArchive('tikv', 42));
      expect(await archive.load(ticketId('tikv', 42))).toEqual(buildTestArchive('tikv', 42));
    }));

  it('stores a human-readable report next to the record', () =>
    withHome(async (home) => {
      const path = await createArchive({ home }).save(buildTestArchive('tikv', 42));
      expect(path).toBe(join(home, 'tickets', 'tikv-42.md'));
      expect(await readFile(path, 'utf8')).toBe('# tikv/42\n\nResolved.\n');
      expect(await readdir(join(home, 'tickets'))).toEqual(['tikv-42.json', 'tikv-42.md']);
    }));

  it('lists open tickets without rereading closed ones, and notices a reopened ticket', () =>
    withHome(async (home) => {
      const archive = createArchive({ home });
      for (const number of [1, 2, 10]) await archive.save(buildTestArchive('tikv', number));
      await archive.save({ ...buildTestArchive('tikv', 9), phase: 'escalated' });
      const open = async () => (await archive.listOpen()).map(({ ticket }) => ticket.id);
      expect(await open()).toEqual(['tikv/9']);
      // Corrupt a closed ticket's file, to prove that listing the open tickets does not read it.
      await writeFile(join(home, 'tickets', 'tikv-1.json'), '!');
      expect(await open()).toEqual(['tikv/9']);
      for (const run of ['again', 'once more']) {
        await archive.save({ ...buildTestArchive('tikv', 10), run, phase: 'escalated' });
        expect(await open()).toEqual(['tikv/9', 'tikv/10']);
        await archive.save({ ...buildTestArchive('tikv', 10), run });
        expect(await open()).toEqual(['tikv/9']);
      }
    }));

  it('rereads a closed ticket whose record is about to be replaced by another run', () =>
    withHome(async (home) => {
      const archive = createArchive({ home });
      await archive.save({ ...buildTestArchive('tikv', 1), run: 'first' });
      const record = join(home, 'tickets', 'tikv-1.json');
      const before = await readFile(record);
      await archive.save({ ...buildTestArchive('tikv', 1), run: 'second', phase: 'escalated' });
      const after = await readFile(record);
      // Simulate a half-finished save. The first run's record has been linked into the `earlier/` folder, but the
      // second run's record has not replaced it yet.
      await writeFile(record, before);
      expect(await archive.listOpen()).toEqual([]);
      await writeFile(record, after);
      expect(await archive.listOpen()).toHaveLength(1);
    }));

  it('skips reading tickets that the caller already knows', () =>
    withHome(async (home) => {
      const archive = createArchive({ home });
      for (const number of [1, 2]) await archive.save({ ...buildTestArchive('tikv', number), phase: 'escalated' });
      await writeFile(join(home, 'tickets', 'tikv-1.json'), '!');
      const open = await archive.listOpen(Promise.resolve(new Set([ticketId('tikv', 1)])));
      expect(open.map(({ ticket }) => ticket.id)).toEqual(['tikv/2']);
    }));

  it('keeps the earlier runs from an import, each in its final state', () =>
    withHome(async (home) => {
      const archive = createArchive({ home });
      const run = (name: string, history: string, minute: number): ArchivedTicket => ({
        ...buildTestArchive('tikv', 42),
        phase: 'escalated',
        run: name,
        history,
        closedAt: `2026-01-02T03:0${minute}:00.000Z`,
      });
      // First save a partial history of the second run, as if it had been imported while still in progress. Its full
      // history, saved next, must replace the partial one.
      await archive.save(run('second', 'a part', 2));
      for (const earlier of [run('first', 'all', 1), run('second', 'all', 3)]) await archive.saveEarlierRun(earlier);
      await archive.save(run('third', 'all', 4));
      const id = ticketId('tikv', 42);
      for (const name of ['first', 'second', 'third']) expect(await archive.getRunHistory(id, name)).toBe('all');
    }));

  it('compresses the history', () =>
    withHome(async (home) => {
      await createArchive({ home }).save(buildTestArchive('tikv', 1));
      expect((await stat(join(home, 'tickets', 'tikv-1.json'))).size).toBeLessThan(HISTORY.length / 4);
    }));

  it('stores a ticket whose history is unavailable', () =>
    withHome(async (home) => {
      const archive = createArchive({ home });
      await archive.save({ ...buildTestArchive('tikv', 1), history: null });
      expect((await archive.load(ticketId('tikv', 1)))?.history).toBeNull();
    }));

  it('keeps the latest save', () =>
    withHome(async (home) => {
      const archive = createArchive({ home });
      await archive.save(buildTestArchive('tikv', 1));
      await archive.save({ ...buildTestArchive('tikv', 1), phase: 'aborted' });
      expect((await archive.load(ticketId('tikv', 1)))?.phase).toBe('aborted');
    }));

  it('does not overwrite a closed ticket with an older record that arrives late', () =>
    withHome(async (home) => {
      const archive = createArchive({ home });
      const handedOver = { ...buildTestArchive('tikv', 1), phase: 'escalated', run: 'first' } as const;
      await archive.save(handedOver);
      expect((await archive.load(ticketId('tikv', 1)))?.phase).toBe('escalated');
      await archive.save({ ...handedOver, phase: 'closed-by-person' });
      expect(await archive.save(handedOver)).toBe(join(home, 'tickets', 'tikv-1.md'));
      expect((await archive.load(ticketId('tikv', 1)))?.phase).toBe('closed-by-person');
      // A save from a new workflow run, as after a Temporal reset, does replace the closed state.
      await archive.save({ ...handedOver, run: 'second' });
      expect((await archive.load(ticketId('tikv', 1)))?.phase).toBe('escalated');
    }));

  it('keeps the closed state of a ticket that closes while its escalation is still being written', () =>
    withHome(async (home) => {
      const archive = createArchive({ home });
      const handedOver = { ...buildTestArchive('tikv', 1), phase: 'escalated', run: 'first' } as const;
      await Promise.all([
        archive.save({ ...handedOver, history: HISTORY.repeat(100) }),
        archive.save({ ...handedOver, phase: 'aborted' }),
      ]);
      expect((await archive.load(ticketId('tikv', 1)))?.phase).toBe('aborted');
    }));

  it('lists by service and number, without the histories', () =>
    withHome(async (home) => {
      const archive = createArchive({ home });
      for (const [subject, number] of [
        ['tikv', 10],
        ['tikv', 9],
        ['rate-limiter', 2],
      ] as const)
        await archive.save(buildTestArchive(subject, number));
      const list = await archive.list();
      expect(list.map(({ ticket }) => ticket.id)).toEqual(['rate-limiter/2', 'tikv/9', 'tikv/10']);
      expect(list.every((entry) => !('history' in entry))).toBe(true);
    }));

  it('continues numbering from the highest ticket number of the service', () =>
    withHome(async (home) => {
      const archive = createArchive({ home });
      expect(await archive.nextNumber('tikv')).toBe(1);
      await archive.save(buildTestArchive('tikv', 9));
      await archive.save(buildTestArchive('tikv', 10));
      await archive.save(buildTestArchive('tikv-2', 77));
      expect(await archive.nextNumber('tikv')).toBe(11);
      expect(await archive.nextNumber('rate-limiter')).toBe(1);
    }));

  it('returns nothing for a ticket that was never archived', () =>
    withHome(async (home) => {
      expect(await createArchive({ home }).load(ticketId('tikv', 1))).toBeNull();
      expect(await createArchive({ home }).load('../../etc/passwd' as never)).toBeNull();
      expect(await createArchive({ home }).list()).toEqual([]);
    }));

  it.each([
    ['a newer format version', '{"v":2}', "the record's `v` field is missing or invalid"],
    ['a truncated file', '{"v":1', 'SyntaxError'],
    ['an unrelated file', '{"v":1}', "the record's `ticket` field is missing or invalid"],
  ])('reports the path and the problem for %s', (_what, text, why) =>
    withHome(async (home) => {
      const path = join(home, 'tickets', 'tikv-3.json');
      await mkdir(join(home, 'tickets'), { recursive: true });
      await writeFile(path, text);
      const failure = await createArchive({ home })
        .load(ticketId('tikv', 3))
        .catch((error: Error) => error);
      expect(failure).toMatchObject({ code: 'MEDIC_ARCHIVE_UNREADABLE' });
      expect((failure as Error).message).toContain(`${path}: ${why}`);
    }),
  );

  it('reports the path of a file with a corrupt history', () =>
    withHome(async (home) => {
      const archive = createArchive({ home });
      await archive.save(buildTestArchive('tikv', 3));
      const path = join(home, 'tickets', 'tikv-3.json');
      await writeFile(path, (await readFile(path, 'utf8')).replace(/"historyGz":"[^"]{9}/, '"historyGz":"AAAAAAAAA'));
      await expect(archive.load(ticketId('tikv', 3))).rejects.toMatchObject({ code: 'MEDIC_ARCHIVE_UNREADABLE' });
    }));
});

describe('a ticket that was reset and closed again', () => {
  it('keeps the files of the earlier run', () =>
    withHome(async (home) => {
      const archive = createArchive({ home });
      await archive.save({ ...buildTestArchive('tikv', 1), run: 'a', phase: 'aborted' });
      const again = { ...buildTestArchive('tikv', 1), run: 'b' };
      await archive.save(again);
      await archive.save(again);
      expect(await archive.load(ticketId('tikv', 1))).toEqual(again);
      expect((await readdir(join(home, 'tickets', 'earlier'))).sort()).toEqual([
        'tikv-1.2026-01-02T030505.000Z.json',
        'tikv-1.2026-01-02T030505.000Z.md',
      ]);
      expect(await archive.list()).toHaveLength(1);
    }));
});
