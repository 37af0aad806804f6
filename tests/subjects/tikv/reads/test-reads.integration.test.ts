import { afterEach, describe, expect, it } from '@jest/globals';
import { listIncompleteChecks, listViolations, observeImpact } from '../../../../activities/health.js';
import { parseAddress } from '../../../../src/subject/address.js';
import { findOutage } from '../../../../src/subject/health.js';
import type { SubjectStateStore } from '../../../../src/subject/type.js';
import { REGIONS_SERVE_READS } from '../../../../subjects/tikv/checks/reads.js';
import { openCluster } from '../../../../subjects/tikv/open/cluster.js';
import { readRound } from '../../../../subjects/tikv/reads/round.js';
import { getTestReads } from '../../../../subjects/tikv/state/reads.js';
import { serveUnresponsive } from '../../../support/http-server.js';
import {
  CHECKSUM,
  CLUSTER_ID,
  type MockAnswer,
  type MockOptions,
  type MockTikv,
  readPem,
  startMockTikv,
} from './mock-stores.js';

const resources: { close(): Promise<void> }[] = [];
afterEach(async () => {
  for (const one of resources.splice(0).reverse()) await one.close();
});

async function start(options?: MockOptions): Promise<MockTikv> {
  const tikv = await startMockTikv(options);
  resources.push(tikv);
  return tikv;
}

function createMemory(): SubjectStateStore {
  let stored = 'null';
  return {
    read: async () => JSON.parse(stored),
    write: async (value) => {
      stored = JSON.stringify(value);
    },
  };
}

/** Watches a cluster with the default settings, on a clock that moves 5 s for each sample. */
async function watch(tikv: MockTikv, memory = createMemory()) {
  let nowMs = Date.now();
  const pd = { endpoints: [tikv.pdOrigin] };
  const { observer, subject } = await openCluster(
    { name: 'prod', type: 'tikv', environment: 'production', autonomy: 'observe', pd, hosts: [] },
    { profile: 'real', hosts: new Map(), env: {}, memory, warn: () => {}, now: () => nowMs },
  );
  resources.push(observer);
  // As a verification, each sample waits for its own round of reads, however busy this machine is.
  const observe = () => observer.observe('vitals', undefined, { class: 'other', target: 'cluster' });
  return async (seconds = 5) => {
    for (let left = seconds; left > 5; left -= 5) {
      nowMs += 5_000;
      await observe();
    }
    nowMs += 5_000;
    const state = await observe();
    const isOwn = ({ invariant }: { readonly invariant: string }) => invariant === REGIONS_SERVE_READS;
    return {
      reads: getTestReads(state),
      result: subject.checks.find(({ name }) => name === REGIONS_SERVE_READS)?.check(state),
      violations: listViolations(subject, state, state.at).filter(isOwn),
      blocksVerification: listIncompleteChecks(subject, state).some((one) => isOwn(one) && !one.unavailable),
      impact: observeImpact(subject, state).clients,
      outage: findOutage(subject, state),
      missing: subject.missingSources?.(state).filter(({ name }) => name.startsWith('test reads')),
    };
  };
}

