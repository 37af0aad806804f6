import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { type BudgetClientOptions, createBudgetClient, readLedger } from '../../app/budget/budget-client.js';
import { createJournaledBudget, restoreBudgetFromJournal } from '../../app/budget/instance-budget.js';
import { fetchHistoryText } from '../../app/client/history.js';
import { replay } from '../../app/replay/replay.js';
import type { BudgetNotice } from '../../src/domain/budget/budget-notice.js';
import type { Ceilings } from '../../src/domain/budget/ceilings.js';
import { EXPIRY_MS } from '../../src/domain/budget/ledger.js';
import { EMPTY_LEDGER, type Ledger } from '../../src/domain/budget/ledger-state.js';
import type { BudgetPort, Reservation, ReserveResult, Settlement } from '../../src/domain/budget/reservation.js';
import { instant, ticketId } from '../../src/domain/ids.js';
import { createSpendingJournal } from '../../src/evidence/spending-journal.js';
import { BUDGET_ID, type BudgetInput, MESSAGES } from '../../workflows/contract.js';
import { createTemporaryFolder } from '../app/instance/process/temporary.js';
import { withTemporal } from '../support/temporal.js';
import { until } from '../support/until.js';

/** Configure the server to suggest continue-as-new after 100 history events instead of 4,000. */
const temporal = withTemporal({ config: { 'limit.historyCount.suggestContinueAsNew': '100' } });

const USD = 1_000_000;
const CEILINGS: Ceilings = { monthUsd: 50, agents: { triage: 40 }, ticketUsd: 2, warnAt: 0.8 };
const call = (id: string, micros: number, ticket = 1): Reservation => ({
  id,
  ticket: ticketId('tikv', ticket),
  agent: 'triage',
  model: 'm',
  micros,
});
const used = (id: string, micros: number): Settlement => ({ id, outcome: { kind: 'used', micros } });
const thisMonth = () => new Date().toISOString().slice(0, 7);

interface Budget {
  readonly notices: BudgetNotice[];
  readonly queue: string;
  /** Creates another budget client with its own spending limits. */
  client(options?: Partial<Omit<BudgetClientOptions, 'ceilings'>> & { ceilings?: () => Ceilings }): BudgetPort;
  ledger(): Promise<Ledger>;
  /** Returns the amounts spent and reserved this month. */
  sums(): Promise<[number, number]>;
}

function createBudgetHarness(queue: string, notices: BudgetNotice[]): Budget {
  const ledger = async () => (await readLedger(temporal.client)) ?? EMPTY_LEDGER;
  return {
    notices,
    queue,
    ledger,
    client: ({ ceilings = () => CEILINGS, ...rest } = {}) =>
      createBudgetClient({
        client: temporal.client,
        taskQueue: queue,
        ceilings: async () => ceilings(),
        now: Date.now,
        ...rest,
      }),
    sums: async () => {
      const month = (await ledger()).books.months[thisMonth()];
      return [month?.spent ?? 0, month?.reserved ?? 0];
    },
  };
}

function withBudget<T>(work: (budget: Budget) => Promise<T>, queue?: string): Promise<T> {
  const notices: BudgetNotice[] = [];
  const tellBudget = async (notice: BudgetNotice) => void notices.push(notice);
  return temporal.withWorker({ tellBudget }, (own) => work(createBudgetHarness(own, notices)), { queue });
}

const listRunIds = async () => {
  const seen: string[] = [];
  for await (const { runId } of temporal.client.workflow.list({ query: `WorkflowId = "${BUDGET_ID}"` }))
    seen.push(runId);
  return seen.length;
};

/** Only one budget workflow can run at a time, so each test must terminate the one that it started. */
afterEach(async () => {
  await temporal.client.workflow.getHandle(BUDGET_ID).terminate('end of a test');
});

