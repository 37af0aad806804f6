import { describe, expect, it } from '@jest/globals';
import { unavailableGap } from '../../../../src/domain/monitor/reading.js';
import { regionsHaveMajorityCheck } from '../../../../subjects/tikv/checks/regions.js';
import { createMajorityLossQuery } from '../../../../subjects/tikv/observe/majority-loss.js';
import type { PdClient } from '../../../../subjects/tikv/observe/pd-client.js';
import type { Store } from '../../../../subjects/tikv/state.js';
import { AT, healthy, pdStore, REFUSED, RESPONDING, secondsAgo, withStore } from '../states.js';

const REGIONS = [
  ['1', '8', '9'],
  ['2', '8', '9'],
  ['1', '2', '9'],
  ['1', '2', '3', '8', '9'],
].map((stores, index) => ({ id: index + 1, peers: stores.map((id) => ({ id: Number(id), store_id: Number(id) })) }));

/** Runs the majority check twice on a cluster in which the stores with these IDs send no heartbeats. */
async function check(ids: readonly string[], { regions = 4, status = 200, changes = {} as Partial<Store> } = {}) {
  const paths: string[] = [];
  const pd: PdClient = {
    async request({ path }) {
      paths.push(path);
      return { kind: 'answered', node: 'pd-0', status, body: JSON.stringify({ regions: REGIONS }) };
    },
    requestMember: async () => ({ kind: 'refused', why: 'refused' }),
  };
  let state = healthy();
  for (const [index, id] of ids.entries()) {
    const record = pdStore(id, { state: 'Disconnected', regions, lastHeartbeat: secondsAgo(30) });
    state = withStore(state, `tikv-${index}`, { reach: REFUSED, pd: record, ...changes });
  }
  const query = createMajorityLossQuery({ pd, clock: () => 0 });
  await query(state);
  return { paths, ...regionsHaveMajorityCheck.check({ ...state, majorityLoss: (await query(state)) ?? undefined }) };
}

describe('regions without a majority', () => {
  it('are counted once from the regions of the down stores', async () => {
    const { paths, broken } = await check(['8', '9']);
    expect(paths).toEqual(['/pd/api/v1/regions/store/8', '/pd/api/v1/regions/store/9']);
    expect(broken).toMatchObject([
      { target: 'tikv-0', severity: 'critical', message: expect.stringMatching(/^2 regions/), involves: [] },
    ]);
  });

  it('put the down stores on one ticket if Medic cannot repair them', async () => {
    const witness = unavailableGap('no hosts', { at: AT, source: 'host' });
    expect((await check(['8', '9'], { changes: { witness } })).broken).toMatchObject([{ involves: ['tikv-1'] }]);
  });

  it('are not queried while only one store is down, or while the stores respond', async () => {
    const passes = { paths: [], known: true, broken: [] };
    expect(await check(['9'])).toMatchObject(passes);
    expect(await check(['8', '9'], { changes: { reach: RESPONDING } })).toMatchObject(passes);
  });

  it('are sampled if the stores have too many regions to list', async () => {
    expect(await check(['8', '9'], { regions: 90_000 })).toMatchObject({
      paths: [expect.stringContaining('limit=')],
      broken: [{ message: expect.stringMatching(/^at least 2 regions/) }],
    });
  });

  it('are unknown if PD does not list them', async () => {
    expect(await check(['8', '9'], { status: 500 })).toMatchObject({ known: false, broken: [] });
  });
});
