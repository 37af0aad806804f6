import { describe, expect, it } from '@jest/globals';
import { createJsonLinesPrinter, createNarrativePrinter } from '../../../app/cli/narrative-printer.js';
import type { Screen } from '../../../app/cli/screen.js';
import { followTimeline } from '../../../app/cli/timeline.js';
import type { TicketRepository } from '../../../app/client/ticket-repository.js';
import { MedicError } from '../../../src/domain/errors.js';
import type { TimelineEvent } from '../../../src/domain/ticket/timeline.js';
import { KILLED_STORE, TIMELINE } from '../../support/killed-store.js';
import { createMockScreen } from './mock-screen.js';

type TimelineResponse = readonly TimelineEvent[] | Error;

/** Creates a mock ticket reader that returns these timeline responses in order. Its other methods reject. */
function createMockRepository(answers: readonly TimelineResponse[]): { repository: TicketRepository; asked: number[] } {
  const requestedOffsets: number[] = [];
  const unasked = () => Promise.reject(new Error('not asked'));
  const timeline = async (_id: unknown, after = 0) => {
    const answer = answers[requestedOffsets.push(after) - 1] ?? new Error('asked too often');
    if (answer instanceof Error) throw answer;
    return answer;
  };
  return {
    asked: requestedOffsets,
    repository: { resolve: unasked, list: unasked, status: unasked, ticket: unasked, archived: unasked, timeline },
  };
}

const [filed, ...others] = TIMELINE;

const createBriefPrinter = (screen: Screen) => createNarrativePrinter(screen, { depth: 'brief' });

describe('following a ticket', () => {
  it('prints new events until the ticket closes, and reports an outage once', async () => {
    const away = new MedicError('MEDIC_TEMPORAL_UNREACHABLE', 'no Temporal answers');
    const { repository, asked } = createMockRepository([[filed!], away, away, others]);
    const { screen, out } = createMockScreen();
    let outages = 0;
    const phase = await followTimeline(repository, KILLED_STORE.id, createBriefPrinter(screen), {
      onOutage: () => {
        outages += 1;
      },
    });
    expect([phase, outages, asked]).toEqual(['resolved', 1, [0, 1, 1, 1]]);
    expect(out()[0]).toContain('tikv/7 opened');
    expect(out().at(-1)).toContain('closed    resolved by medic');
  });

  it('prints each event as one line of JSON on request', async () => {
    const { screen, out } = createMockScreen();
    await followTimeline(
      createMockRepository([[filed!], others]).repository,
      KILLED_STORE.id,
      createJsonLinesPrinter(screen),
    );
    expect(out().map((line) => JSON.parse(line))).toEqual(TIMELINE);
  });

  it('waits for a ticket that was only just announced', async () => {
    const { repository } = createMockRepository([
      new MedicError('MEDIC_TICKET_UNKNOWN', 'there is no ticket tikv/7'),
      TIMELINE,
    ]);
    expect(await followTimeline(repository, KILLED_STORE.id, createBriefPrinter(createMockScreen().screen))).toBe(
      'resolved',
    );
  });

  it('stops at a requested phase even though the ticket is still open', async () => {
    const escalated: TimelineEvent = {
      seq: 2,
      at: KILLED_STORE.filedAt,
      type: 'moved',
      from: 'investigating',
      to: 'escalated',
      why: 'escalated',
      because: 'nothing fits',
    };
    const until = (phase: string) => phase === 'escalated';
    expect(
      await followTimeline(
        createMockRepository([[filed!, escalated]]).repository,
        KILLED_STORE.id,
        createBriefPrinter(createMockScreen().screen),
        {
          until,
        },
      ),
    ).toBe('escalated');
  });

  it('fails on a damaged archive instead of retrying', async () => {
    const { repository } = createMockRepository([new MedicError('MEDIC_ARCHIVE_UNREADABLE', 'tikv-7.json: no')]);
    await expect(
      followTimeline(repository, KILLED_STORE.id, createBriefPrinter(createMockScreen().screen)),
    ).rejects.toThrow('tikv-7.json: no');
  });
});
