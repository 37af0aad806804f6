import { describe, expect, it } from '@jest/globals';
import { unavailableGap } from '../../../src/domain/monitor/reading.js';
import { findOutage, listNodeKinds } from '../../../src/subject/health.js';
import { LABCTL } from '../../../subjects/shared/processes/labctl.js';
import type { TikvState } from '../../../subjects/tikv/state.js';
import { createFleetTikv, createTikvSubject } from '../../../subjects/tikv/subject.js';
import { readHealth } from '../../support/health.js';
import { FAULT_SCENARIOS } from './fault-scenarios.js';
import {
  AT,
  buildKilledStatus,
  fact,
  healthy,
  justKilled,
  NO_RESPONSE,
  pdStore,
  REFUSED,
  reach,
  secondsAgo,
  withStore,
} from './states.js';

const LAB = createTikvSubject({ name: 'lab', manager: LABCTL, clientData: 'probes' });
const FLEET = createFleetTikv({ name: 'prod', units: () => [], hosts: [] });
const NO_ACCESS = unavailableGap('no access', { at: AT, source: 'test' });

/** A routine sample of a real cluster: no test reads, probe, hosts or list of regions. */
function fromOutside(): TikvState {
  const { health, ...rest } = healthy();
  const copies = fact({ fewestVoters: 3, mostVoters: 3, leadersOn: [[]] });
  return {
    ...rest,
    placement: NO_RESPONSE,
    health: {
      ...health,
      reads: NO_ACCESS,
      probe: NO_ACCESS,
      scheduling: { ...health.scheduling, copies },
      stores: health.stores.map((store) => ({ ...store, witness: NO_ACCESS })),
      pd: health.pd.map((member) => ({ ...member, witness: NO_ACCESS })),
    },
  };
}

const disconnect = (state: TikvState, index: number) =>
  withStore(state, `tikv-${index}`, {
    reach: REFUSED,
    pd: pdStore(`${index + 1}`, { state: 'Disconnected', lastHeartbeat: secondsAgo(30), leaders: 0, regions: 18 }),
  });

const getScenario = (name: string) => FAULT_SCENARIOS[name]?.getState({ waits: 0 }) as TikvState;

describe('the impact on TiKV', () => {
  it('counts a killed store as down while PD still reports it as Up', () => {
    const probe = fact({ regionsOk: 19, regionsFailed: 5, errors: {}, p50Ms: 2, p99Ms: 9, byStore: {} });
    expect(readHealth(LAB, justKilled(healthy({ probe })))).toMatchObject({
      clients: { tone: 'bad', text: 'Requests are failing on 5 of 24 regions.' },
      quorum: { tone: 'warning', text: '3 of 4 stores are up. One more down would lose quorum for up to 2 regions.' },
      tiles: { 'tikv-1': 'ok Up', 'tikv-2': 'bad Down' },
    });
  });

  it('counts the regions that have lost their quorum', () => {
    const state = withStore(justKilled(), 'tikv-3', { reach: REFUSED, witness: buildKilledStatus() });
    expect(readHealth(LAB, state).quorum).toEqual({
      tone: 'bad',
      text: '2 of 4 stores are up. Quorum is lost for 1 region.',
    });
  });

  it('reports the loss of the PD quorum', () => {
    expect(readHealth(LAB, getScenario('two_pds_down'))).toMatchObject({
      quorum: { tone: 'bad', text: '0 of 3 PD members are healthy. Quorum is lost.' },
      tiles: { 'pd-0': 'bad Down', 'pd-2': 'bad No quorum' },
    });
  });

  it('shows nodes as up without access to their hosts, and does not claim that clients are served', () => {
    const { clients, quorum, tiles } = readHealth(FLEET, fromOutside());
    expect([clients.tone, quorum.tone]).toEqual(['unknown', 'ok']);
    expect(new Set(Object.values(tiles))).toEqual(new Set(['ok Up', 'ok Leader']));
  });

  it('says that test reads succeed, unless regions outside the sample may have lost their majority', () => {
    const outside = fromOutside();
    const served = { ...outside, health: { ...outside.health, reads: healthy().health.reads } };
    const one = disconnect(served, 2);
    const tones = [served, one, disconnect(one, 3)].map((state) => readHealth(FLEET, state).clients.tone);
    expect(tones).toEqual(['ok', 'ok', 'bad']);
  });

  it("estimates the margin from PD's counts if the regions are not listed", () => {
    const one = disconnect(fromOutside(), 2);
    const two = disconnect(one, 3);
    const counted = { ...two, majorityLoss: fact({ regions: 12, stores: ['tikv-2', 'tikv-3'] }) };
    expect([one, two, counted].map((state) => readHealth(FLEET, state).quorum.text)).toEqual([
      '3 of 4 stores are up. One more down would lose quorum for up to 18 regions.',
      '2 of 4 stores are up. Quorum may be lost for up to 18 regions.',
      '2 of 4 stores are up. Quorum is lost for 12 regions.',
    ]);
    expect([one, two, counted].map((state) => readHealth(FLEET, state).clients.tone)).toEqual([
      'unknown',
      'bad',
      'bad',
    ]);
  });

  it('is not certain of a lost quorum if the stores only fail to answer Medic', () => {
    const silent = { reach: reach({ kind: 'silent', afterMs: 900, connected: false }) };
    const state = withStore(withStore(healthy(), 'tikv-2', silent), 'tikv-3', silent);
    expect(readHealth(LAB, state).quorum.text).toContain('may be lost');
  });

  it.each(Object.keys(FAULT_SCENARIOS))('shows no green tile for a node that fails a check after %s', (fault) => {
    const state = getScenario(fault);
    const failing = LAB.checks.flatMap(({ use, check }) => (use === 'files' ? check(state).broken : []));
    const { tiles } = readHealth(LAB, state);
    expect(failing.filter(({ target }) => tiles[target ?? '']?.startsWith('ok'))).toEqual([]);
  });
});

