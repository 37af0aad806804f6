import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { openInstance } from '../../../app/instance/process/instance.js';
import { ticketId } from '../../../src/domain/ids.js';
import { createArchive } from '../../../src/evidence/archive.js';
import { createSpendingJournal } from '../../../src/evidence/spending-journal.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { buildArchivedTicket } from '../../support/killed-store.js';
import { startSilentServer } from '../../support/silent-server.js';
import { createTemporaryFolder } from '../instance/process/temporary.js';
import { createCommandRunner } from './command-runner.js';

const runCli = createCommandRunner([
  'budget',
  'bundle',
  'doctor',
  'ticket-questions',
  'replay',
  'show',
  'tickets',
  'timeline',
]);
const HISTORY = join(packageRoot(), 'tests', 'histories', 'worker-killed-while-investigating.json');

/**
 * Creates a Medic home directory that points to an unresponsive Temporal server. It holds one archived ticket and the
 * spending record of one model call.
 */
async function createUnreachableHome(address: string): Promise<string> {
  const home = createTemporaryFolder();
  const now = new Date().toISOString();
  await createArchive({ home }).save(buildArchivedTicket({ history: readFileSync(HISTORY, 'utf8') }));
  const journal = createSpendingJournal({ home });
  const reserved = { id: 'a', ticket: ticketId('tikv', 7), agent: 'triage', model: 'm', micros: 300_000 };
  await journal.write({ at: now, reserved });
  await journal.write({ at: now, settled: { id: 'a', outcome: { kind: 'used', micros: 120_000 } } });
  const instance = openInstance({ home });
  instance.publish({ address, namespace: 'default', taskQueuePrefix: 'medic', ports: {}, processes: {} });
  return home;
}

async function medic(...argv: string[]) {
  const { code, out, err } = await runCli(...argv);
  return { code, out: out.join('\n'), err };
}

/**
 * The `replay` command and its expected output. A process can run only one replay at a time, so only one of the
 * concurrent calls to `expectCommandMessages` includes it.
 */
const REPLAY: [string[], RegExp] = [['replay', 'tikv/7', '--verbose'], /opened/];

/** Runs all commands concurrently, because each waits for the same timeout. */
async function expectCommandMessages(address: string, more: readonly [string[], RegExp][] = []): Promise<void> {
  const home = await createUnreachableHome(address);
  const reading: [string[], RegExp][] = [
    [['tickets', '--all'], /^tikv\/7\tresolved\t/],
    [['show', '7'], /^tikv\/7 {2}RESOLVED/],
    [['trail', 'tikv/7'], /tikv\/7 opened/],
    [['watch', 'tikv/7'], /tikv\/7 opened/],
    ...more,
    [['export', 'tikv/7', join(home, 'seven.gz')], /seven\.gz$/],
    [['budget'], /^month\t\d{4}-\d\d\t0\.1200\t/],
  ];
  const [unknown, hint, doctor, ...ends] = await Promise.all([
    medic('show', 'tikv/8', '--home', home),
    medic('hint', 'tikv/7', 'look', '--home', home),
    medic('doctor', '--home', home),
    ...reading.map(async ([argv, shows]) => ({ argv, shows, ...(await medic(...argv, '--home', home)) })),
  ]);
  const only =
    /^(only archived tickets were read|these figures come only from the spending log on disk): Temporal is not responding at /;
  for (const { argv, shows, code, out, err } of ends) {
    const what = { argv, code, out, why: err.find((line) => only.test(line)) };
    expect(what).toEqual({ argv, code: 0, out: expect.stringMatching(shows), why: expect.stringContaining(address) });
  }
  expect(unknown).toMatchObject({
    code: 1,
    err: [expect.stringMatching(/^MEDIC_TICKET_UNKNOWN /)],
  });
  expect(unknown.err[0]).toContain(`only the archive of ${home} was read: Temporal is not responding at ${address}`);
  expect(hint).toMatchObject({
    code: 4,
    err: [expect.stringMatching(/^MEDIC_TEMPORAL_UNREACHABLE/)],
  });
  expect(doctor).toMatchObject({
    code: 4,
    out: expect.stringMatching(/^temporal\tunreachable\tMEDIC_TEMPORAL_UNREACHABLE /m),
  });
}

describe('an unresponsive Temporal server', () => {
  it('does not stop commands from showing the archive, and each command says what it could not reach', async () => {
    const [frozen, gone] = [await startSilentServer(), await startSilentServer()];
    gone.close();
    try {
      await Promise.all([expectCommandMessages(frozen.address, [REPLAY]), expectCommandMessages(gone.address)]);
    } finally {
      frozen.close();
    }
  });
});
