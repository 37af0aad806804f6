import { expect, it, jest } from '@jest/globals';
import { instant, ticketId } from '../../../src/domain/ids.js';
import { beginStep, openSeenLog, type SeenChange } from '../../../src/evidence/seen-changes.js';
import { EMPTY_OUTCOME } from '../../../src/host/host.js';
import { watchDeploys } from '../../../src/source/watch-deploys.js';
import { openTestChangeLog } from '../../support/change-log.js';

const START_MS = Date.parse('2026-01-01T00:00:00Z');

function createRig() {
  const log = openTestChangeLog();
  const clock = { nowMs: START_MS, now: () => clock.nowMs, warn: (why: string) => expect(why).toBeUndefined() };
  const open = (service: string) => openSeenLog(log, { ...clock, environment: 'production', service });
  const see = (kind: SeenChange['kind'], parts: Partial<SeenChange> = {}): SeenChange[] => [
    { key: String(clock.nowMs), at: instant(clock.nowMs), kind, summary: kind, host: 'web-1', ...parts },
  ];
  return { log, clock, open, see };
}

it('credits what happens during a step to its ticket, but not what happens later or elsewhere', async () => {
  const { log, clock, open, see } = createRig();
  const [logSeen, ticket] = [open('shop'), ticketId('shop', 2)];
  const step = { key: 'step', environment: 'production', service: 'shop', host: 'web-1', ticket };
  const end = beginStep(log, step, clock);
  clock.nowMs += 5_000;
  const during = see('edit');
  await logSeen([...see('restart'), ...see('release'), ...see('restart', { host: 'web-2' })]);
  await end('repair: restart shop');
  clock.nowMs += 20_000;
  await open('shop')([...during, ...see('restart')]);
  expect((await log.listAll()).map((one) => `${one.kind} ${one.host} ${one.ticket}`).sort()).toEqual([
    'edit web-1 shop/2',
    'release web-1 shop/2',
    'repair web-1 shop/2',
    'restart web-1 undefined',
    'restart web-2 undefined',
  ]);
});

it('credits a step with no change of a neighbour, or of another environment', async () => {
  const { log, clock, open, see } = createRig();
  const step = { key: 'step', host: 'web-1' };
  beginStep(log, { ...step, environment: 'production', service: 'payroll', ticket: ticketId('payroll', 1) }, clock);
  beginStep(log, { ...step, environment: 'staging', service: 'shop', ticket: ticketId('shop', 1) }, clock);
  await open('shop')(see('release'));
  expect((await log.listAll()).map(({ summary, ticket }) => [summary, ticket])).toEqual([['release', undefined]]);
});

it('logs an edit once the store works again, however often it failed', async () => {
  const { log, clock, see } = createRig();
  let failures = 9;
  const record = (change) => (failures-- > 0 ? Promise.reject(new Error('disk full')) : log.record(change));
  const logSeen = openSeenLog({ ...log, record }, { ...clock, warn() {}, environment: 'production', service: 'shop' });
  const results = [];
  for (let n = 0; n < 10; n++) results.push(await logSeen(see('edit', { series: 'app.conf' })));
  expect(results).toEqual([...Array(9).fill(false), true]);
  expect(await log.listAll()).toMatchObject([{ summary: 'edit' }]);
});

it('holds up one reading briefly, and no further one, while the store hangs', async () => {
  jest.useFakeTimers();
  try {
    const { log, clock, see } = createRig();
    const list = jest.fn(() => new Promise<never>(() => {}));
    const logSeen = openSeenLog({ ...log, list }, { ...clock, environment: 'production', service: 'shop' });
    const first = logSeen(see('edit'));
    await jest.advanceTimersByTimeAsync(3_000);
    expect([await first, await logSeen(see('release'))]).toEqual([false, false]);
    expect(list).toHaveBeenCalledTimes(1);
  } finally {
    jest.useRealTimers();
  }
});

it('logs a reboot once for all the services on a host', async () => {
  const { log, open, see } = createRig();
  for (const service of ['shop', 'orders']) await open(service)(see('reboot', { isHostWide: true }));
  expect((await log.listAll()).map(({ service, host }) => [service, host])).toEqual([[undefined, 'web-1']]);
});

it('stops logging a crash loop, until it has been quiet for half an hour', async () => {
  const { log, clock, open, see } = createRig();
  const logSeen = open('shop');
  for (const minutes of [...Array(50).fill(5), 31]) {
    clock.nowMs += minutes * 60_000;
    await logSeen(see('restart', { series: 'process' }));
  }
  expect((await log.listAll()).map(({ summary }) => summary.includes('keeps changing'))).toEqual([
    false,
    true,
    false,
    false,
    false,
    false,
  ]);
});

it('logs a revision that was deployed while Medic was down, but not the first that it saw, even if a write fails', async () => {
  const { log, clock, open } = createRig();
  let stored: unknown = null;
  for (const revision of ['a', 'b', 'b'].map((digit) => digit.repeat(40))) {
    const host = {
      name: 'web-1',
      async run({ sink, command }: { sink?: (chunk: Buffer) => void; command: string }) {
        const text = command.includes('cat-file') ? `${revision} commit 1\n` : `${revision}\n`;
        sink?.(Buffer.from(text));
        return { ...EMPTY_OUTCOME, exitCode: 0, head: text, bytes: text.length };
      },
    };
    const logSeen = jest.fn(open('shop')).mockResolvedValueOnce(false);
    const watch = await watchDeploys({
      ...clock,
      source: { repository: '', running: 'version', configuration: [], schema: [] },
      places: { host, git: host },
      memory: {
        read: async () => stored,
        async write(value) {
          stored = value;
        },
      },
      logSeen,
      provenMs: 60_000,
      everyMs: 15_000,
    });
    await watch.poll('now');
    await watch.recordHealth(true);
    await watch.recordHealth(true);
    clock.nowMs += 600_000;
  }
  expect(await log.listAll()).toMatchObject([
    { revision: 'b'.repeat(40), previousRevision: 'a'.repeat(40), notBefore: instant(START_MS - 15_000) },
  ]);
});
