import { describe, expect, it } from '@jest/globals';
import { known } from '../../../../src/domain/monitor/reading.js';
import type { PdClient } from '../../../../subjects/tikv/observe/pd-client.js';
import { createRegionTotals } from '../../../../subjects/tikv/observe/region-totals.js';

const buildMetricsText = (counts: Readonly<Record<string, number>>, isLeader = true): string =>
  [
    '# TYPE pd_regions_status gauge',
    ...Object.entries(counts).map(([kind, count]) => `pd_regions_status{type="${kind}-region-count"} ${count}`),
    ...(isLeader ? ['pd_cluster_status{engine="tikv",store="1",type="leader_count"} 8'] : []),
    '',
  ].join('\n');

/** Builds a mock PD with two members and records each requested path. */
function createMockPd(metrics: Readonly<Record<string, string>>, total: number) {
  const requestedPaths: string[] = [];
  const pd: PdClient = {
    request: async ({ path }) => {
      requestedPaths.push(path);
      const body = JSON.stringify(path.endsWith('/count') ? { count: total } : { count: 0, regions: [] });
      return { kind: 'answered', node: 'pd-0', status: 200, body };
    },
    requestMember: async (node, { path }) => {
      requestedPaths.push(`${node} ${path}`);
      const body = metrics[node];
      return body === undefined ? { kind: 'refused', why: 'refused' } : { kind: 'answered', status: 200, ms: 1, body };
    },
  };
  const seen = { at: '2026-11-30T14:00:00.000Z', source: 'test' };
  let now = 0;
  const count = createRegionTotals({
    reader: { pd, clock: () => now },
    everyMs: 7_500,
    endpointNames: ['door', 'pd-0', 'pd-1'],
  });
  return {
    asked: requestedPaths,
    look: async () => {
      const { regions } = await count('vitals', {
        leader: 'pd-1',
        fetchStores: async () => known({ stores: [] }, seen),
      });
      now += 5_000;
      return regions;
    },
  };
}

describe('region counts of a large cluster', () => {
  it("come from the leader's metrics and exclude peers that are pending because replicas are moving", async () => {
    const counts = { 'pending-peer': 12, 'learner-peer': 10, 'down-peer': 3, 'miss-peer': 70_000 };
    const { look, asked } = createMockPd({ 'pd-1': buildMetricsText(counts) }, 200_000);
    expect(await look()).toMatchObject({
      total: { value: 200_000 },
      pendingPeer: { value: 2, source: 'pd-1 GET /metrics' },
      downPeer: { value: 3 },
      missingPeer: { value: 70_000 },
    });
    for (let sample = 0; sample < 11; sample += 1) await look();
    expect(asked.filter((path) => path.includes('metrics'))).toEqual(['pd-1 /metrics']);
    expect(asked.filter((path) => path.includes('check'))).toEqual([]);
  });

  it('are not taken from a follower, whose metrics report zero', async () => {
    const zero = buildMetricsText({ 'pending-peer': 0, 'down-peer': 0 }, false);
    const { look, asked } = createMockPd({ door: zero, 'pd-0': buildMetricsText({ 'down-peer': 4 }) }, 200_000);
    expect(await look()).toMatchObject({ downPeer: { value: 4, source: 'pd-0 GET /metrics' } });
    expect(asked.filter((path) => path.includes('metrics'))).toEqual([
      'pd-1 /metrics',
      'door /metrics',
      'pd-0 /metrics',
    ]);
  });

  it('are unknown without metrics, unless there are few enough regions to list', async () => {
    const large = createMockPd({}, 1_001);
    expect(await large.look()).toMatchObject({
      downPeer: { known: false, reason: "the PD leader's metrics cannot be read" },
    });
    expect(large.asked.filter((path) => path.includes('check'))).toEqual([]);
    expect(await createMockPd({}, 1_000).look()).toMatchObject({ downPeer: { known: true, value: 0 } });
  });
});
