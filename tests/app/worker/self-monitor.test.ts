import { describe, expect, it } from '@jest/globals';
import { pino } from 'pino';
import { createSelfMonitor } from '../../../app/worker/self-monitor.js';
import type { BudgetView } from '../../../src/domain/budget/budget-view.js';
import type { SelfProblem } from '../../../src/domain/monitor/self-monitor.js';
import type { Notification } from '../../../src/domain/ticket/notification.js';
import { until } from '../../support/until.js';

const HOUR = 3_600_000;
const STUCK: SelfProblem = { about: 'workflows', of: ['desk/tikv'], text: '1 workflow cannot go on' };

/** Runs `work` with a worker's self-monitoring, polling every 5 ms on a fake clock. */
async function overseen(
  work: (room: Awaited<ReturnType<typeof room>>) => Promise<void>,
  kept: { value: unknown } = { value: null },
): Promise<void> {
  const it = await room(kept);
  const end = new AbortController();
  const running = it.oversight.run(end.signal);
  try {
    await work(it);
  } finally {
    end.abort();
    await running;
  }
}

async function room(kept: { value: unknown }) {
  const none = null as SelfProblem | null;
  const it = { now: 1_000 * HOUR, failures: 0, stuck: none, store: none, state: 'open', looks: 0, each: () => {} };
  const told: Partial<Notification>[] = [];
  const oversight = createSelfMonitor({
    subjects: ['east', 'west'],
    countTaskFailures: async () => {
      it.looks += 1;
      it.each();
      return it.failures;
    },
    findStuckWorkflows: async () => it.stuck,
    store: { getProblem: () => it.store },
    budget: async () => ({ total: { state: it.state }, agents: [] }) as unknown as BudgetView,
    outbox: {
      enqueue: async ({ kind, about, over, text }) => {
        told.push({ kind, text: text.split('\n')[0], ...(about && { about }), ...(over && { over }) });
      },
    },
    memory: {
      read: async () => {
        if (it.store) throw new Error('it is away');
        return kept.value;
      },
      write: async (value) => {
        kept.value = value;
      },
    },
    log: pino({ level: 'silent' }),
    now: () => it.now,
    everyMs: 5,
  });
  const heard = (count: number) => until(`${count} notices`, () => (told.length >= count ? told : undefined));
  return Object.assign(it, { told, oversight, heard });
}

describe('worker self-monitoring', () => {
  it('reports a subject that is not being sampled, and its recovery', () =>
    overseen(async (it) => {
      it.each = () => {
        it.now += 20_000;
        it.oversight.recordSample('west');
      };
      expect(await it.heard(1)).toEqual([
        { kind: 'trouble', about: 'watch', text: '1 of 2 subjects are not being monitored: east' },
      ]);
      it.each = () => it.oversight.recordSample('east');
      expect(await it.heard(2)).toMatchObject([{}, { about: 'watch', over: true }]);
    }));

  it('does not mistake a machine suspend for an unsampled subject', () =>
    overseen(async (it) => {
      it.now += HOUR;
      await until('some looks', () => (it.looks > 5 ? true : undefined));
      expect(it.told).toEqual([]);
    }));

  it('reports an unwritable store, although its own state is stored there, and its recovery', () =>
    overseen(async (it) => {
      it.store = { about: 'store', of: ['s3://medic'], text: 'the store takes nothing' };
      await it.heard(1);
      expect(it.oversight.isResolved({ about: 'store' })).toBe(false);
      it.store = null;
      expect(await it.heard(2)).toEqual([
        { kind: 'trouble', about: 'store', text: 'the store takes nothing' },
        { kind: 'trouble', about: 'store', over: true, text: 'resolved: the store takes nothing' },
      ]);
      expect(it.oversight.isResolved({ about: 'store' })).toBe(true);
    }));

  it('reports a stuck workflow once after a task fails, and its recovery', () =>
    overseen(async (it) => {
      it.stuck = STUCK;
      it.failures = 3;
      await it.heard(1);
      expect(it.oversight.isResolved({ about: 'workflows' })).toBe(false);
      it.stuck = null;
      expect(await it.heard(2)).toEqual([
        { kind: 'trouble', about: 'workflows', text: '1 workflow cannot go on' },
        { kind: 'trouble', about: 'workflows', over: true, text: 'resolved: 1 workflow cannot go on' },
      ]);
      expect(it.oversight.isResolved({ about: 'workflows' })).toBe(true);
    }));

  it('resolves a problem that it reported before a restart', () =>
    overseen(
      async ({ heard }) => {
        expect(await heard(1)).toMatchObject([{ about: 'workflows', over: true }]);
      },
      { value: { troubles: [STUCK], budgetMs: null } },
    ));

  it('resolves a budget notification once paid calls are allowed again, after at least an hour', () => {
    const kept = { value: { troubles: [], budgetMs: 998 * HOUR } };
    return overseen(async ({ heard, oversight }) => {
      expect(await heard(1)).toMatchObject([{ kind: 'budget', over: true }]);
      await oversight.recordBudgetNotice();
      expect(oversight.isResolved({})).toBe(false);
    }, kept);
  });
});
