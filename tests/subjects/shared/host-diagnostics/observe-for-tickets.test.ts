import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import { EMPTY_OUTCOME } from '../../../../src/host/host.js';
import { inspectHosts } from '../../../../subjects/shared/host-diagnostics/observe-for-tickets.js';
import { observeProcesses } from '../../../../subjects/shared/processes/observe.js';

const NODES = ['a', 'b', 'c', 'd', 'e', 'f'];

/** Observes a service on mock hosts, which print nothing. It has already been sampled once, at time 0. */
async function setUp({ readMs = 0, inspectionMs = 0, silent = '' } = {}) {
  const world = { nowMs: 0, nodes: NODES, queried: [] as string[], isNeeded: true };
  const toHost = (name: string) => ({
    async run() {
      world.queried.push(name);
      await nextTurn();
      world.nowMs = Math.max(world.nowMs, inspectionMs);
      return { ...EMPTY_OUTCOME, exitCode: 0 };
    },
  });
  async function read() {
    const at = world.nowMs;
    world.nowMs += readMs;
    return { at, units: world.nodes.map((node) => ({ node, host: node, name: 'db', sudo: false })) };
  }
  const view = { find: (_, node) => ({ contact: node === silent ? 'silent' : 'serves' }), disk: {} };
  const observe = inspectHosts(read, view, {
    hosts: new Map([...NODES, 'new'].map((name) => [name, toHost(name)])),
    now: () => world.nowMs,
    sampleMs: 5_000,
    listMembers: () => [],
    isNeeded: () => world.isNeeded,
  });
  const routine = await observe('vitals');
  world.nowMs = 0;
  return { world, observe, routine };
}

describe('the inspection of hosts', () => {
  it('runs for a ticket, and never for a routine sample', async () => {
    const { world, observe, routine } = await setUp();
    expect([world.queried, routine.hosts]).toEqual([[], undefined]);
    expect(Object.keys((await observe('placement')).hosts)).toEqual(NODES);
    expect(world.queried).toEqual(NODES);
  });

  it('runs only while the service needs it, and for five minutes after that', async () => {
    const { world, observe } = await setUp();
    const isInspected = async (nowMs: number, isNeeded: boolean) => {
      Object.assign(world, { nowMs, isNeeded, queried: [] });
      await observe('placement');
      return world.queried.length > 0;
    };
    expect([await isInspected(0, false), await isInspected(0, true)]).toEqual([false, true]);
    expect([await isInspected(299_000, false), await isInspected(300_000, false)]).toEqual([true, false]);
  });

  it('covers the members of the new state if they have changed', async () => {
    const { world, observe } = await setUp();
    world.nodes = ['a', 'new'];
    expect(Object.keys((await observe('placement')).hosts)).toEqual(['a', 'new']);
  });

  it.each([
    ['keeps the cluster state if it is quick', { readMs: 100, inspectionMs: 9_000 }, 0],
    ['reads the cluster again if it is slow', { readMs: 100, inspectionMs: 16_000 }, 16_000],
    ['does not repeat a read that was just as slow', { readMs: 15_000, inspectionMs: 16_000 }, 0],
  ])('%s', async (_, times, readAt) => {
    const { observe } = await setUp(times);
    expect((await observe('placement')).at).toBe(readAt);
  });

  it.each([
    ['process-dead', []],
    ['link-flapping', ['f']],
    ['disk-full', ['f']],
    ['packet-filter', ['f', 'b', 'c', 'd']],
  ])('verifies a repair of %s on the hosts %j', async (cause, hosts) => {
    const { world, observe } = await setUp({ silent: 'a' });
    await observe('placement', undefined, { class: cause, target: 'f' });
    expect(world.queried).toEqual(hosts);
  });
});

it.concurrent.each([
  ['leaves out a slow host when another node is down', 'a', 'exited', false, false],
  ['leaves out a host that has just failed to answer', 'a', 'running', true, false],
  ['waits for a slow host that may be the cause', 'a', 'running', false, true],
  ["waits for the suspect's own host", 'b', 'exited', true, true],
])('%s', async (...[_, suspect, state, hasFailed, known]) => {
  const answer = { ...EMPTY_OUTCOME, exitCode: 0 };
  const slow = { run: async () => (hasFailed ? { ...EMPTY_OUTCOME, timedOut: true } : answer) };
  const hosts = new Map([
    ['a', { run: async () => answer }],
    ['b', slow],
  ]);
  const manager = { listStatusQueries: () => [{ host: 'b', command: 'true' }], parseOutput: () => null };
  await observeProcesses({ manager, hosts, clock: () => 0, timeoutMs: 1_000 });
  slow.run = () => sleep(2_500, answer);
  const read = async () => ({ units: ['a', 'b'].map((node) => ({ node, host: node, name: 'db' })) });
  const view = { find: () => ({ process: { known: true, value: { state } } }), disk: {} };
  const observe = inspectHosts(read, view, { hosts, now: () => 0, sampleMs: 5_000, listMembers: () => [] });
  const found = await observe('placement', undefined, undefined, undefined, [suspect]);
  expect(found.hosts).toMatchObject({ a: { known: true }, b: { known } });
});