const PASSING = { known: true, broken: [] };
const loseAllLeaders = (tikv: MockTikv) => {
  for (const region of tikv.regions) region.leader = null;
};
const listRegionRequests = (tikv: MockTikv) =>
  tikv.pdRequests.filter((path) => /regions\/(key|store)|region\//.test(path));

describe('test reads of a healthy cluster', () => {
  it('are served by every TiKV store, and name no key, timestamp or API version', async () => {
    const tikv = await start({ hasTiFlash: true });
    const seen = await (await watch(tikv))();
    expect(seen).toMatchObject({ reads: { served: 12, servingStores: 4 }, result: PASSING, impact: { tone: 'ok' } });
    expect(tikv.reads.map(({ store }) => store).sort()).toEqual([1, 1, 1, 2, 2, 2, 3, 3, 3, 4, 4, 4]);
    expect(tikv.reads.find(({ request }) => request.context.region_id === '1000')).toEqual({
      store: 1,
      path: '/tikvpb.Tikv/Coprocessor',
      request: {
        tp: '105',
        context: {
          region_id: '1000',
          region_epoch: { conf_ver: '1', version: '1' },
          peer: { id: '101', store_id: '1' },
          cluster_id: CLUSTER_ID,
        },
      },
    });
  });

  it('follow new leaders, splits and moved replicas that PD does not show yet, and remember them', async () => {
    const tikv = await start();
    const sample = await watch(tikv);
    await sample();
    for (const region of tikv.regions) {
      const spare = [1, 2, 3, 4].filter((store) => !region.voters.includes(store));
      Object.assign(region, { voters: [...region.voters.slice(1), ...spare], leader: spare[0], version: 2 });
    }
    expect(await sample()).toMatchObject({ reads: { served: 12 }, result: PASSING });
    tikv.reads.length = 0;
    await sample();
    expect(tikv.reads).toHaveLength(12);
  });

  it('do not count a region that was merged away', async () => {
    const tikv = await start();
    const sample = await watch(tikv);
    await sample();
    tikv.regions.shift();
    tikv.listed.shift();
    for (let count = 0; count < 8; count += 1) expect((await sample()).result).toMatchObject(PASSING);
    expect(listRegionRequests(tikv).filter((path) => path.endsWith('/1000'))).toHaveLength(1);
  });

  it('go on while PD is down', async () => {
    const tikv = await start();
    const sample = await watch(tikv);
    await sample();
    tikv.isPdDown = true;
    expect(await sample(90)).toMatchObject({ reads: { served: 12 }, result: PASSING });
  });

  it('cover every store of a large cluster with 60 reads a sample, and one page of regions a minute', async () => {
    const tikv = await start({ stores: 50, regions: 5_000 });
    const sample = await watch(tikv);
    await sample(15);
    expect(tikv.reads).toHaveLength(3 * 60);
    expect(new Set(tikv.reads.map(({ store }) => store)).size).toBe(50);
    await sample(55);
    expect(listRegionRequests(tikv)).toEqual([
      '/pd/api/v1/regions/key?key=&format=hex&limit=1000',
      '/pd/api/v1/regions/key?key=000007d0&format=hex&limit=1000',
    ]);
  });

  it('find a store whose leaders are all far along the key space', async () => {
    const tikv = await start({ regions: 2_000 });
    for (const region of [...tikv.regions, ...tikv.listed])
      if (region.leader === 4 && region.id < 2_900) region.leader = 1;
    expect((await (await watch(tikv))()).reads).toMatchObject({ served: 12, servingStores: 4 });
  });
});

describe('regions that PD shows with a leader, but that serve nothing', () => {
  it('hold up a verification at once, are one critical failure after an election, and pass when served', async () => {
    const tikv = await start();
    const sample = await watch(tikv);
    await sample();
    loseAllLeaders(tikv);
    const electing = { violations: [], blocksVerification: true, outage: { isPending: true }, impact: { tone: 'bad' } };
    expect(await sample(20)).toMatchObject(electing);
    expect(await sample()).toMatchObject({
      reads: { served: 0, failed: { regions: 12, errors: { not_leader: 12 } } },
      violations: [{ target: 'cluster', severity: 'critical' }],
      outage: { isCertain: true },
    });
    tikv.regions = structuredClone(tikv.listed);
    expect(await sample()).toMatchObject({ result: PASSING, blocksVerification: false, outage: null });
  });

  it('are found if Medic first starts during the outage, even if PD knows no leaders', async () => {
    const tikv = await start();
    for (const region of [...tikv.regions, ...tikv.listed]) region.leader = null;
    expect((await (await watch(tikv))(25)).violations).toHaveLength(1);
  });

  it('stay in the sample when it moves on', async () => {
    const tikv = await start({ regions: 1_000 });
    const sample = await watch(tikv);
    await sample();
    const regionId = Number(tikv.reads[0]?.request.context.region_id);
    tikv.override = (_, id) => (id === regionId ? { region_error: { not_leader: {} } } : undefined);
    expect(await sample(130)).toMatchObject({
      reads: { served: 11, failed: { examples: [String(regionId)] } },
      violations: [{ severity: 'critical' }],
    });
  });

  it('name the store if one leader fails them all', async () => {
    const tikv = await start();
    const isLeader = (store: number, id: number) => tikv.regions.some((one) => one.id === id && one.leader === store);
    tikv.override = (store, id) =>
      store === 2 && isLeader(store, id) ? { region_error: { server_is_busy: {} } } : undefined;
    const { reads, violations } = await (await watch(tikv))(25);
    expect(reads).toMatchObject({ served: 9, failed: { errors: { server_is_busy: 3 }, store: expect.any(String) } });
    expect(violations).toMatchObject([{ involves: [reads?.failed?.store] }]);
  });

  it('count if the stores do not have them, once PD has confirmed that they should', async () => {
    const tikv = await start();
    const sample = await watch(tikv);
    await sample();
    tikv.regions.shift();
    expect(await sample(30)).toMatchObject({
      reads: { failed: { errors: { region_not_found: 1 } } },
      violations: [{ severity: 'critical' }],
    });
  });

  it.each<[string, MockAnswer]>([
    ['server_is_busy', { region_error: { server_is_busy: {} } }],
    ['other', { region_error: { message: 'peer is applying snapshot' } }],
    ['other', { region_error: { from_a_later_version: {} } }],
    ['other', { ...CHECKSUM, other_error: 'failed' }],
    ['other', { ...CHECKSUM, locked: {} }],
    ['empty_response', {}],
    ['timeout', 'hang'],
  ])('fail with %s if the stores answer %j', async (error, answer) => {
    const tikv = await start();
    const sample = await watch(tikv);
    await sample();
    tikv.override = () => answer;
    expect((await sample()).reads).toMatchObject({ served: 0, failed: { errors: { [error]: 12 } } });
  });
});

describe('stores that Medic cannot reach', () => {
  it.each<[string, (tikv: MockTikv) => void]>([
    ['drop connections', (tikv) => void [1, 2, 3, 4].map((store) => tikv.cutOff.add(store))],
    ['refuse the call', (tikv) => Object.assign(tikv, { override: () => 16 })],
  ])('are a coverage gap if they always %s, and Medic says only what PD reports', async (_, block) => {
    const tikv = await start();
    block(tikv);
    expect(await (await watch(tikv))(40)).toMatchObject({
      result: { known: false, unavailable: true },
      blocksVerification: false,
      missing: [{ name: 'test reads', unavailable: true }],
      impact: { tone: 'unknown', text: expect.stringMatching(/^PD reports/) },
    });
  });

  it('are neither an outage nor a coverage gap if they answered before, even after a restart', async () => {
    const [tikv, memory] = [await start(), createMemory()];
    const sample = await watch(tikv, memory);
    await sample();
    for (const store of [1, 2, 3, 4]) tikv.cutOff.add(store);
    const blind = { violations: [], blocksVerification: true, outage: null, missing: [{ unavailable: false }] };
    expect(await sample(40)).toMatchObject(blind);
    expect(await (await watch(tikv, memory))(40)).toMatchObject(blind);
  });

  it('leave only their own regions untested, if the followers know them as the leader', async () => {
    const tikv = await start();
    tikv.cutOff.add(1);
    const sample = await watch(tikv);
    expect(await sample(30)).toMatchObject({ reads: { served: 9 }, result: PASSING, missing: [{ unavailable: true }] });
    tikv.cutOff.clear();
    expect(await sample(35)).toMatchObject({ reads: { served: 12 }, missing: [] });
    tikv.cutOff.add(1);
    expect(await sample(40)).toMatchObject({ violations: [], blocksVerification: true, outage: null });
  });

  it('may have a leader among them, if the only store that Medic reaches knows none', async () => {
    const tikv = await start({ stores: 3 });
    for (const store of [1, 2]) tikv.cutOff.add(store);
    tikv.override = () => ({ region_error: { not_leader: {} } });
    expect((await (await watch(tikv))(40)).result).toMatchObject({ known: false, unavailable: true });
  });
});

describe('one round of reads', () => {
  const peers = [1, 2, 3].map((store) => ({ id: String(100 + store), storeId: String(store) }));
  const route = { regionId: '1000', epoch: { confVer: '1', version: '1' }, voters: peers, leader: peers[0]! };

  async function readOnce(tikv: MockTikv, { tls, firstAt }: { readonly tls?: object; readonly firstAt?: string }) {
    const { stores } = (await (await fetch(`${tikv.pdOrigin}/pd/api/v1/stores`)).json()) as {
      stores: { store: { address: string } }[];
    };
    const targets = new Map(
      peers.map(({ storeId }, index) => {
        const address = parseAddress((index === 0 && firstAt) || stores[index]!.store.address);
        return [storeId, { name: storeId, address }];
      }),
    );
    const access = { reached: new Set<string>(), silent: new Map() };
    const [read] = await readRound([route], {
      targets,
      access,
      tls,
      clusterId: CLUSTER_ID,
      timeoutMs: 3_000,
      clock: Date.now,
    });
    return read;
  }

  it('uses the client certificate, and checks that of the store', async () => {
    const tikv = await start({ hasTls: true });
    const tls = { ca: readPem('ca.pem'), cert: readPem('client.pem'), key: readPem('client.key') };
    expect(await readOnce(tikv, { tls })).toMatchObject({ kind: 'served' });
    expect(await readOnce(tikv, { tls: { ...tls, servername: 'pd.medic.test' } })).toMatchObject({ kind: 'served' });
    for (const wrong of [
      undefined,
      { ca: tls.ca },
      { ...tls, ca: undefined },
      { ...tls, servername: 'other.test' },
      { ...tls, key: 'x' },
    ])
      expect(await readOnce(tikv, { tls: wrong })).toMatchObject({ kind: 'unreached' });
  });

  it('asks the other voters while a frozen store keeps it waiting', async () => {
    const [tikv, frozen] = [await start(), await serveUnresponsive()];
    resources.push(frozen);
    tikv.regions[0]!.leader = 2;
    expect(await readOnce(tikv, { firstAt: frozen.address })).toMatchObject({ route: { leader: { storeId: '2' } } });
  });

  it('does not connect to a store that only a response names', async () => {
    const tikv = await start();
    tikv.regions[0]!.leader = 4;
    expect(await readOnce(tikv, {})).toEqual({ kind: 'unreached', storeIds: ['4'] });
    expect(tikv.reads.map(({ store }) => store).sort()).toEqual([1, 2, 3]);
  });
});