describe('the budget', () => {
  it('starts with the first reservation, and reserves and settles each call idempotently', async () => {
    await withBudget(async (harness) => {
      const port = harness.client();
      for (let n = 0; n < 3; n += 1) expect(await port.reserve(call('r.1', 500_000))).toEqual({ granted: true });
      expect(await harness.sums()).toEqual([0, 500_000]);
      for (let n = 0; n < 3; n += 1) await port.settle(used('r.1', 120_000));
      expect(await harness.client().reserve(call('r.1', 500_000))).toEqual({ granted: true });
      expect(await harness.sums()).toEqual([120_000, 0]);
      const described = await temporal.client.workflow.getHandle(BUDGET_ID).describe();
      expect(await described.staticSummary()).toBe('spending and limits for paid model calls');
    });
  });

  it('does not grant the last dollar to two clients at once', async () => {
    await withBudget(async (harness) => {
      const ceilings = () => ({ ...CEILINGS, monthUsd: 1 });
      const clients = [harness.client({ ceilings }), harness.client({ ceilings })];
      const answers = await Promise.all(
        Array.from({ length: 12 }, (_, n) => clients[n % 2]?.reserve(call(`race.${n}`, 300_000, n + 1))),
      );
      expect(answers.filter((answer) => answer?.granted)).toHaveLength(3);
      expect(await harness.sums()).toEqual([0, 900_000]);
    });
  });

  it('keeps totals, earlier answers and in-flight calls across continue-as-new, without double counting', async () => {
    await withBudget(async (harness) => {
      const ceilings = () => ({ ...CEILINGS, ticketUsd: 50 });
      const [one, two] = [harness.client({ ceilings }), harness.client({ ceilings })];
      const before = await listRunIds();
      expect(await one.reserve(call('early', 10))).toEqual({ granted: true });
      const refused = await one.reserve(call('big', 60 * USD));
      for (let n = 0; n < 60; n += 1) {
        await Promise.all([one.reserve(call(`a.${n}`, 1_000)), two.reserve(call(`b.${n}`, 1_000))]);
        await Promise.all([
          one.settle(used(`a.${n}`, 100)),
          two.settle(used(`b.${n}`, 100)),
          two.settle(used(`b.${n}`, 100)),
        ]);
      }
      expect((await listRunIds()) - before).toBeGreaterThan(2);
      expect(await harness.sums()).toEqual([12_000, 10]);
      expect(await one.reserve(call('early', 10))).toEqual({ granted: true });
      expect(await two.reserve(call('big', 1))).toEqual(refused);
      expect(await one.reserve(call('a.59', 1_000))).toEqual({ granted: true });
      await one.settle(used('a.59', 100));
      await one.settle(used('early', 7));
      expect(await harness.sums()).toEqual([12_007, 0]);
      expect((await harness.ledger()).counts).toMatchObject({ granted: 121, strays: 0 });
    });
  });

  it('is rebuilt from the journal when its database is lost, so a restart does not reset spending', async () => {
    const home = createTemporaryFolder();
    const journal = createSpendingJournal({ home });
    const now = () => instant(Date.now());
    const options = { getInitialState: () => restoreBudgetFromJournal(journal, now()) };
    await withBudget(async (harness) => {
      const port = createJournaledBudget({ budget: harness.client(options), journal, now: Date.now });
      await port.reserve(call('k.1', 1_500_000));
      await port.settle(used('k.1', 400_000));
      await port.reserve(call('k.2', 1_000_000));
      expect(await port.reserve(call('k.3', 900_000))).toMatchObject({ granted: false, ceiling: 'ticket' });
      await temporal.client.workflow.getHandle(BUDGET_ID).terminate('its database is gone');
      appendFileSync(join(home, 'spending', `${thisMonth()}.jsonl`), '{"at":"2026-');

      const again = createJournaledBudget({ budget: harness.client(options), journal, now: Date.now });
      expect(await again.reserve(call('k.4', 700_000))).toMatchObject({ granted: false, ceiling: 'ticket' });
      expect(await harness.sums()).toEqual([400_000, 1_000_000]);
      expect(await again.reserve(call('k.1', 1))).toEqual({ granted: true });
      expect(await harness.sums()).toEqual([400_000, 1_000_000]);
      await again.settle(used('k.2', 100_000));
      expect(await again.reserve(call('k.5', 700_000))).toEqual({ granted: true });
    });
  });

  it('applies the ceilings of the current configuration immediately', async () => {
    await withBudget(async (harness) => {
      let ticketUsd = 1;
      const port = harness.client({ ceilings: () => ({ ...CEILINGS, ticketUsd }) });
      expect(await port.reserve(call('c.1', 2 * USD))).toMatchObject({ granted: false, ceiling: 'ticket' });
      ticketUsd = 3;
      expect(await port.reserve(call('c.2', 2 * USD))).toEqual({ granted: true });
      ticketUsd = 2;
      expect(await port.reserve(call('c.3', 1))).toMatchObject({ granted: false, ceiling: 'ticket' });
      expect((await harness.ledger()).ceilings).toEqual({ ...CEILINGS, ticketUsd: 2 });
    });
  });

  it('sends each notice once, even across continue-as-new', async () => {
    await withBudget(async (harness) => {
      const port = harness.client({ ceilings: () => ({ ...CEILINGS, monthUsd: 1, agents: {} }) });
      await port.reserve(call('n.0', 900_000));
      await port.settle(used('n.0', 900_000));
      for (let n = 1; n < 60; n += 1) await port.reserve(call(`n.${n}`, 200_000));
      await until('both notices', () => (harness.notices.length >= 2 ? true : undefined), {
        seen: () => harness.notices,
      });
      expect(harness.notices).toEqual([
        {
          kind: 'warning',
          text: `80% of the 1.00 USD budget for the month ${thisMonth()} has been spent: 0.9000 USD.`,
        },
        {
          kind: 'reached',
          text: expect.stringContaining('A model call was refused: not enough is left of the 1.00 USD budget'),
        },
      ]);
      expect((await harness.ledger()).counts.refused.month).toBe(59);
    });
  });

  it('makes the same decisions when its history is replayed', async () => {
    await withBudget(async (harness) => {
      const port = harness.client({ ceilings: () => ({ ...CEILINGS, monthUsd: 1, agents: {} }) });
      for (let n = 0; n < 6; n += 1) {
        await port.reserve(call(`p.${n}`, 300_000));
        await port.settle(used(`p.${n}`, 290_000));
      }
      await until('both notices', () => (harness.notices.length >= 2 ? true : undefined), {
        seen: () => harness.notices,
      });
      const text = await fetchHistoryText(temporal.client, BUDGET_ID);
      expect(text).toContain('tellBudget');
      await replay({ text, source: 'budget', workflowId: BUDGET_ID, onEvent: () => {} });
    });
  });

  it('rejects malformed requests with an error code and leaves no trace in its history', async () => {
    await withBudget(async (harness) => {
      const port = harness.client();
      await port.reserve(call('m.1', 1));
      const length = async () => (await temporal.client.workflow.getHandle(BUDGET_ID).describe()).historyLength;
      const before = await length();
      await expect(port.reserve(call('m.2', 0.5))).rejects.toMatchObject({
        code: 'MEDIC_BUDGET_SHAPE',
        message: '`micros` must be a non-negative integer, in millionths of a dollar',
      });
      await expect(
        port.settle({ id: 'm.1', outcome: { kind: 'paid' } } as unknown as Settlement),
      ).rejects.toMatchObject({
        code: 'MEDIC_BUDGET_SHAPE',
      });
      await expect(
        temporal.client.workflow.getHandle(BUDGET_ID).executeUpdate(MESSAGES.reserve, { args: [null] }),
      ).rejects.toMatchObject({ cause: { type: 'MEDIC_BUDGET_SHAPE', nonRetryable: true } });
      expect(await length()).toBe(before);
      expect(await harness.sums()).toEqual([0, 1]);
    });
  });

  it("never sees a model's prompts or responses", async () => {
    await withBudget(async (harness) => {
      const port = harness.client();
      await port.reserve(call('h.1', 5));
      await port.settle(used('h.1', 3));
      const { events } = await temporal.client.workflow.getHandle(BUDGET_ID).fetchHistory();
      const payloads = (events ?? []).flatMap((event) => [
        ...(event.workflowExecutionUpdateAcceptedEventAttributes?.acceptedRequest?.input?.args?.payloads ?? []),
      ]);
      const bodies = payloads.map(({ data }) => JSON.parse(Buffer.from(data ?? []).toString()));
      expect(bodies).toEqual([{ reservation: call('h.1', 5), ceilings: CEILINGS }, used('h.1', 3)]);
    });
  });
});

