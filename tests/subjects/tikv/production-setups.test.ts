import { describe, expect, it } from '@jest/globals';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import { resolveAlertTarget } from '../../../subjects/tikv/checks/stores.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import type { ClusterHealth, PdStore, TikvState } from '../../../subjects/tikv/state.js';
import { listHypotheses } from '../../support/diagnosis.js';
import { fact, healthy, leadership, pdStore, REFUSED, RESPONDING, secondsAgo, withStore } from './states.js';

/** Lists every violation that would open a ticket, as `invariant target: message`. */
const listTicketViolations = (state: TikvState): string[] =>
  TIKV.checks
    .filter(({ use }) => use === 'files')
    .flatMap(({ name, check }) => check(state).broken.map(({ target, message }) => `${name} ${target}: ${message}`));

const withHealth = (health: Partial<ClusterHealth>): TikvState => healthy(health);
const withScheduling = (
  scheduling: Partial<ClusterHealth['scheduling']>,
  rest: Partial<ClusterHealth> = {},
): TikvState => withHealth({ scheduling: { ...healthy().health.scheduling, ...scheduling }, ...rest });

const UNAVAILABLE_READING = {
  known: false,
  reason: 'not available: no way',
  unavailable: true,
  observedAt: healthy().at,
  source: 'test',
} as const;
/** Returns the cluster state as seen without access to any host. */
const withoutHostAccess = (state: TikvState): TikvState => ({
  ...state,
  units: [],
  health: { ...state.health, stores: state.health.stores.map((store) => ({ ...store, witness: UNAVAILABLE_READING })) },
});

const DEAD = { state: 'Disconnected', lastHeartbeat: secondsAgo(30) } as const;
const withPd = (state: TikvState, index: number, changes: Partial<PdStore>, reach = RESPONDING): TikvState =>
  withStore(state, `tikv-${index}`, { pd: pdStore(String(index + 1), changes), reach });

describe('a store that holds nearly all leaders', () => {
  const alone = (scheduling: Partial<ClusterHealth['scheduling']> = {}, labels = {}) =>
    [0, 1, 2, 3].reduce(
      (state, index) =>
        withPd(
          state,
          index,
          index === 0 ? { leaders: 60, regions: 60, leaderScore: 60, labels } : { leaders: 1, leaderScore: 1 },
        ),
      withScheduling(scheduling),
    );
  const rules = (voters: number, leadersOn: readonly (readonly object[])[] = [[]]) => ({
    copies: fact({ fewestVoters: voters, mostVoters: voters, leadersOn }) as ClusterHealth['scheduling']['copies'],
  });

  it('is a violation unless regions have a single replica or no other store may hold leaders', () => {
    expect(listTicketViolations(alone(rules(3)))).toHaveLength(1);
    expect(listTicketViolations(alone(rules(1)))).toEqual([]);
    const here = [[{ key: 'zone', op: 'in', values: ['a'] }]];
    expect(listTicketViolations(alone(rules(3, here), { zone: 'a' }))).toEqual([]);
    expect(listTicketViolations(alone(rules(3, here), { zone: 'b' }))).toHaveLength(1);
  });

  it('does not mask the death of another store', () => {
    const names = listTicketViolations(withPd(alone(rules(1)), 2, DEAD)).map((line) => line.split(':')[0]);
    expect(names).toEqual(['store-up tikv-2']);
  });
});

describe('a leader eviction', () => {
  const evicting = (ids: readonly string[], seconds: number) =>
    withScheduling(
      { schedulers: fact(['evict-leader-scheduler']), held: fact({ 'evict-leader-scheduler': ids }) },
      {
        trends: {
          ...healthy().health.trends,
          heldSince: Object.fromEntries(ids.map((id) => [id, secondsAgo(seconds)])),
        },
      },
    );

  it('counts as part of a restart while it is recent and covers one store, which may stop in the meantime', () => {
    expect(listTicketViolations(evicting(['3'], 60))).toEqual([]);
    expect(listTicketViolations(withStore(evicting(['3'], 60), 'tikv-2', { reach: REFUSED }))).toEqual([]);
    expect(listTicketViolations(evicting(['3'], 1_000))).toHaveLength(1);
    expect(listTicketViolations(evicting(['2', '3'], 60))).toHaveLength(1);
  });

  it('does not suppress violations if another store stops or the evicted store does not come back', () => {
    expect(listTicketViolations(withStore(evicting(['3'], 60), 'tikv-1', { reach: REFUSED }))).toHaveLength(1);
    expect(listTicketViolations(withPd(evicting(['3'], 60), 2, DEAD, REFUSED))).toHaveLength(2);
  });
});

