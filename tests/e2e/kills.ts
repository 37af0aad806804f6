import { describe, expect, it } from '@jest/globals';
import { freeze } from '../../bench/durability/freeze.js';
import type { TargetSelector } from '../../chaos/protocol.js';
import type { TicketId } from '../../src/domain/ids.js';
import { getDispatcherId, MESSAGES } from '../../workflows/contract.js';
import { slowDownLabctl, type TestMedic } from '../support/medic.js';
import { until } from '../support/until.js';

const selectStore = (n: number): TargetSelector => ({ pick: 'named', name: `tikv-${n}` });
/** Tests that a full Medic instance survives the death of any of its processes. */
export function defineKillTests(medic: TestMedic): void {
  const countStarts = async (node: string) => (await medic.running.lab.inspect(node)).starts;

  /**
   * Asserts that the repair ran once: the simulated cluster counts one more process start, and the host recorded one
   * new command.
   */
  async function expectRepairedOnce(
    ticket: TicketId,
    { node, starts, journal }: { node: string; starts: number; journal: readonly string[] },
  ): Promise<void> {
    expect(await medic.result(ticket)).toMatchObject({
      phase: 'resolved',
      proof: { result: 'healthy', causeGone: true },
    });
    expect((await countStarts(node)) - starts).toBe(1);
    expect(medic.journal().filter((entry) => !journal.includes(entry))).toHaveLength(1);
  }

  async function beforeKill(node: string) {
    await medic.waitUntilIdle();
    return { node, starts: await countStarts(node), journal: medic.journal() };
  }

  /** Freezes the Temporal server, the worker, the lab and all its nodes, to simulate a laptop going to sleep. */
  async function sleepOfAll(ms: number): Promise<void> {
    const thaw = freeze(Object.values(medic.running.processes()));
    try {
      const end = Date.now() + ms;
      await until('the end of the sleep', () => Date.now() >= end || undefined, { deadlineMs: 2 * ms, everyMs: 250 });
    } finally {
      thaw();
    }
  }

  async function untilJournalled(known: readonly string[]): Promise<void> {
    await until('the command to be journalled', () => medic.journal().find((e) => !known.includes(e)), {
      deadlineMs: 60_000,
    });
  }

  describe('a worker killed with -9', () => {
    it('during the investigation, and again during verification, still resolves the ticket with one repair', async () => {
      const was = await beforeKill('tikv-0');
      const restore = slowDownLabctl(medic.running.labDir, 'inspect', 2);
      await medic.kill(selectStore(0));
      const ticket = await medic.waitForNextTicket();
      await medic.waitForEvent(ticket, 'its first turn', (e) => e.type === 'thought');
      await medic.killChild('worker');
      restore();
      await medic.waitForEvent(ticket, 'the first proof sample', (e) => e.type === 'sampled');
      await medic.killChild('worker');
      await expectRepairedOnce(ticket, was);
      await medic.recordHistory('worker-killed-while-investigating', ticket);
    }, 240_000);

    it('before and after getting the lease acts once, even if Temporal dies during verification', async () => {
      const was = await beforeKill('tikv-1');
      const dispatcherHandle = medic.running.client.workflow.getHandle(getDispatcherId('tikv'));
      await dispatcherHandle.signal(MESSAGES.freeze, { by: 'test', reason: 'to stand at the gate' });
      await medic.kill(selectStore(1));
      const ticket = await medic.waitForNextTicket();
      await medic.waitForEvent(ticket, 'the shut gate', (e) => e.type === 'gate' && !e.granted);
      expect(await countStarts('tikv-1')).toBe(was.starts);
      await medic.killChild('worker');
      // The action observes the cluster once more before it runs. Slow down that observation, so that the test can kill
      // the worker while it is in progress.
      const restore = slowDownLabctl(medic.running.labDir, 'ps', 0.4);
      await dispatcherHandle.signal(MESSAGES.unfreeze, { by: 'test' });
      await medic.waitForEvent(ticket, 'the open gate', (e) => e.type === 'gate' && e.granted);
      await medic.killChild('worker');
      restore();
      await medic.waitForEvent(ticket, 'the first proof sample', (e) => e.type === 'sampled');
      // Temporal restarts with its database intact.
      await medic.killChild('temporal');
      await expectRepairedOnce(ticket, was);
      await medic.recordHistory('worker-killed-at-the-gate', ticket);
    }, 240_000);

    it('during the action lets it finish, checks it without a rerun, and survives a hang in verification', async () => {
      const was = await beforeKill('tikv-2');
      const restore = slowDownLabctl(medic.running.labDir, 'start', 4);
      await medic.kill(selectStore(2));
      const ticket = await medic.waitForNextTicket();
      await medic.waitForEvent(ticket, 'the open gate', (e) => e.type === 'gate' && e.granted);
      await untilJournalled(was.journal);
      await medic.killChild('worker');
      await medic.waitForEvent(ticket, 'the first proof sample', (e) => e.type === 'sampled');
      await sleepOfAll(6_000);
      await expectRepairedOnce(ticket, was);
      restore();
      await medic.recordHistory('worker-killed-during-the-act', ticket);
      const acted = (await medic.repository.timeline(ticket)).flatMap((e) => (e.type === 'acted' ? [e.outcome] : []));
      expect(acted).toEqual(['unknown']);
    }, 240_000);
  });
}
