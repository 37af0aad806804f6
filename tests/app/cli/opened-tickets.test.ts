import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { printOpenedTickets } from '../../../app/cli/opened-tickets.js';
import { recordOpenedTicket } from '../../../app/worker/opened-tickets.js';
import { instant, ticketId } from '../../../src/domain/ids.js';
import { withHome } from '../../src/evidence/home.js';
import { TIMELINE } from '../../support/killed-store.js';
import { until } from '../../support/until.js';
import { createMockScreen } from './mock-screen.js';

describe('a running Medic', () => {
  it('prints each ticket once as it opens, but none from an earlier run', () =>
    withHome(async (home) => {
      const open = async (number: number, at = Date.now()) => {
        for (const event of TIMELINE)
          await recordOpenedTicket(
            home,
            event.type === 'filed' ? { ...event, ticket: ticketId('tikv', number), at: instant(at) } : event,
          );
      };
      await mkdir(join(home, 'logs'));
      await open(1, 0);
      await open(2);
      const { screen, out } = createMockScreen();
      const stop = printOpenedTickets(home, screen);
      for (const number of [3, 3, 4]) await open(number);
      await until('the last ticket', () => out().find((line) => line.includes('tikv/4 opened'))).finally(stop);
      expect(out().flatMap((line) => /tikv\/\d opened \(high\): tikv-0/.exec(line)?.[0].slice(0, 6) ?? [])).toEqual([
        'tikv/2',
        'tikv/3',
        'tikv/4',
      ]);
    }));
});
