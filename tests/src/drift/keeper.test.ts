import { expect, it } from '@jest/globals';
import { listFailingTargets, SnapshotKeeper } from '../../../src/drift/snapshot/keeper.js';
import type { Snapshot } from '../../../src/drift/snapshot/snapshot.js';
import type { Baseline } from '../../../src/drift/snapshot/store.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import { buildBaseline, buildSnapshot } from './snapshots.js';

const NODE: NodeDescription = {
  name: 'a',
  role: 'app',
  host: 'a',
  sudo: false,
  runner: { kind: 'unknown' },
  isUp: true,
  addresses: [],
};

/**
 * Runs a `SnapshotKeeper` on a virtual clock, with a sample every 5 s and a snapshot every 300 s. A snapshot becomes
 * the baseline once the node has stayed healthy for 120 s.
 */
function createRig() {
  const rig = {
    nowMs: 0,
    taken: 0,
    hostFactsAfterMs: 0,
    isBehind: false,
    isAlertOpen: false,
    onHost: buildSnapshot({ files: { '/app.conf': 'first' } }) as Snapshot | null,
    stored: null as Baseline | null,
    edit(text: string, parts: Parameters<typeof buildSnapshot>[0] = {}) {
      rig.onHost = buildSnapshot({ files: { '/app.conf': text }, ...parts });
    },
    read: () => [rig.stored?.atStart, rig.stored?.latest].map((snapshot) => snapshot?.lines['/app.conf']?.[0]),
    async pass(seconds: number, { failing = [] as string[], node = NODE, others = [] } = {}) {
      for (let passed = 0; passed < seconds; passed += 5) {
        keeper.onSample([node, ...others], new Set(failing));
        await keeper.waitUntilIdle();
        rig.nowMs += 5_000;
      }
    },
  };
  const keeper = new SnapshotKeeper({
    store: {
      read: async () => rig.stored,
      write: async (_, baseline) => {
        rig.stored = baseline;
      },
    },
    takeSnapshot: async (_, hostFactsAfterMs) => {
      rig.hostFactsAfterMs = hostFactsAfterMs;
      rig.taken += 1;
      return rig.onHost;
    },
    limit: (task) => task(),
    isBehind: () => rig.isBehind,
    isAlertOpen: async () => rig.isAlertOpen,
    getIntervalMs: () => 300_000,
    settleMs: 120_000,
    now: () => rig.nowMs,
    warn: () => {},
  });
  return { rig, keeper };
}

it('takes the first snapshot at the first healthy sample, and then one in each interval', async () => {
  const { rig } = createRig();
  await rig.pass(60, { failing: ['a'] });
  await rig.pass(60, { node: { ...NODE, isUp: false } });
  expect(rig.taken).toBe(0);

  await rig.pass(5);
  expect(rig.read()).toEqual(['first', 'first']);
  await rig.pass(600);
  expect(rig.taken).toBe(3);
});

it('postpones all but the first snapshot while the worker is behind, though not for ever', async () => {
  const { rig } = createRig();
  rig.isBehind = true;
  await rig.pass(1_100);
  expect(rig.taken).toBe(1);
  await rig.pass(200);
  expect(rig.taken).toBe(2);
});

it('names a healthy node whose snapshots keep failing, until one succeeds', async () => {
  const { rig, keeper } = createRig();
  rig.onHost = null;
  await rig.pass(5);
  expect(keeper.listMissing()).toEqual([]);
  await rig.pass(60);
  expect(keeper.listMissing()).toEqual(['a']);
  rig.edit('readable');
  await rig.pass(300);
  expect(keeper.listMissing()).toEqual([]);
});

it.each(['a', 'cluster'])('discards a snapshot if %s fails soon after it', async (target) => {
  const { rig } = createRig();
  await rig.pass(295);
  rig.edit('faulty');
  await rig.pass(90);
  await rig.pass(120, { failing: [target] });

  expect(rig.taken).toBe(2);
  expect(rig.read()).toEqual(['first', 'first']);
});

it('keeps the files that the process started with until it has restarted and stayed healthy', async () => {
  const { rig } = createRig();
  await rig.pass(5);
  rig.edit('edited');
  await rig.pass(1_030);
  expect(rig.read()).toEqual(['first', 'edited']);

  rig.edit('edited', { runId: 'run-2' });
  const node = { ...NODE, runId: 'new' };
  await rig.pass(60, { node });
  expect(rig.read()).toEqual(['first', 'edited']);
  await rig.pass(70, { node });
  expect(rig.read()).toEqual(['edited', 'edited']);
});

it('does not assume that a process loaded a file that was edited after it started', async () => {
  const { rig } = createRig();
  const inode = { type: 'file', number: '1', sizeBytes: 1, bornAtMs: 0, modifiedAtMs: 0, changedAtMs: 0 };
  rig.edit('first', { inodes: { '/app.conf': inode } });
  await rig.pass(5);
  rig.edit('edited', { runId: 'run-2', inodes: { '/app.conf': { ...inode, changedAtMs: 2_000_000 } } });
  await rig.pass(600);

  expect(rig.read()).toEqual(['first', 'edited']);
});

