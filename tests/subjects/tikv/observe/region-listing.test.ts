import { describe, expect, it } from '@jest/globals';
import { known } from '../../../../src/domain/monitor/reading.js';
import type { PdClient } from '../../../../subjects/tikv/observe/pd-client.js';
import { storesSchema } from '../../../../subjects/tikv/observe/pd-schemas.js';
import { observeRegionListing } from '../../../../subjects/tikv/observe/region-listing.js';
import { createReplicaRulesQuery } from '../../../../subjects/tikv/observe/replica-rules.js';
import { fact, healthy } from '../pictures.js';

const SEEN = { at: healthy().at, source: 'test' };
const hex = (key: number) => key.toString(16).toUpperCase().padStart(8, '0');
const region = (key: number) => ({
  id: key + 1,
  end_key: hex(key + 1),
  peers: [1, 2, 3].map((store_id) => ({ id: store_id, store_id })),
});

/** A PD with so many regions. It reads keys in hex, or as they are, as its version does. */
function pdWith(total: number, { readsHex = true } = {}) {
  const asked: string[] = [];
  const pd: PdClient = {
    ask: async ({ path }) => {
      asked.push(path);
      const { pathname, searchParams } = new URL(path, 'http://pd');
      if (/\/(store|check)\//.test(pathname)) return answer({ regions: [region(7)] });
      const key = readsHex
        ? (searchParams.get('key') ?? '')
        : Buffer.from(unescape(/key=([^&]*)/.exec(path)?.[1] ?? ''), 'latin1').toString('hex');
      const from = key === '' ? 0 : Number.parseInt(key, 16);
      const count = Math.min(Number(searchParams.get('limit')), total - from);
      return answer({ regions: Array.from({ length: count }, (_, index) => region(from + index)) });
    },
    askMember: async () => ({ kind: 'refused', why: 'refused' }),
  };
  return { pd, asked };
}

const answer = (body: object) => ({ kind: 'answered', node: 'pd-0', status: 200, body: JSON.stringify(body) }) as const;

const storesIn = (states: readonly string[], regions = 900) =>
  known(
    storesSchema.parse({
      stores: states.map((state_name, index) => ({
        store: { id: index + 1, address: `kv-${index}:20160`, state_name },
        status: { region_count: regions },
      })),
    }),
    SEEN,
  );

const look = (pd: PdClient, total: number, states: readonly string[], changes: object = {}) =>
  observeRegionListing({
    reader: { pd, clock: Date.now },
    version: 'v8.5.5',
    stores: storesIn(states),
    regions: { ...healthy().vitals.regions, total: fact(total) },
    scheduling: {
      ...healthy().vitals.scheduling,
      copies: fact({ fewestVoters: 3, mostVoters: 3, leadersOn: [[]] }),
    },
    ...changes,
  });

const amiss = (downPeer: number) => ({
  regions: { ...healthy().vitals.regions, total: fact(200_000), downPeer: fact(downPeer) },
});

describe('who holds what', () => {
  it.each([
    ['v8.5.5', true],
    ['v6.5.0', false],
  ])('is listed by pages, with keys as PD %s reads them', async (version, readsHex) => {
    const { pd, asked } = pdWith(2_500, { readsHex });
    const held = await look(pd, 2_500, ['Up'], { version });
    expect(held.known && new Set(held.value.list.regions.map(({ id }) => id)).size).toBe(2_500);
    expect(asked).toHaveLength(3);
  });

  it('is not asked beyond 5,000 regions while every store is Up and nothing is amiss', async () => {
    const { pd, asked } = pdWith(200_000);
    expect(await look(pd, 200_000, ['Up', 'Up'])).toMatchObject({
      value: { list: { regions: [] }, others: { kind: 'at-full-strength', count: 200_000, voters: 3 } },
    });
    expect(asked).toEqual([]);
  });

  it('is not asked while all that is amiss is one store that is not Up: the others hold two current copies', async () => {
    const { pd, asked } = pdWith(200_000);
    expect(await look(pd, 200_000, ['Up', 'Down', 'Up'])).toMatchObject({
      value: { list: { regions: [] }, others: { kind: 'at-full-strength', count: 200_000, voters: 3 } },
    });
    expect(asked).toEqual([]);
  });

  it('is asked of the one store that is not Up once more is amiss, and of none when there are two', async () => {
    const { pd, asked } = pdWith(200_000);
    expect(await look(pd, 200_000, ['Up', 'Down'], amiss(1))).toMatchObject({
      value: { others: { kind: 'elsewhere', store: '2' } },
    });
    expect(asked).toEqual(['/pd/api/v1/regions/store/2']);
    expect(await look(pd, 200_000, ['Down', 'Down'])).toMatchObject({ known: false });
    expect(asked).toHaveLength(1);
  });

  it('is asked of the regions with a peer amiss, as far as PD counts few, and the others are at full strength', async () => {
    const { pd, asked } = pdWith(200_000);
    expect(await look(pd, 200_000, ['Up', 'Up'], amiss(1))).toMatchObject({
      value: { list: { regions: [{ id: '8' }] }, others: { kind: 'at-full-strength', count: 199_999 } },
    });
    expect(asked).toEqual(['/pd/api/v1/regions/check/down-peer']);
    expect(await look(pd, 200_000, ['Up', 'Up'], amiss(30_000))).toMatchObject({
      reason: 'not available: 30000 of 200000 regions have a peer amiss: too many to be listed',
    });
    expect(asked).toHaveLength(1);
  });

  it('is not asked of a TiFlash that is down: it never votes', async () => {
    const { pd, asked } = pdWith(200_000);
    const stores = storesIn(['Up', 'Down']);
    const columns = { labels: [{ key: 'engine', value: 'tiflash' }] };
    Object.assign(stores.value.stores[1]?.store ?? {}, columns);
    expect(await look(pd, 200_000, [], { stores })).toMatchObject({ value: { others: { kind: 'at-full-strength' } } });
    expect(asked).toEqual([]);
  });

  it('stays unknown where PD would have to write too many regions at once', async () => {
    const { pd, asked } = pdWith(2_000_000);
    const stores = storesIn(['Up', 'Down'], 60_000);
    expect(await look(pd, 2_000_000, [], { stores, ...amiss(1) })).toMatchObject({
      known: false,
      reason: 'not available: the 60000 regions of store 2, which is Down, are too many',
    });
    expect(asked).toEqual([]);
  });
});

describe('the rules on copies', () => {
  const rules = (list: unknown) => {
    const pd: PdClient = {
      ask: async ({ path }) => answer((path.endsWith('/rules') ? list : { 'max-replicas': 5 }) as object),
      askMember: async () => ({ kind: 'refused', why: 'refused' }),
    };
    return createReplicaRulesQuery({ pd, clock: () => 0 })('vitals');
  };

  it('add up for one range, without learners; without rules `max-replicas` counts', async () => {
    const zone = [{ key: 'zone', op: 'in', values: ['a'] }];
    const rule = (role: string, count: number, rest = {}) => ({ group_id: 'pd', role, count, ...rest });
    expect(
      await rules([
        rule('leader', 1, { label_constraints: zone }),
        rule('follower', 2),
        rule('learner', 1, { group_id: 'tiflash' }),
      ]),
    ).toMatchObject({ value: { fewestVoters: 3, mostVoters: 3, leadersOn: [zone] } });
    expect(await rules([])).toMatchObject({ value: { fewestVoters: 5, leadersOn: [[]] } });
  });
});