describe("TiKV's gauges", () => {
  it('start with what clients saw, and then the nodes that are up', () => {
    expect(readHealth(LAB, justKilled()).gauges.slice(0, 3)).toMatchObject([
      { title: 'Regions failing requests', value: 0 },
      { title: 'Client latency, p99', value: 9 },
      { title: 'Total nodes up', value: 6 },
    ]);
  });

  it('leave out values that are unknown or out of date', () => {
    const { gauges } = readHealth(FLEET, disconnect(fromOutside(), 2));
    expect(gauges[0]?.title).toBe('Total nodes up');
    const disks = gauges.filter(({ checks }) => checks.includes('store-has-space'));
    expect(disks.map(({ target }) => target)).toEqual(['tikv-0', 'tikv-1', 'tikv-3']);
  });

  it.each([4, 6, 200])('stay within 40 for %d stores', (count) => {
    const [store] = healthy().health.stores;
    const stores = Array.from({ length: count }, (_, index) => ({ ...store, name: `tikv-${index}` }));
    expect(readHealth(LAB, healthy({ stores } as Partial<TikvState['health']>)).gauges.length).toBeLessThanOrEqual(40);
  });
});

it('keeps tickets open while more stores are down than a region can lose, before PD can count the regions', () => {
  const one = disconnect(fromOutside(), 1);
  expect(findOutage(FLEET, one)).toBeNull();
  expect(findOutage(FLEET, disconnect(one, 2))).toMatchObject({ nodes: ['tikv-1', 'tikv-2'], isPending: true });
});

it('lists a store as permanent until PD has removed it', () => {
  const removed = withStore(fromOutside(), 'tikv-2', { pd: fact(null) });
  expect([fromOutside(), removed].map((state) => listNodeKinds(FLEET, state).get('tikv-2'))).toEqual([
    'permanent',
    undefined,
  ]);
});

it.each([
  [0, 9, 'ok', 'The measured requests succeed, with a p99 of 9 ms.'],
  [3, 9, 'warning', '3 of the last 103 measured requests failed.'],
  [0, 2_000, 'warning', 'Requests are slow, and may time out: p99 is 2000 ms.'],
])('speaks only of the measured requests, with %i failures and a p99 of %i ms', (failed, p99Ms, tone, text) => {
  const probe = fact({ regionsOk: 24, regionsFailed: 0, errors: {}, p50Ms: 2, p99Ms, byStore: {} });
  const clients = fact({ 'tikv-1': { now: { served: 100, failed, p50Ms: 2, p99Ms }, usual: null } });
  expect(readHealth(LAB, healthy({ probe, clients })).clients).toEqual({ tone, text });
});