describe('a budget without a worker', () => {
  it('is unreachable, and runs each request once when a worker returns, however often it is retried', async () => {
    const queue = 'test-budget-restart';
    await withBudget(async (harness) => {
      expect(await harness.client().reserve(call('w.1', 500_000))).toEqual({ granted: true });
    }, queue);
    const clientWithoutWorker = createBudgetHarness(queue, []).client({ tryMs: 400, giveUpMs: 1_500 });
    await expect(clientWithoutWorker.settle(used('w.1', 100_000))).rejects.toMatchObject({
      code: 'MEDIC_BUDGET_UNREACHABLE',
      message: expect.stringContaining('the budget workflow did not respond to `settle` (w.1.settle.used)'),
    });
    await expect(clientWithoutWorker.reserve(call('w.2', 300_000))).rejects.toMatchObject({
      code: 'MEDIC_BUDGET_UNREACHABLE',
    });
    await withBudget(async (harness) => {
      const port = harness.client();
      expect(await port.reserve(call('w.2', 300_000))).toEqual({ granted: true });
      await port.settle(used('w.1', 100_000));
      expect(await harness.sums()).toEqual([100_000, 300_000]);
      expect((await harness.ledger()).counts).toMatchObject({ granted: 2, strays: 0 });
    }, queue);
  });
});