describe('paused balance schedulers', () => {
  const paused = ['balance-hot-region-scheduler', 'balance-leader-scheduler', 'balance-region-scheduler'];
  const candidate = (names: readonly string[]) => {
    const state = withoutHostAccess(withScheduling({ paused: fact(names) }));
    const found = listHypotheses(TIKV, 'moved-leaders', 'cluster', state).find(
      ({ cause }) => cause.class === 'scheduling-stopped',
    );
    return { found, says: found?.assess({ state, stateId: 'e1', getResponse: () => null }) };
  };

  it('are left alone when all are paused, as during a restore or import', () => {
    const { found, says } = candidate(paused);
    expect(found?.repair).toBeUndefined();
    expect(says).toMatchObject({
      status: 'supported',
      because: expect.stringMatching(/BR restore or TiDB Lightning import/),
    });
  });

  it('are resumed when only some are paused', () => {
    expect(candidate(paused.slice(0, 1)).found?.repair?.steps).toHaveLength(1);
  });
});

describe('a permanently lost store', () => {
  const DAY = 86_400;
  const about = (state: TikvState) =>
    (listHypotheses(TIKV, 'store-trouble', 'tikv-3', state) ?? []).map((candidate) => ({
      cause: candidate.cause.class,
      cure: candidate.repair?.title,
      because: candidate.assess({ state, stateId: 'e1', getResponse: () => null }).because,
    }));

  it('stays in removal, which is cancelled only for a live store', () => {
    const leaving = (seconds: number) =>
      withoutHostAccess(
        withPd(healthy(), 3, { state: 'Offline', lastHeartbeat: secondsAgo(seconds), regions: 37 }, REFUSED),
      );
    const [first, ...others] = about(leaving(DAY));
    expect(others).toMatchObject([{ cause: 'pd-stale', cure: undefined }]);
    expect(first).toEqual({
      cause: 'store-offline',
      cure: undefined,
      because:
        'PD reports tikv-3 as Offline, with 37 regions left to move, and the store is down (no heartbeat for 24 h): let the removal continue, and check the regions that have not moved yet',
    });
    expect(about(leaving(1)).find(({ cause }) => cause === 'store-offline')?.cure).toBe('cancel the removal of tikv-3');
  });

  it('is the target of the down peer violation, so that no separate ticket opens', () => {
    const dead = withPd(healthy(), 3, { state: 'Offline', lastHeartbeat: secondsAgo(DAY), regions: 37 });
    const regions = { ...dead.health.regions, downPeer: fact(37), downOn: fact({ 4: 37 }) };
    const lines = listTicketViolations({ ...dead, health: { ...dead.health, regions } }).map(
      (line) => line.split(':')[0],
    );
    expect(lines).toEqual(['store-up tikv-3', 'regions-no-down-peer tikv-3']);
  });

  it('only needs to be deleted from PD once it holds no regions', () => {
    const gone = withoutHostAccess(
      withPd(healthy(), 3, { state: 'Down', lastHeartbeat: secondsAgo(3 * DAY), regions: 0, leaders: 0 }, REFUSED),
    );
    expect(listTicketViolations(withStore(gone, 'tikv-3', { reach: UNAVAILABLE_READING }))).toEqual([
      "store-up tikv-3: tikv-3 is Down (last heartbeat 3 d ago) and has no regions: if the store's host is permanently gone, remove the store from PD (`pd-ctl store delete 4`)",
    ]);
    expect(about(gone).map(({ cause }) => cause)).toEqual(['store-offline', 'pd-stale']);
  });
});

