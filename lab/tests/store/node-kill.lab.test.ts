import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { withLab } from '../../../tests/support/lab.js';
import { until } from '../../../tests/support/until.js';
import { createStoreClient, type StoreClient } from '../../store/client.js';
import { type Load, startLoad } from '../../store/load.js';
import { expandRecordedRows, extractKillTimes, type KillEvent, type KillRow, orderKillEvents } from './kill-rows.js';
import { createSampler, type Sampler } from './kill-sampler.js';

const TARGET = 'tikv-0';
/** How many times faster the lab runs than the real cluster that this test compares it with. */
const SCALE = 5;
/**
 * Maximum time between the store's last heartbeat and the kill. A recent heartbeat ensures that PD still considers the
 * store up while the other stores elect new leaders, as it did in the real cluster that this test compares against.
 */
const MAX_AGE_MS = 400;

/** A full lab can be slow to start while other tests are running. */
const test = withLab({ healthyWithinMs: 60_000 });
const rows: KillRow[] = [];
let client: StoreClient;
let load: Load;
let sampler: Sampler;
let healedAtS: number;

beforeAll(async () => {
  const { pd: members, stores } = test.lab.topology();
  const pd = members.map(({ clientUrl }) => clientUrl);
  client = createStoreClient({ pd, attemptMs: 400, giveUpMs: 6_000 });
  load = startLoad({ client, opsPerSecond: 60, regions: 24 });
  sampler = createSampler({ pd, load, stores, target: TARGET });
  await until('operations on every region', () => load.counters().ok >= 48 || undefined, {
    seen: () => load.counters(),
  });
  await until('a fresh heartbeat', isFresh, { everyMs: 20, deadlineMs: 10_000 });

  const killedAt = performance.now();
  const realSeconds = () => ((performance.now() - killedAt) / 1_000) * SCALE;
  const watch = async (what: string, done: (row: KillRow) => boolean, deadlineMs: number) =>
    until(what, async () => sample(realSeconds).then((row) => done(row) || undefined), {
      deadlineMs,
      everyMs: 40,
      seen: () => rows.slice(-3),
    });
  rows.push(await sampler.sample(-1));
  process.kill((await test.lab.inspect(TARGET)).pid!, 'SIGKILL');
  await watch('dead, with all leaders gone', ({ state, leaders }) => state === 'Disconnected' && leaders === 0, 30_000);
  await until('labd saw it exit', async () => (await test.lab.inspect(TARGET)).state === 'exited' || undefined);
  healedAtS = realSeconds();
  await test.lab.start(TARGET);
  await watch('back and calm', ({ state, isBusy, s }) => state === 'Up' && !isBusy && s > healedAtS + 10, 30_000);
  // Stop the load while the lab is still serving. Otherwise in-flight requests would wait until they time out.
  await load.stop();
}, 120_000);

afterAll(async () => {
  await load?.stop();
  client?.close();
});

async function isFresh(): Promise<true | undefined> {
  return (await sampler.heartbeatAgeMs()) < MAX_AGE_MS || undefined;
}

async function sample(realSeconds: () => number): Promise<KillRow> {
  const row = await sampler.sample(realSeconds());
  rows.push(row);
  return row;
}

const recording = JSON.parse(
  readFileSync(new URL('../../../tests/fixtures/tikv-recordings/node_kill.json', import.meta.url), 'utf8'),
);
const recordedOrder = orderKillEvents(extractKillTimes(expandRecordedRows(recording, '1'), recording.healed_at_s), 3);

describe('a killed simulated store, compared with the recording of a real one,', () => {
  it('shows every event of the recording', () => {
    const times = extractKillTimes(rows, healedAtS);
    const missing = recordedOrder.flat().filter((event) => times[event] === undefined);
    expect({ missing, times }).toEqual({ missing: [], times });
  });

  it('shows the events in the recorded order, where that order is deterministic', () => {
    const times = extractKillTimes(rows, healedAtS);
    const pairs = recordedOrder.flatMap((group, at) =>
      recordedOrder
        .slice(at + 1)
        .flatMap((later) => group.flatMap((a) => later.map((b): [KillEvent, KillEvent] => [a, b]))),
    );
    // Two events with the same time were seen in the same sample. Their order is unknown, so they do not count as
    // swapped.
    const swapped = pairs.filter(([a, b]) => times[a]! > times[b]!);
    expect({ swapped, times }).toEqual({ swapped: [], times });
  });

  it('has one pending peer for each leader that it lost, throughout the outage', () => {
    const led = rows[0]!.leaders;
    expect(led).toBe(6);
    const dead = rows.filter(({ s }) => s >= 0 && s < healedAtS);
    expect(dead.map(({ leaders, pending }) => leaders + pending)).toEqual(dead.map(() => led));
  });

  it('loses its leaders gradually', () => {
    expect(new Set(rows.filter(({ s }) => s < healedAtS).map(({ leaders }) => leaders)).size).toBeGreaterThan(2);
  });

  it('is never rated slow, because a refused connection is not a slow one', () => {
    expect(rows.filter(({ networkSlow, slowScore }) => networkSlow || slowScore !== 1)).toEqual([]);
  });

  it('is marked Up again only at its first heartbeat', () => {
    const beforeRestart = rows.findLast(({ s }) => s < healedAtS)!;
    const afterRestart = rows.filter(({ s }) => s >= healedAtS);
    const firstHeartbeat = afterRestart.find(({ lastHeartbeat }) => lastHeartbeat !== beforeRestart.lastHeartbeat);
    expect(firstHeartbeat).toMatchObject({ state: 'Up', isBusy: true });
    expect(afterRestart.find(({ state }) => state === 'Up')).toBe(firstHeartbeat);
  });
});
