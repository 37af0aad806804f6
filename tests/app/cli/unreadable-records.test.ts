import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { createTicketRepository } from '../../../app/client/ticket-repository.js';
import { ticketId } from '../../../src/domain/ids.js';
import type { Phase } from '../../../src/domain/ticket/phases.js';
import type { ArchivedTicket } from '../../../src/evidence/archive.js';
import { buildArchivedTicket, KILLED_STORE } from '../../support/killed-store.js';
import { withTestWeb } from '../web/test-web.js';
import { createCommandRunner } from './command-runner.js';

const runCli = createCommandRunner(['tickets', 'status', 'trust', 'show']);
const createWeb = withTestWeb();
const CODE = 'MEDIC_ARCHIVE_UNREADABLE';
const DAY = KILLED_STORE.filedAt.slice(0, 10);

function buildRecord(number: number, phase: Phase): ArchivedTicket {
  const record = buildArchivedTicket();
  return { ...record, phase, ticket: { ...record.ticket, id: ticketId('tikv', number), phase } };
}

const rewrite = (change: (text: string) => string) => (file: string) =>
  writeFileSync(file, change(readFileSync(file, 'utf8')));

const DAMAGE: Record<string, (file: string) => void> = {
  truncated: rewrite((text) => text.slice(0, text.length / 2)),
  empty: rewrite(() => ''),
  'filled with zeros': rewrite((text) => '\0'.repeat(text.length)),
  'valid JSON without the fields of a ticket': rewrite((text) =>
    JSON.stringify({ ...JSON.parse(text), ticket: { id: 'tikv/2' } }),
  ),
  'valid JSON with a broken timeline': rewrite((text) => JSON.stringify({ ...JSON.parse(text), trail: [null] })),
  'a directory': (file) => {
    rmSync(file);
    mkdirSync(file);
  },
};

/** Archives the resolved `tikv/1` and the escalated `tikv/3`, with a damaged `tikv/2` between them. */
async function createDamagedArchive(damage: (file: string) => void) {
  const web = await createWeb();
  for (const record of [buildRecord(1, 'resolved'), buildRecord(2, 'escalated'), buildRecord(3, 'escalated')])
    await web.archive.save(record);
  const file = join(web.home, 'tickets/tikv-2.json');
  damage(file);
  return { ...web, file };
}

describe.each(Object.entries(DAMAGE))('an archive record that is %s', (_, damage) => {
  it('is named by each command, which still lists the other tickets and fails', async () => {
    const { home, file } = await createDamagedArchive(damage);
    const run = async (exitCode: number, ...args: string[]) => {
      const { code, out, err } = await runCli(...args, '--json', '--home', home);
      expect([code, err.filter((line) => line.startsWith(`${CODE}  ${file}`)).length]).toEqual([exitCode, 1]);
      return JSON.parse(out.join('\n')).value;
    };
    expect(await run(1, 'tickets', '--all')).toMatchObject([{ ticket: 'tikv/1' }, { ticket: 'tikv/3' }]);
    expect(await run(1, 'tickets')).toMatchObject([{ ticket: 'tikv/3' }]);
    expect(await run(4, 'status')).toMatchObject({ tickets: { open: 1 } });
    expect(await run(1, 'trust')).toMatchObject({ actions: [{ action: 'start-store' }] });
    expect(await runCli('show', '1', '--home', home)).toMatchObject({ code: 0 });
    expect(await runCli('show', '2', '--home', home)).toMatchObject({ code: 1, err: [expect.stringContaining(CODE)] });
  });

  it('is named on the web pages, in the API and in the audit export, beside the other tickets', async () => {
    const { get, file } = await createDamagedArchive(damage);
    const unreadable = [{ ticket: 'tikv/2', code: CODE, message: expect.stringContaining(file) }];
    expect((await get('/api/v1/tickets')).json).toMatchObject({ tickets: [{ ticket: 'tikv/3' }], unreadable });
    expect((await get('/api/v1/archive')).json).toMatchObject({
      tickets: [{ ticket: 'tikv/3' }, { ticket: 'tikv/1' }],
      unreadable,
    });
    for (const path of ['/', '/archive']) expect((await get(path)).text).toMatch(/tikv-2\.json.*\/tickets\/tikv\/3/s);
    const { entries } = (await get(`/api/v1/audit?from=${DAY}&to=${DAY}`)).json;
    expect(entries[0]).toMatchObject({ ticket: 'tikv/2', event: 'unreadable', outcome: CODE });
    expect(entries).toContainEqual(expect.objectContaining({ ticket: 'tikv/1', event: 'ran' }));
  });
});

describe('a truncated archive record', () => {
  it('fails a listing that has no way to report it, so that retention deletes no evidence of that ticket', async () => {
    const { archive } = await createDamagedArchive(DAMAGE.truncated!);
    await expect(createTicketRepository({ client: null, archive }).listOpen()).rejects.toMatchObject({ code: CODE });
  });

  it('is kept aside when its ticket is archived again', async () => {
    const { archive, home, file } = await createDamagedArchive(DAMAGE.truncated!);
    const damaged = readFileSync(file, 'utf8');
    await archive.save(buildRecord(2, 'resolved'));
    const earlier = join(home, 'tickets/earlier');
    expect(readdirSync(earlier).map((name) => readFileSync(join(earlier, name), 'utf8'))).toEqual([damaged]);
    expect((await archive.list()).map(({ phase }) => phase)).toEqual(['resolved', 'resolved', 'escalated']);
  });
});