describe('stores that lose their heartbeats together', () => {
  const silent = [0, 1, 2].reduce((state, index) => withPd(state, index, DEAD), healthy());

  it('raise one violation if they are the majority, with PD as the candidate cause while they respond', () => {
    expect(listTicketViolations(silent)).toEqual([
      'store-up cluster: PD is missing heartbeats from 3 stores at once, but 3 of those stores respond to Medic: the problem is PD itself or connectivity to PD',
    ]);
    const [first] = listHypotheses(TIKV, 'together', 'cluster', silent) ?? [];
    expect(first?.assess({ state: silent, stateId: 'e1', getResponse: () => null })).toMatchObject({
      status: 'supported',
    });
  });

  it('are reported as a share of all stores if they do not respond to Medic either', () => {
    const down = [0, 1, 2].reduce((state, index) => withPd(state, index, DEAD, REFUSED), healthy());
    expect(listTicketViolations(down)).toContain(
      'store-reachable cluster: 3 of 4 stores are not responding on their status ports',
    );
  });

  it('raise separate violations if they are not the majority', () => {
    const two = [0, 1].reduce((state, index) => withPd(state, index, DEAD), healthy());
    expect(listTicketViolations(two)).toHaveLength(2);
  });
});

describe('an alert based on a PD count', () => {
  const alert = (name: string): Violation => ({
    invariant: `alert:${name}`,
    target: 'pd-1',
    severity: 'critical',
    message: '',
    fingerprint: 'x',
    since: healthy().at,
  });
  const lost = withPd(healthy(), 2, DEAD, REFUSED);

  it('targets the lost store rather than PD', () => {
    expect(resolveAlertTarget(alert('PD_cluster_lost_connect_tikv_nums'), lost)).toBe('tikv-2');
    expect(resolveAlertTarget(alert('PD_cluster_lost_connect_tikv_nums'), healthy())).toBeNull();
    expect(resolveAlertTarget(alert('PD_cluster_low_space'), lost)).toBeNull();
    expect(resolveAlertTarget(alert('PD_etcd_write_disk_latency'), lost)).toBe('pd-1');
  });
});

describe('a TiFlash', () => {
  const flash = { labels: { engine: 'tiflash' }, leaders: 0, leaderScore: 0 };

  it('is identified as TiFlash when it fails, with the impact of its loss, and does not block work on other stores', () => {
    const dead = withPd(healthy(), 3, { ...flash, ...DEAD }, REFUSED);
    expect(listTicketViolations(dead)).toEqual([
      expect.stringMatching(/^store-reachable tikv-3: .*this store runs TiFlash: no Raft voter is lost/),
      expect.stringMatching(/^store-up tikv-3: .*this store runs TiFlash: no Raft voter is lost/),
    ]);
  });
});

describe('an unreadable PD', () => {
  it('is reported even if none of its members was ever directly reachable', () => {
    const proxyFailure = { ...UNAVAILABLE_READING, reason: 'proxy: no answer' };
    const state = withHealth({
      pd: healthy().health.pd.map((member) => ({ ...member, reach: UNAVAILABLE_READING, quorum: UNAVAILABLE_READING })),
      leadership: proxyFailure,
    });
    expect(listTicketViolations(state)).toEqual([
      'pd-quorum pd: Medic cannot read from PD, so the state of this cluster is unknown (proxy: no answer)',
    ]);
    expect(listTicketViolations({ ...state, health: { ...state.health, leadership: leadership() } })).toEqual([]);
  });

  it('has a member reported when PD itself marks that member unhealthy', () => {
    const [first, ...others] = healthy().health.pd;
    const unhealthyMember = {
      ...first!,
      reach: UNAVAILABLE_READING,
      quorum: fact({ healthy: false, reason: 'unhealthy according to PD' }),
    };
    expect(listTicketViolations(withHealth({ pd: [unhealthyMember, ...others] }))).toEqual([
      'pd-members pd-0: pd-0 is unhealthy according to PD',
    ]);
  });
});
