import { describe, expect, it } from '@jest/globals';
import { checkPresence } from '../../chaos/run.js';
import type { TestMedic } from '../support/medic.js';

/** Tests rollback on a full Medic instance. */
export function defineRollbackTests(medic: TestMedic): void {
  describe('an abort with rollback', () => {
    it("restores each of PD's previous limits once, and ends the ticket", async () => {
      await medic.waitUntilIdle();
      // Loading the command's modules can take longer than the verification that the abort has to interrupt.
      await medic.runCli('abort', 'tikv/999', '--reason', 'there is no such ticket');
      const before = medic.journal();
      const injection = await medic.inject('store_limit_strangled', { pick: 'named', name: 'tikv-1' });
      const truth = async () => checkPresence(injection);
      const ticket = await medic.waitForNextTicket();
      await medic.waitForEvent(ticket, 'the first proof sample', (e) => e.type === 'sampled');
      expect(await truth()).toBe('gone');
      const abort = await medic.runCli('abort', ticket, '--undo', '--reason', 'we want it so');
      expect(abort).toMatchObject({ exitCode: 0, stderr: '' });
      expect(await medic.result(ticket)).toMatchObject({ phase: 'aborted' });
      expect(await truth()).toBe('present');
      const ran = medic.journal().filter((entry) => !before.includes(entry));
      expect(ran.map((entry) => entry.split('.').slice(2).join('.')).sort()).toEqual([
        '1.1',
        '1.undo',
        '2.1',
        '2.undo',
      ]);
      await medic.heal(injection);
    }, 240_000);
  });
}