describe('a call that is never settled', () => {
  /** Starts a budget workflow in which a model call reserved $1 at time `at` and never reported its actual cost. */
  const begun = (queue: string, at: string, month: string) => {
    const account = { spent: 0, reserved: USD };
    const counts = { calls: 1, refused: 0, lost: 0, found: 0, overruns: 0 };
    const ledger: Ledger = {
      ...EMPTY_LEDGER,
      ceilings: CEILINGS,
      books: {
        months: { [month]: { ...account, ...counts, agents: { triage: account } } },
        tickets: { 'tikv/1': { ...account, at } },
        days: {},
      },
      open: [{ id: 'lost', ticket: 'tikv/1', agent: 'triage', micros: USD, at }],
    };
    const carried: BudgetInput = { carried: { v: 1, ledger, untold: [] } };
    return temporal.client.workflow.start('budget', { workflowId: BUDGET_ID, taskQueue: queue, args: [carried] });
  };
  const expired = (harness: Budget) =>
    until('the call to expire', async () => ((await harness.ledger()).unknown.length === 1 ? true : undefined));

  it('counts at its worst-case cost once it expires, until its settlement arrives', async () => {
    await withBudget(async (harness) => {
      await begun(harness.queue, instant(Date.now() - EXPIRY_MS + 6_000), thisMonth());
      expect(await harness.sums()).toEqual([0, USD]);
      await expired(harness);
      expect(await harness.sums()).toEqual([USD, 0]);
      await harness.client().settle(used('lost', 200_000));
      await harness.client().settle(used('lost', 300_000));
      expect(await harness.sums()).toEqual([200_000, 0]);
    });
  });

  it('is booked and corrected in the month in which it began, separately from the current month', async () => {
    await withBudget(async (harness) => {
      await begun(harness.queue, '2026-01-31T23:59:00.000Z', '2026-01');
      await expired(harness);
      const ceilings = () => ({ ...CEILINGS, monthUsd: 1 });
      expect(await harness.client({ ceilings }).reserve(call('new', USD, 2))).toEqual({
        granted: true,
      } satisfies ReserveResult);
      await harness.client().settle(used('lost', 200_000));
      const { months } = (await harness.ledger()).books;
      expect(months['2026-01']).toMatchObject({ spent: 200_000, reserved: 0 });
      expect(months[thisMonth()]).toMatchObject({ spent: 0, reserved: USD });
    });
  });
});
