import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import type { Command } from '../../../pd/state.js';
import { STATS } from '../samples.js';
import { createSeededRandom, ModelCluster, type ModelRegion, SEED } from './model-cluster.js';

const SECOND = 200;
/**
 * Number of steps in PD's longest scheduling operation, which moves a leader's replica to another store. In these
 * tests, each step times out within 600 s.
 */
const MAX_STEPS = 5;
const STORES = [1, 2, 3, 4, 5];

type StoreEvent = 'kill' | 'revive' | 'report-down' | 'offline' | 'up' | 'evict' | 'busy';

/** A cluster event. At most one store is dead at a time, so that every region keeps a majority. */
type Event =
  | { readonly kind: StoreEvent; readonly store: number }
  | { readonly kind: 'pass'; readonly seconds: number };

const event: fc.Arbitrary<Event> = fc.oneof(
  fc.record({
    kind: fc.constantFrom<StoreEvent[]>('kill', 'revive', 'report-down', 'offline', 'up', 'evict', 'busy'),
    store: fc.constantFrom(...STORES),
  }),
  fc.record({ kind: fc.constant('pass' as const), seconds: fc.integer({ min: 1, max: 6 }) }),
);

const arbitraryScenario = fc.record({
  seed: fc.integer(),
  deaf: fc.double({ min: 0, max: 0.5, noNaN: true }),
  events: fc.array(event, { maxLength: 12 }),
});

describe('scheduling under any sequence of events', () => {
  it('never gives a region two operators, never loses a majority of voters, and finishes every operator', () => {
    fc.assert(
      fc.property(arbitraryScenario, ({ seed, deaf, events }) => {
        const random = createSeededRandom(seed);
        const cluster = new ModelCluster({ layout: SEED, stores: 5, random, shouldExecute: () => random() >= deaf });
        const breaches: string[] = [];
        cluster.onRegion = (region) => breaches.push(...listSafetyViolations(region));
        for (const each of events) {
          applyEvent(cluster, each);
          const regions = cluster.scheduling.operators.map(({ regionId }) => regionId);
          if (new Set(regions).size !== regions.length) breaches.push(`two operators: ${regions.join()}`);
        }
        const before = BigInt(cluster.nowMs) * 1_000_000n;
        for (let steps = 0; steps <= MAX_STEPS; steps += 1) cluster.skipTime(700 * SECOND);
        const endless = cluster.scheduling.operators.filter(({ createdNs }) => createdNs <= before);
        expect([breaches, endless]).toEqual([[], []]);
      }),
      { numRuns: 40 },
    );
  });
});

/**
 * Lists a region's safety violations: fewer than three voters (in either the old or the new configuration, during a
 * membership change), two peers on one store, or an invalid leader.
 */
function listSafetyViolations({ region, leader }: ModelRegion): string[] {
  const { peers } = region;
  const [before, after] = [
    peers.filter(({ role }) => role === 'Voter' || role === 'DemotingVoter'),
    peers.filter(({ role }) => role === 'Voter' || role === 'IncomingVoter'),
  ];
  const faults: string[] = [];
  if (before.length < 3 || after.length < 3)
    faults.push(`region ${region.id} has too few voters: ${JSON.stringify(peers)}`);
  if (new Set(peers.map(({ storeId }) => storeId)).size !== peers.length)
    faults.push(`region ${region.id} twice on a store`);
  const leads = peers.find(({ storeId }) => storeId === leader);
  if (leader !== null && (leads === undefined || leads.role === 'Learner'))
    faults.push(`region ${region.id} led by none`);
  return faults;
}

function applyEvent(cluster: ModelCluster, each: Event): void {
  switch (each.kind) {
    case 'pass':
      return cluster.advanceTime(each.seconds * SECOND);
    case 'kill':
      if (cluster.dead.length === 0) cluster.kill(each.store);
      return;
    case 'revive':
      return cluster.revive(each.store);
    case 'report-down':
      if (!cluster.dead.includes(each.store)) return;
      cluster.skipTime(1_900 * SECOND);
      return cluster.reportDown(each.store);
    case 'busy':
      return void cluster.stats.set(each.store, { ...STATS, isBusy: !cluster.stats.get(each.store)?.isBusy });
    case 'evict':
      return cluster.applyCommands({
        kind: 'schedule',
        schedulers: [...cluster.state.schedulers, { type: 'evict-leader', disable: false, storeIds: [each.store] }],
      });
    case 'offline':
    case 'up':
      return cluster.applyCommands(...changeStoreState(cluster, { kind: each.kind, store: each.store }));
  }
}

/**
 * Returns the commands that set a store Offline or Up. Returns none if the store is Tombstone, which PD treats as
 * permanent, or if taking the store Offline would leave fewer than four stores Up.
 */
function changeStoreState(
  cluster: ModelCluster,
  { kind, store }: { kind: 'offline' | 'up'; store: number },
): Command[] {
  const up = cluster.storeIds.filter((id) => cluster.store(id).state === 'Up');
  if (cluster.store(store).state === 'Tombstone' || (kind === 'offline' && up.length <= 4)) return [];
  const change =
    kind === 'offline'
      ? ({ state: 'Offline', nodeState: 'Removing' } as const)
      : ({ state: 'Up', nodeState: 'Serving' } as const);
  return [{ kind: 'change-store', storeId: store, change }];
}
