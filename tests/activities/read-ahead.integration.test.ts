import { describe, expect, it } from '@jest/globals';
import { MockActivityEnvironment } from '@temporalio/testing';
import { createQueryActivities, type QueryDeps, startFirstReads } from '../../activities/query.js';
import { ReadAhead } from '../../activities/read-ahead.js';
import type { Call } from '../../src/domain/diagnosis/query.js';
import { evidenceId, instant, ticketId } from '../../src/domain/ids.js';
import { until } from '../support/until.js';
import { createLampContext } from './lamp-subject.js';

const call: Call = { kind: 'shell', host: 'house', command: 'true' };
const ids = { ticket: ticketId('lamp', 1), id: evidenceId(1) };
const inActivity = <T>(work: () => Promise<T>): Promise<T> => new MockActivityEnvironment().run(work);

/** Starts the first reads at time 0, and then moves the clock to `nowMs`. */
async function readAhead(nowMs: number, reasoner = 'claude') {
  const lamp = { on: false, serial: 's' };
  const base = createLampContext(lamp, '/nowhere');
  const context = {
    ...base,
    reasoner: { ...base.reasoner, name: reasoner },
    watch: { ...base.watch, sampleMs: 5_000 },
    subject: { ...base.subject, initialQueries: () => [call] },
  };
  const seen = { nowMs: 0, queries: 0 };
  const now = () => seen.nowMs;
  const deps: QueryDeps = {
    subjectContexts: new Map([['lamp', context]]),
    evidence: { put: async () => ({ sha256: 'x', bytes: 0 }), get: async () => '', has: async () => true },
    secrets: [],
    now,
    getRefusalReason: () => null,
    onQuery: () => seen.queries++,
    readAhead: new ReadAhead(now),
  };
  await inActivity(async () => startFirstReads(deps, context, lamp, []));
  await until('the query', () => reasoner === 'rules' || seen.queries === 1 || undefined);
  seen.nowMs = nowMs;
  const { look, lookAtPicture } = createQueryActivities(deps);
  /** Returns the times of a turn's cluster state and query. */
  return (input: Partial<Parameters<typeof lookAtPicture>[0]> = {}) =>
    inActivity(async () => [
      (await lookAtPicture({ ...ids, isFirstTurn: true, about: ['lamp'], checks: ['lamp-on'], ...input })).evidence.at,
      (await look({ ...ids, call })).at,
    ]);
}

describe('reads that start before the ticket', () => {
  it('serve the first turn with their own time, and not its repetition after a reset', async () => {
    const turn = await readAhead(4_000);
    expect(await turn()).toEqual([instant(0), instant(0)]);
    expect(await turn()).toEqual([instant(4_000), instant(4_000)]);
  });

  it.each([
    ['when they are old', 11_000, {}, 'claude'],
    ['in a later turn', 1, { isFirstTurn: false }, 'claude'],
    ['for another node', 1, { about: ['other'] }, 'claude'],
    ['for another symptom', 1, { checks: ['lamp-on', 'other'] }, 'claude'],
    ['by the rules', 1, {}, 'rules'],
  ])('are not used %s', async (_, nowMs, input, reasoner) => {
    const turn = await readAhead(nowMs, reasoner);
    expect(await turn(input)).toEqual([instant(nowMs), instant(nowMs)]);
  });

  it('start for only three services in a wide outage', () => {
    const [reads, started] = [new ReadAhead(() => 0), [] as string[]];
    for (const service of 'aabcdefghij') {
      const read = () => new Promise<never>(() => started.push(service));
      const { signal } = new AbortController();
      reads.start({ service, keepMs: 1, signal, sampled: {}, readState: read, listQueries: () => [], ask: read });
    }
    expect(started).toEqual(['a', 'b', 'c']);
  });
});
