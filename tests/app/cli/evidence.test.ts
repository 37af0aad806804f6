import { describe, expect, it } from '@jest/globals';
import { evidenceId } from '../../../src/domain/ids.js';
import { createArchive } from '../../../src/evidence/archive.js';
import { describeEvidence } from '../../../src/evidence/describe.js';
import { createFileStore } from '../../../src/evidence/file-store.js';
import { withHome } from '../../src/evidence/home.js';
import { buildArchivedTicket, KILLED_STORE } from '../../support/killed-store.js';
import { createCommandRunner } from './command-runner.js';

const runCli = createCommandRunner(['evidence']);
const LINES = Array.from({ length: 500 }, (_, i) => `log line ${i}`);

/** Archives an escalated ticket whose only evidence, e12, has this body, and runs `medic ticket evidence` on it. */
const run = (body: string, ...args: string[]) =>
  withHome(async (home) => {
    const call = { kind: 'shell', host: 'lab', command: 'labctl logs tikv-0' } as const;
    const seen = { id: evidenceId(12), at: KILLED_STORE.filedAt, host: 'lab', call, exit: 0, durationMs: 1, body };
    const evidence = [await describeEvidence(seen, { store: createFileStore({ home }), known: [] })];
    const archived = buildArchivedTicket();
    const phase = 'escalated';
    await createArchive({ home }).save({ ...archived, phase, ticket: { ...archived.ticket, phase, evidence } });
    return runCli('evidence', 'tikv/7', ...args, '--home', home);
  });

describe('medic ticket evidence', () => {
  it.each(['e12', '12'])('prints the whole output of %s on stdout, and its query on stderr', async (id) => {
    const { code, out, err } = await run(`${LINES.join('\n')}\n`, id);
    expect({ code, out }).toEqual({ code: 0, out: LINES });
    expect(err[0]).toBe('e12 lab$ labctl logs tikv-0');
  });

  it('keeps a long line of JSON as it was stored, and says on stderr how to indent it', async () => {
    const body = JSON.stringify(LINES);
    const { out, err } = await run(body, 'e12');
    expect(out).toEqual([body]);
    expect(err.at(-1)).toContain('| jq .');
  });

  it('prints the record and the text as JSON', async () => {
    const { out } = await run('one\ntwo', 'e12', '--json');
    expect(JSON.parse(out.join('\n'))).toMatchObject({ kind: 'evidence', value: { id: 'e12', text: 'one\ntwo' } });
  });

  it("lists the ticket's evidence if no ID is given", async () => {
    expect((await run('one')).out).toEqual([`e12\t${KILLED_STORE.filedAt}\tlab$ labctl logs tikv-0\texit 0: one`]);
  });

  it.each([[['e12']], [['e12', '--json']], [[]]])('prints no control characters with %j', async (args) => {
    const { out, err } = await run('a\u001b]0;title\u0007 b\u009b2J c\rd \u202ee', ...args);
    expect([...out, ...err].join(' ').replaceAll('\t', ' ')).not.toMatch(/[\p{Cc}\u202e]/u);
    if (args.includes('--json')) expect(JSON.parse(out.join('\n')).value.id).toBe('e12');
  });

  it('refuses an ID that the ticket does not have', async () => {
    const { code, out, err } = await run('one', 'e13');
    expect(code).not.toBe(0);
    expect(out).toEqual([]);
    expect(err.join('\n')).toContain('MEDIC_EVIDENCE_MISSING');
  });
});
