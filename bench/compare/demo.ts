import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { pollUntil } from '../../chaos/poll-until.js';
import { listProcessGroupPids } from '../process-cost.js';
import { type Checkouts, type Figures, type Pair, roundToTenths } from './figures.js';

const TICKET_LINE = /\bticket +tikv\/1 /;
const PLAN_LINE = /\bplan #1 /;
const STOP_POLLING = { withinMs: 120_000, everyMs: 500 };

/** Measures the time from `npm start` to the first ticket, with everything installed and built. */
export async function measureWarmStart(checkouts: Checkouts): Promise<Figures> {
  const seconds = await measureInTurn(checkouts, async (checkout) => {
    const [ticket = 0] = await timeLines(checkout, [], [TICKET_LINE]);
    return ticket;
  });
  return { startToTicketSeconds: seconds };
}

/**
 * Measures the time from opening a ticket for a killed store until a plan is proposed. Uses the rule-based reasoner and
 * one SSH host per node.
 */
export async function measureProposal(checkouts: Checkouts): Promise<Figures> {
  const flags = ['--machines', '--fault', 'node_kill', '--profile', 'real'];
  const seconds = await measureInTurn(checkouts, async (checkout) => {
    const [ticket = 0, plan = 0] = await timeLines(checkout, flags, [TICKET_LINE, PLAN_LINE], readEventTime);
    return plan - ticket;
  });
  return { ticketToProposalSeconds: seconds };
}

async function measureInTurn(
  checkouts: Checkouts,
  measure: (checkout: string) => Promise<number>,
): Promise<Pair<number>> {
  const baseline = roundToTenths(await measure(checkouts.baseline));
  return { baseline, current: roundToTenths(await measure(checkouts.current)) };
}

/**
 * Parses the timestamp at the start of a line of piped output, and returns it in seconds. The timestamp is that of the
 * event in the ticket's timeline.
 */
function readEventTime(line: string): number {
  const ms = Date.parse(line.split(' ')[0] ?? '');
  if (Number.isNaN(ms)) throw new Error(`the line does not start with a timestamp: ${line}`);
  return ms / 1_000;
}

/**
 * Runs `npm start` until it has printed a line for each pattern in turn, and returns their times in seconds.
 *
 * @param getSeconds - By default, a line's time is when it arrives, counted from the start of the command.
 */
async function timeLines(
  checkout: string,
  flags: readonly string[],
  patterns: readonly RegExp[],
  getSeconds?: (line: string) => number,
): Promise<readonly number[]> {
  const home = mkdtempSync(join(tmpdir(), 'medic-compare-'));
  const startMs = performance.now();
  const demo = execa('npm', ['start', '--', '--home', home, '--reasoner', 'rules', ...flags], {
    cwd: checkout,
    stdin: 'ignore',
    all: true,
    reject: false,
    forceKillAfterDelay: false,
    detached: true,
  });
  const times: number[] = [];
  for await (const line of demo.iterable({ from: 'all' })) {
    if (!patterns[times.length]?.test(line)) continue;
    times.push(getSeconds?.(line) ?? (performance.now() - startMs) / 1_000);
    if (times.length === patterns.length) demo.kill();
  }
  const { all } = await demo;
  // Wait for the whole process group to exit, because npm exits before the demo has stopped its lab.
  await pollUntil(
    async () => listProcessGroupPids(demo.pid ?? 0),
    ({ length }) => length === 0,
    STOP_POLLING,
  );
  rmSync(home, { recursive: true, force: true });
  if (times.length < patterns.length) throw new Error(`the demo in ${checkout} ended too early:\n${all}`);
  return times;
}
