import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { printTicketLog } from '../../../app/cli/ticket-log.js';
import { logTicketEvent } from '../../../app/worker/ticket-log.js';
import { instant, ticketId } from '../../../src/domain/ids.js';
import type { Phase, Transition } from '../../../src/domain/ticket/phases.js';
import type { TimelineEventData } from '../../../src/domain/ticket/timeline.js';
import { withHome } from '../../src/evidence/home.js';
import { TIMELINE } from '../../support/killed-store.js';
import { until } from '../../support/until.js';
import { createMockScreen } from './mock-screen.js';

const move = (why: Transition, to: Phase) => ({ type: 'moved', from: 'filed', to, why, because: 'a\nb' }) as const;

const EVENTS: readonly TimelineEventData[] = [
  TIMELINE.find(({ type }) => type === 'filed')!,
  move('dispatched', 'investigating'),
  move('needsPerson', 'awaiting-approval'),
  { type: 'asked', proposal: 1, question: '#1 start tikv-0', expiresAt: null },
  move('reopened', 'investigating'),
  move('escalated', 'escalated'),
  move('taken', 'escalated'),
  move('proven', 'resolved'),
];

describe('a running Medic', () => {
  it('prints one line for each stage of a ticket that matters to a person, but none from an earlier run', () =>
    withHome(async (home) => {
      const log = (number: number, at = Date.now()) => {
        for (const [seq, event] of EVENTS.entries())
          logTicketEvent(home, ticketId('tikv', number), { ...event, seq, at: instant(at) });
      };
      await mkdir(join(home, 'logs'));
      log(1, 0);
      log(2);
      const { screen, out } = createMockScreen();
      const stop = printTicketLog(home, screen);
      for (const number of [3, 3, 4]) log(number);
      await until('the last ticket', () => out().find((line) => line.includes('tikv/4 resolved'))).finally(stop);
      const stages = ['opened (high)', 'needs approval', 'reopened', 'escalated', 'taken', 'resolved'];
      expect(out().flatMap((line) => /^\S+ ticket +(.*?):/.exec(line)?.[1] ?? [])).toEqual(
        [2, 3, 4].flatMap((number) => stages.map((stage) => `tikv/${number} ${stage}`)),
      );
    }));
});
