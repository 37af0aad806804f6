import type { Gauge } from '../../src/domain/monitor/health.js';
import { getValueOrNull } from '../../src/domain/monitor/reading.js';
import { toGauge, toNodeGauges } from '../../src/subject/health-report.js';
import { sumRequests } from './state/clients.js';
import { getFreeRatio } from './state/free-space.js';
import { getPdStoreView, hasRecentHeartbeat } from './state/pd-store-view.js';
import { getTestReads } from './state/reads.js';
import type { TikvState } from './state.js';

export function listClientGauges(state: TikvState): readonly Gauge[] {
  const { health } = state;
  const [probe, reads] = [getValueOrNull(health.probe), getTestReads(state)];
  const regionsFailed = probe?.regionsFailed ?? (reads && (reads.failed?.regions ?? 0));
  const stores = Object.values((health.clients && getValueOrNull(health.clients)) ?? {});
  const { served, failed } = sumRequests(stores);
  const p99Ms = health.clients ? Math.max(...stores.flatMap(({ now }) => now.p99Ms ?? [])) : probe?.p99Ms;
  return [
    ...toGauge({ title: 'Failed requests', unit: '%', checks: 'any' }, (100 * failed) / (served + failed)),
    ...toGauge({ title: 'Regions failing requests', unit: '', checks: 'any' }, regionsFailed),
    ...toGauge({ title: 'Client latency, p99', unit: 'ms', checks: 'any' }, p99Ms),
  ];
}

export const listClusterGauges = (state: TikvState): readonly Gauge[] => [
  ...listRegionGauges(state),
  ...listStoreGauges(state),
];

function listRegionGauges({ health: { regions } }: TikvState): readonly Gauge[] {
  const count = (title: string, check: string, value: number | null) =>
    toGauge({ title, unit: '', checks: [check] }, value);
  const [total, withLeader] = [getValueOrNull(regions.total), getValueOrNull(regions.withLeader)];
  const leaderless = total === null || withLeader === null ? null : Math.max(0, total - withLeader);
  return [
    ...count('Regions without a leader', 'regions-have-leader', leaderless),
    ...count('Regions with a pending peer', 'regions-no-pending-peer', getValueOrNull(regions.pendingPeer)),
    ...count('Regions with a down peer', 'regions-no-down-peer', getValueOrNull(regions.downPeer)),
  ];
}

function listStoreGauges(state: TikvState): readonly Gauge[] {
  const { trends, probe, clients } = state.health;
  const stores = state.health.stores.map((store) => {
    const view = getPdStoreView(state, store);
    const listed = view.kind === 'listed' && view.store.state !== 'Tombstone' ? view : undefined;
    // PD keeps the last values that a silent store reported.
    const reported = hasRecentHeartbeat(state, view) ? listed?.store : undefined;
    return { name: store.name, listed, reported };
  });
  const silentMs = Math.max(...stores.flatMap(({ listed }) => listed?.silentMs ?? []));
  const slowness = ['store-not-slow', 'leaders-fast', 'clients-served'];
  const networkScores = stores.flatMap(({ reported }) =>
    reported ? [1, ...Object.values(reported.networkSlowScores)] : [],
  );
  return [
    ...toNodeGauges({ title: 'Disk used', unit: '%', checks: ['store-has-space'] }, stores, ({ reported }) => {
      const free = reported ? getFreeRatio(reported) : null;
      return free === null ? null : 100 * (1 - free);
    }),
    ...toNodeGauges(
      { title: 'Region leaders', unit: '', checks: ['leaders-spread', 'orders-as-shipped', 'leaders-stay'] },
      stores,
      ({ listed }) => listed?.store.leaders,
    ),
    ...toNodeGauges(
      { title: 'Slow score', unit: '', checks: ['store-not-slow'] },
      stores,
      ({ reported }) => reported?.slowScore,
    ),
    ...toNodeGauges({ title: 'Request latency, median', unit: 'ms', checks: slowness }, stores, ({ name }) =>
      clients ? getValueOrNull(clients)?.[name]?.now.p50Ms : getValueOrNull(probe)?.byStore[name],
    ),
    ...toNodeGauges(
      { title: 'Status port response time', unit: 'ms', checks: ['answers-quick'] },
      stores,
      ({ name }) => (trends.deafSince[name] ? null : trends.answers?.[name]?.quickestMs),
    ),
    ...toGauge(
      { title: 'Network slow score (highest)', unit: '', checks: ['peers-fast'] },
      networkScores.reduce((highest, score) => Math.max(highest, score), Number.NEGATIVE_INFINITY),
    ),
    // Not tied to `store-up`, because for a lost store it says less than what clients saw.
    ...toGauge({ title: 'Store heartbeat age (highest)', unit: 's', checks: 'any' }, silentMs / 1_000),
  ];
}
