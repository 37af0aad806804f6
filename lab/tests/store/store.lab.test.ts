import { readFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { until } from '../../../tests/support/until.js';
import { startLoad } from '../../clients/load.js';
import { createRawClient } from '../../clients/raw-client.js';
import { createRouteReader } from '../../clients/routes.js';
import { createTally } from '../../clients/tally.js';
import { createStoreClient, type StoreClient } from '../../store/client.js';
import { regionKey } from '../../store/layout.js';
import { type MiniPd, startMiniPd } from './mini-pd.js';
import { createStoreProcesses, type StoreNode, type Stores } from './store-processes.js';

let pd: MiniPd;
let stores: Stores;
let client: StoreClient;

/** Starts a PD and four stores, and writes a probe key to every region. */
async function startCluster(): Promise<void> {
  pd = await startMiniPd();
  stores = await createStoreProcesses({ pd: [pd.url], count: 4 });
  for (const node of stores.nodes) stores.start(node);
  client = createStoreClient({ pd: [pd.url], attemptMs: 1_000, giveUpMs: 20_000 });
  await waitForInitialLeaders();
  await writeProbes();
  await waitForNoPendingPeers();
}

async function stopCluster(): Promise<void> {
  client.close();
  await stores.stop();
  await pd.close();
}

const seedRegions = () => [...pd.regions.values()].filter(({ version }) => version > 1);
const leaders = () =>
  [...pd.stores.keys()].map((id) => seedRegions().filter(({ leaderStore }) => leaderStore === id).length);
const pending = () => seedRegions().flatMap(({ pendingStores }) => pendingStores);
const getDiagnostics = () => ({
  leaders: leaders(),
  pending: pending(),
  tails: stores.nodes.map(({ output }) => output.slice(-3)),
});
const toPollCondition = (condition: () => boolean) => () => condition() || undefined;
const waitForInitialLeaders = () =>
  until(
    '24 regions, led as laid out',
    toPollCondition(() => leaders().join() === '6,6,6,6'),
    { deadlineMs: 30_000, seen: getDiagnostics },
  );
const waitForNoPendingPeers = () =>
  until(
    'nothing pending',
    toPollCondition(() => pending().length === 0),
    { seen: getDiagnostics },
  );
const getStoreId = (node: StoreNode) => [...pd.stores.values()].find(({ address }) => address === node.address)!.id;
/** Sends a scheduling command to the region's current leader, as PD does. */
const sendOperatorStep = (id: number, step: object) => {
  const { raw } = pd.regions.get(id)!;
  pd.push({ region_id: id, region_epoch: raw.region.region_epoch, target_peer: raw.leader, ...step });
};
const waitForRegionPeers = (id: number, peers: string[]) =>
  until(
    `region ${id} is ${peers}, with all data`,
    () => {
      const region = pd.regions.get(id)!;
      return (
        (region.peers.toSorted().join() === peers.toSorted().join() && region.pendingStores.length === 0) || undefined
      );
    },
    { deadlineMs: 10_000, seen: () => pd.regions.get(id) },
  );
const get = (node: StoreNode, path: string) => fetch(`http://${node.statusAddress}${path}`);
const families = readFileSync(
  new URL('../../../tests/fixtures/tikv-recordings/metrics-families.txt', import.meta.url),
  'utf8',
).split('\n');

const PROBE_VALUES = Array.from({ length: 24 }, (_, index) => `value-${index}`);
const OUTAGE_VALUE = 'written while one store is dead';

async function writeProbes(): Promise<void> {
  for (const [index, value] of PROBE_VALUES.entries())
    expect(await client.put(regionKey(index, '-probe'), value)).toMatchObject({ ok: true });
}

/** Kills a store, and expects one pending peer for each lost leader. Then overwrites the first probe key. */
async function killAndExpectFailover(node: StoreNode): Promise<void> {
  const id = getStoreId(node);
  await stores.kill(node, 'SIGKILL');
  await until(
    'no leader on the dead store',
    toPollCondition(() => seedRegions().every((region) => region.leaderStore !== id)),
    {
      deadlineMs: 15_000,
      seen: getDiagnostics,
    },
  );
  expect(pending()).toEqual([id, id, id, id, id, id]);
  const during = await client.put(regionKey(0, '-probe'), OUTAGE_VALUE);
  expect(during).toMatchObject({ ok: true });
}

/** Starts a killed store, and expects it to clear its pending peers and send a first heartbeat marked busy. */
async function restartAndExpectReadmission(node: StoreNode): Promise<void> {
  const before = { heartbeats: pd.heartbeats.length, start: pd.stores.get(getStoreId(node))!.startTimestamp };
  stores.start(node);
  await until(
    'nothing pending',
    toPollCondition(() => pending().length === 0),
    { deadlineMs: 15_000, seen: getDiagnostics },
  );
  const first = await until(
    'its first heartbeat',
    () => pd.heartbeats.slice(before.heartbeats).find(({ storeId }) => storeId === getStoreId(node)),
    { deadlineMs: 15_000, seen: getDiagnostics },
  );
  expect(first.stats.is_busy).toBe(true);
  expect(pd.stores.get(getStoreId(node))!.startTimestamp).toBeGreaterThan(before.start);
  const hasHealthyHeartbeat = () =>
    pd.heartbeats.some(({ storeId, at, stats }) => storeId === getStoreId(node) && at > first.at && !stats.is_busy);
  await until('a heartbeat that is not busy', toPollCondition(hasHealthyHeartbeat), {
    deadlineMs: 15_000,
    seen: getDiagnostics,
  });
}

/** Kills all stores at once, restarts them, and expects the probe keys to hold the given values. */
async function crashAllAndExpectProbes(values: readonly string[]): Promise<void> {
  await Promise.all(stores.nodes.map((node) => stores.kill(node, 'SIGKILL')));
  for (const node of stores.nodes) stores.start(node);
  for (const [index, value] of values.entries())
    expect(await client.get(regionKey(index, '-probe'))).toMatchObject({ ok: true, value });
}

describe('four stores and a PD', () => {
  beforeAll(startCluster);
  afterAll(stopCluster);

  it('bootstrap once and report 24 regions with six leaders on each store and nothing pending', async () => {
    await waitForInitialLeaders();
    await waitForNoPendingPeers();
    expect(pd.bootstraps).toBe(1);
  });

  it('serve writes and reads of a key in every region', async () => {
    for (let index = 0; index < 24; index += 1) {
      const key = regionKey(index, '-written');
      expect(await client.put(key, `value-${index}`)).toMatchObject({ ok: true });
      expect(await client.get(key)).toMatchObject({ ok: true, value: `value-${index}` });
    }
  });

  it("serve clients that use TiKV's own protocol, with each store taking a share", async () => {
    const tally = createTally(Date.now);
    const raw = createRawClient();
    const end = startLoad({ client: raw, readRoutes: createRouteReader([pd.url], 1_000), tally, perSecond: 200 });
    const report = await until(
      'each region served for each store',
      () => {
        const tallyReport = tally.report();
        const served = Object.values(tallyReport.stores).filter(({ now }) => now.served > 20 && now.p99Ms !== null);
        return served.length === 4 && tallyReport.regions.served === 24 ? tallyReport : undefined;
      },
      { deadlineMs: 20_000, seen: () => tally.report() },
    );
    end();
    raw.close();
    expect(Object.keys(report.stores).sort()).toEqual(stores.nodes.map(({ address }) => address).sort());
  });

  it('respond on the status port as TiKV does', async () => {
    const [node] = stores.nodes as [StoreNode];
    const status = await get(node, '/status');
    expect([status.status, await status.text(), status.headers.get('content-length')]).toEqual([200, '', '0']);
    const unknown = await get(node, '/nosuchpath');
    expect([unknown.status, await unknown.text()]).toEqual([404, 'path not found']);
    expect(await (await get(node, '/engine_type')).text()).toBe('raft-kv');
    expect(await (await get(node, '/config')).json()).toMatchObject({
      coprocessor: { 'region-max-size': '384MiB', 'region-split-keys': 2_560_000 },
      storage: { engine: 'raft-kv' },
    });
    const region = (await (await get(node, '/region/10')).json()) as Record<string, unknown>;
    expect(Object.keys(region)).toEqual(['group_state', 'raft_status', 'raft_apply', 'region_state', 'bucket_keys']);
    expect((await get(node, '/region/9999')).status).toBe(404);
  });

  it("expose metrics with TiKV's names, types and labels", async () => {
    const response = await get(stores.nodes[0]!, '/metrics');
    expect(response.headers.get('content-type')).toBe('text/plain; version=0.0.4');
    const text = await response.text();
    const types = [...text.matchAll(/^# TYPE (\S+) (\S+)$/gm)].map(([, name, type]) => `${name} ${type}`);
    expect(types.length).toBeGreaterThan(20);
    const known = families.map((line) => line.split(' {')[0]);
    expect(types.filter((family) => !known.includes(family))).toEqual([]);
    expect(text).toContain('tikv_raftstore_region_count{type="leader"} 6');
    expect(text).toContain('tikv_raftstore_slow_score{type="network"} 1');
    expect(text).toMatch(/tikv_grpc_msg_duration_seconds_count\{type="raw_put",priority="medium"\} [1-9]/);
  });
});

describe('four stores and a PD, when disrupted', () => {
  // Each test needs a new cluster, because the mock PD does not move leaders or peers back.
  beforeEach(startCluster);
  afterEach(stopCluster);

  it('fail over from a killed store, readmit it, and keep every acknowledged write when all are killed', async () => {
    const [node] = stores.nodes as [StoreNode];
    await killAndExpectFailover(node);
    await restartAndExpectReadmission(node);
    await crashAllAndExpectProbes(PROBE_VALUES.with(0, OUTAGE_VALUE));
  });

  it('move a voter to a new store as PD requests, make it the leader, and keep the data after a crash', async () => {
    const { id, raw, leaderStore } = seedRegions().find(({ startKey }) => startKey === regionKey(1))!;
    const { peers } = raw.region;
    const peerToRemove = peers.find(({ store_id }) => Number(store_id) !== leaderStore)!;
    const stays = peers.filter((peer) => peer !== peerToRemove).map(({ store_id }) => store_id);
    const target = [...pd.stores.keys()].find((store) => !peers.some(({ store_id }) => Number(store_id) === store))!;
    const fresh = { id: 9_001, store_id: target };
    const findNode = (store: number) => stores.nodes.find(({ address }) => address === pd.stores.get(store)!.address)!;
    const change = (...changes: object[]) => sendOperatorStep(id, { change_peer_v2: { changes } });
    const voters = stays.map((store) => `${store}:Voter`);

    change({ change_type: 'AddLearnerNode', peer: fresh });
    await waitForRegionPeers(id, [...voters, `${peerToRemove.store_id}:Voter`, `${target}:Learner`]);
    change({ change_type: 'AddNode', peer: fresh }, { change_type: 'AddLearnerNode', peer: peerToRemove });
    await waitForRegionPeers(id, [...voters, `${peerToRemove.store_id}:DemotingVoter`, `${target}:IncomingVoter`]);
    change();
    await waitForRegionPeers(id, [...voters, `${peerToRemove.store_id}:Learner`, `${target}:Voter`]);
    change({ change_type: 'RemoveNode', peer: peerToRemove });
    await waitForRegionPeers(id, [...voters, `${target}:Voter`]);
    expect(pd.regions.get(id)!.confVer).toBe(Number(raw.region.region_epoch.conf_ver) + 6);
    await until(
      'the old peer is destroyed',
      async () => (await get(findNode(Number(peerToRemove.store_id)), `/region/${id}`)).status === 404 || undefined,
      { deadlineMs: 10_000, seen: getDiagnostics },
    );

    sendOperatorStep(id, { transfer_leader: { peer: fresh, peers: [fresh] } });
    await until('the new peer leads', () => pd.regions.get(id)!.leaderStore === target || undefined, {
      deadlineMs: 10_000,
      seen: () => pd.regions.get(id),
    });
    const region = (await (await get(findNode(target), `/region/${id}`)).json()) as { raft_status: { id: number } };
    expect(region.raft_status.id).toBe(9_001);
    expect(await client.get(regionKey(1, '-probe'))).toMatchObject({ ok: true, value: 'value-1' });
    expect(await client.put(regionKey(1, '-probe'), 'value-1')).toMatchObject({ ok: true });
    await crashAllAndExpectProbes(PROBE_VALUES);
  });

  it('exit on SIGTERM once PD has moved their leaders, and immediately when the pipe to the parent closes', async () => {
    const [first, second] = stores.nodes as [StoreNode, StoreNode];
    const id = getStoreId(first);
    const led = () => seedRegions().filter(({ leaderStore }) => leaderStore === id);
    expect(led().length).toBeGreaterThan(0);
    const ended = stores.kill(first, 'SIGTERM');
    await until('it says that it is stopping', () => pd.heartbeats.find(({ stats }) => stats.is_stopping), {
      seen: getDiagnostics,
    });
    await until(
      'no leaders',
      () => {
        for (const { id: region, raw } of led()) {
          const peers = raw.region.peers.filter(({ store_id }) => Number(store_id) !== id);
          sendOperatorStep(region, { transfer_leader: { peer: peers[0], peers } });
        }
        return led().length === 0 || undefined;
      },
      { deadlineMs: 10_000, everyMs: 200, seen: getDiagnostics },
    );
    expect(await ended).toBe(0);
    expect(first.output.filter((line) => line.includes('All leaders evicted'))).toHaveLength(1);
    expect(await stores.closeStdin(second)).toBe(0);
  });
});