it('keeps the baseline while a repair is verified against it', async () => {
  const { rig, keeper } = createRig();
  await rig.pass(5);
  await rig.pass(5, { failing: ['a'] });
  rig.edit('other', { runId: 'run-2' });
  for (let sample = 0; sample < 10; sample++) {
    await rig.pass(60);
    keeper.holdBaseline('a');
  }
  expect(rig.read()).toEqual(['first', 'first']);

  await rig.pass(130);
  expect(rig.read()).toEqual(['other', 'other']);
});

it('retries an unreadable host less and less often', async () => {
  const { rig } = createRig();
  rig.onHost = null;
  await rig.pass(600);

  expect(rig.taken).toBe(7);
  expect(rig.stored).toBeNull();
});

it('counts a node as failing before its grace period ends, but not for a risk', () => {
  const broken = [{ target: 'a', severity: 'high', message: '', risk: 'latent' }] as const;

  expect([...listFailingTargets([{ invariant: 'x', known: true, broken, pending: ['b'] }])]).toEqual(['b']);
});

it('keeps to the snapshot schedule after Medic restarts', async () => {
  const { rig } = createRig();
  rig.nowMs = Date.parse(buildSnapshot().at) + 100_000;
  rig.stored = buildBaseline(buildSnapshot());

  await rig.pass(195);
  expect(rig.taken).toBe(0);
  await rig.pass(10);
  expect(rig.taken).toBe(1);
});

it('remembers a recovery, so that the errors of an earlier incident are left out of the next one', async () => {
  const { rig, keeper } = createRig();
  await rig.pass(5);
  await rig.pass(5, { failing: ['a'] });
  rig.edit('first', { at: '2026-02-02T00:00:00.000Z' });
  await rig.pass(10, { node: { ...NODE, runId: 'new' } });
  await rig.pass(5, { failing: ['a'] });

  expect(keeper.getHealthHistory('a')).toMatchObject({
    lastHealthyAtMs: 15_000,
    recovery: { at: '2026-02-02T00:00:00.000Z' },
  });
});

it('takes no extra snapshots of a node that flaps without restarting', async () => {
  const { rig } = createRig();
  for (let flap = 0; flap < 10; flap++) {
    await rig.pass(10);
    await rig.pass(5, { failing: ['a'] });
  }
  expect(rig.taken).toBe(1);

  await rig.pass(125);
  expect(rig.taken).toBe(2);
});

it('takes a new snapshot after a switchover, even though the process has not restarted', async () => {
  const { rig } = createRig();
  await rig.pass(10);
  rig.edit('follows the new primary');
  await rig.pass(130, { node: { ...NODE, role: 'replica' } });
  expect(rig.read()[1]).toBe('follows the new primary');
});

it('keeps the baseline of a node for an hour after a node that depends on it has failed', async () => {
  const { rig } = createRig();
  const client = { ...NODE, name: 'b', role: 'client', dependsOn: ['app'] };
  await rig.pass(5, { others: [client] });
  rig.edit('bans b');
  await rig.pass(3_000, { others: [client], failing: ['b'] });
  expect(rig.read()).toEqual(['first', 'first']);
  await rig.pass(1_200, { others: [client], failing: ['b'] });
  expect(rig.read()).toEqual(['first', 'bans b']);
});

it('accepts no facts that a neighbour read from the host before the node recovered', async () => {
  const { rig } = createRig();
  await rig.pass(30, { node: { ...NODE, isUp: false } });
  await rig.pass(5);
  expect([rig.taken, rig.hostFactsAfterMs]).toEqual([1, 30_000]);
});

it.each([
  ['opens after the snapshot', [320, 200]],
  ['closes before the snapshot would be accepted', [200, 150]],
])("does not accept a changed node if an alert's ticket %s", async (_, [beforeS, openS]) => {
  const { rig } = createRig();
  await rig.pass(5);
  rig.edit('broken');
  await rig.pass(beforeS);
  rig.isAlertOpen = true;
  await rig.pass(openS);
  rig.isAlertOpen = false;
  rig.edit('corrected');
  await rig.pass(550 - beforeS - openS);
  expect(rig.read()[1]).toBe('first');
  await rig.pass(300);
  expect(rig.read()[1]).toBe('corrected');
});

it("discards a waiting snapshot when an alert's ticket verifies a repair", async () => {
  const { rig, keeper } = createRig();
  await rig.pass(5);
  rig.edit('broken');
  await rig.pass(320);
  rig.isAlertOpen = true;
  keeper.holdBaseline('a');
  rig.isAlertOpen = false;
  await rig.pass(200);
  expect(rig.read()[1]).toBe('first');
});
