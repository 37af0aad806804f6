import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { waitFor } from '../wait.js';
import { PD_NAMES, type PdName, PdProcesses } from './processes.js';
import { parseExact } from './recordings.js';
import { type HeartbeatStream, RpcClient, type RpcResponse } from './rpc-client.js';

/** A generous timeout that is still shorter than Jest's, so a failed wait reports what it was waiting for. */
const WAIT_TIMEOUT_MS = 20_000;
const REDIRECT_FAILED = '500 [PD:apiutil:ErrRedirect]redirect failed';
const STORE = { id: 1, address: '127.0.0.1:20160', version: '8.5.5', start_timestamp: 1_796_040_000 };
const STORE_STATS = { store_id: 1, capacity: 2 ** 37, available: 2 ** 36 };
const PEER = { id: 3, store_id: 1 };
const REGION = { id: 2, region_epoch: { conf_ver: 1, version: 1 }, peers: [PEER] };

let pds: PdProcesses;
const clients: RpcClient[] = [];

describe('three bootstrapped PD processes', () => {
  beforeAll(async () => {
    await startCluster();
    await bootstrapCluster();
  });
  afterAll(stopCluster);

  it('agree on a leader, and each reports it over HTTP and gRPC on a single port', async () => {
    const leader = await waitForLeader();
    for (const name of pds.names) {
      await waitFor({
        what: `${leader} named by ${name}`,
        withinMs: WAIT_TIMEOUT_MS,
        poll: () => pds.getReportedLeader(name),
        until: (seen) => seen === leader,
      });
      const overHttp = parseExact((await pds.get(name, '/pd/api/v1/members')).body) as {
        header: { cluster_id: bigint };
        leader: { name: string };
      };
      const overGrpc = (await rpc(name).call('GetMembers', {})) as RpcResponse;
      expect(overGrpc.header).toEqual({ cluster_id: String(overHttp.header.cluster_id), error: null });
      expect(overGrpc.leader).toMatchObject({ name: leader });
      expect(overHttp.leader.name).toBe(leader);
    }
  });

  it('receive region heartbeats on a stream that is silent on success and returns errors in the header', async () => {
    const leader = await waitForLeader();
    const { stream, answers } = openStream(leader);
    const heartbeat = { ...(await regionHeartbeat(leader)), approximate_size: 5 * 2 ** 20 };
    stream.write(heartbeat);
    stream.write({ ...heartbeat, region: { ...heartbeat.region, region_epoch: { conf_ver: 1, version: 0 } } });
    const [complaint] = await waitFor({
      what: 'complaint',
      withinMs: WAIT_TIMEOUT_MS,
      poll: () => answers,
      until: (seen) => seen.length > 0,
    });
    expect(complaint).toMatchObject({
      region_id: '0',
      header: {
        error: { type: 'UNKNOWN', message: expect.stringMatching(/^region is stale: region id:2 .* origin id:2 /) },
      },
    });
    expect(answers).toHaveLength(1);
    const { body } = await pds.get(leader, '/pd/api/v1/region/id/2');
    expect(JSON.parse(body)).toMatchObject({ id: 2, leader: { store_id: 1 }, approximate_size: 5 });
    expect(await callRpc(leader, 'ScanRegions', {})).toMatchObject({
      regions: [{ region: { id: '2' }, leader: { store_id: '1' } }],
    });
    stream.end();
  });

  it('reject requests on a follower, which ends a stream with status OK', async () => {
    const leader = await waitForLeader();
    const follower = pds.names.find((name) => name !== leader)!;
    expect(await callRpc(follower, 'AllocID', {})).toEqual({ code: 14, details: 'not leader' });
    expect(await callRpc(follower, 'GetRegionByID', { region_id: 2 })).toEqual({
      code: 14,
      details: 'not leader and follower handling not allowed',
    });
    const header = await fetchHeader(follower);
    expect(
      await rpc(follower).call('GetRegionByID', { header, region_id: 2 }, { 'pd-allow-follower-handle': 'true' }),
    ).toMatchObject({ region: { id: '2' } });
    const { stream, answers, ends } = openStream(follower);
    stream.write(await regionHeartbeat(follower));
    await waitFor({
      what: 'end of the stream',
      withinMs: WAIT_TIMEOUT_MS,
      poll: () => ends,
      until: (seen) => seen.length > 0,
    });
    expect(answers).toMatchObject([{ header: { error: { type: 'NOT_BOOTSTRAPPED' } } }]);
    expect(ends).toMatchObject([{ code: 0 }]);
  });

  it('reject a different cluster ID', async () => {
    const leader = await waitForLeader();
    const { cluster_id } = await fetchHeader(leader);
    expect(await rpc(leader).call('AllocID', { header: { cluster_id: '7' } })).toEqual({
      code: 9,
      details: `mismatch cluster id, need ${cluster_id} but got 7`,
    });
  });

  it('return increasing timestamps', async () => {
    const leader = await waitForLeader();
    const header = await fetchHeader(leader);
    const stream = rpc(leader).stream('Tso');
    const answers: RpcResponse[] = [];
    stream.on('data', (answer) => answers.push(answer));
    stream.on('error', () => undefined);
    stream.write({ header, count: 3 });
    stream.write({ header, count: 1 });
    await waitFor({
      what: 'two timestamps',
      withinMs: WAIT_TIMEOUT_MS,
      poll: () => answers,
      until: (seen) => seen.length === 2,
    });
    stream.end();
    const [first, second] = answers.map(({ timestamp }) => timestamp as { physical: string; logical: string });
    const order = (each: typeof first) => BigInt(each!.physical) * 262_144n + BigInt(each!.logical);
    expect(order(second)).toBeGreaterThan(order(first));
  });

  it('forward to a killed leader until its key expires, then restore persisted regions and stores', async () => {
    const leader = await waitForLeader();
    const [follower] = pds.names.filter((name) => name !== leader) as [PdName];
    expect(await callRpc(leader, 'AllocID', {})).toMatchObject({ id: '1' });
    await pds.kill(leader);
    const seen = new Set<string>();
    const next = await waitFor({
      what: 'new leader',
      withinMs: WAIT_TIMEOUT_MS,
      poll: async () => {
        const answer = await pds.getReportedLeader(follower);
        seen.add(answer);
        return answer;
      },
      until: (answer) => isPdName(answer) && answer !== leader,
    });
    expect([...seen]).toEqual([REDIRECT_FAILED, next]);
    // Wait until the store is Disconnected. The new leader knows only the store's last persisted heartbeat, and may
    // report the store as Up while that heartbeat is recent.
    await waitFor({
      what: 'the store to be Disconnected by its old heartbeat',
      withinMs: WAIT_TIMEOUT_MS,
      poll: () => readStoreState(next as PdName),
      until: (state) => state === 'Disconnected',
    });
    expect(JSON.parse((await pds.get(next as PdName, '/pd/api/v1/regions/count')).body)).toEqual({
      count: 1,
      regions: null,
    });
    expect((await callRpc(next as PdName, 'AllocID', {})) as RpcResponse).toMatchObject({ id: '1001' });
    pds.start(leader);
    await waitFor({
      what: 'the restarted member following',
      withinMs: WAIT_TIMEOUT_MS,
      poll: () => pds.getReportedLeader(leader),
      until: (answer) => answer === next,
    });
  });

  it('transfer leadership on request', async () => {
    const leader = await waitForLeader();
    const to = pds.names.find((name) => name !== leader)!;
    const answer = await pds.get(to, `/pd/api/v1/leader/transfer/${to}`, { method: 'POST' });
    expect([answer.status, JSON.parse(answer.body)]).toEqual([200, 'The transfer command is submitted.']);
    await waitFor({
      what: `${to} as leader`,
      withinMs: WAIT_TIMEOUT_MS,
      poll: () => pds.getReportedLeader(leader),
      until: (seen) => seen === to,
    });
    const refused = await pds.get(to, '/pd/api/v1/leader/transfer/nosuch', { method: 'POST' });
    expect([refused.status, JSON.parse(refused.body)]).toEqual([500, 'no valid pd to transfer etcd leader']);
  });

  it('accept changes through any member, show them on all, and lose only pauses when the leader changes', async () => {
    const leader = await waitForLeader();
    const [follower] = pds.names.filter((name) => name !== leader) as [PdName];
    // A member that has restarted runs no schedulers until the region has been reported again.
    await reportRegion(leader);
    await applyChanges(leader);
    expect(await post(leader, '/schedulers/balance-leader-scheduler', { delay: 600 })).toBe(
      'Pause or resume the scheduler successfully.',
    );
    for (const name of pds.names) expect(await readChangesFrom(name)).toEqual(CHANGES);
    expect(await read(leader, '/schedulers?status=paused')).toEqual(['balance-leader-scheduler']);
    await pds.get(leader, `/pd/api/v1/leader/transfer/${follower}`, { method: 'POST' });
    await waitFor({
      what: `${follower} as leader`,
      withinMs: WAIT_TIMEOUT_MS,
      poll: () => pds.getReportedLeader(leader),
      until: (seen) => seen === follower,
    });
    for (const name of pds.names) expect(await readChangesFrom(name)).toEqual(CHANGES);
    expect(await read(follower, '/schedulers?status=paused')).toEqual([]);
  });

  it("lose their leader without a quorum, return 503, and report the reason in etcd's health check", async () => {
    const leader = await waitForLeader();
    const others = pds.names.filter((name) => name !== leader);
    await Promise.all(others.map((name) => pds.kill(name)));
    const gone = await waitFor({
      what: '503',
      withinMs: WAIT_TIMEOUT_MS,
      poll: () => pds.get(leader, '/pd/api/v1/leader'),
      until: ({ status }) => status === 503,
    });
    expect(gone.body).toBe('[PD:apiutil:ErrRedirectNoLeader]redirect finds no leader\n');
    const again = await pds.get(leader, '/pd/api/v1/stores');
    expect(again.status).toBe(503);
    expect(await pds.get(leader, '/health')).toMatchObject({
      status: 503,
      body: '{"health":"false","reason":"RAFT NO LEADER"}\n',
    });
    const health = JSON.parse((await pds.get(leader, '/pd/api/v1/health')).body) as { name: string; health: boolean }[];
    expect(health.filter((each) => each.health).map(({ name }) => name)).toEqual([leader]);
    for (const name of others) pds.start(name);
    await waitForLeader();
  });
});

describe('three new PD processes', () => {
  beforeEach(startCluster);
  afterEach(stopCluster);

  it('respond as not bootstrapped before the first store joins', async () => {
    const leader = await waitForLeader();
    const { status, body } = await pds.get(leader, '/pd/api/v1/stores');
    expect([status, JSON.parse(body)]).toEqual([
      500,
      '[PD:cluster:ErrNotBootstrapped]TiKV cluster not bootstrapped, please start TiKV first',
    ]);
    expect(await callRpc(leader, 'GetStore', { store_id: 1 })).toMatchObject({
      header: { error: { type: 'NOT_BOOTSTRAPPED', message: 'cluster is not bootstrapped' } },
    });
  });

  it("accept a store's bootstrap, registration and heartbeats", async () => {
    const leader = await waitForLeader();
    const { id } = (await callRpc(leader, 'AllocID', {})) as RpcResponse;
    expect(id).toBe('1');
    expect(await callRpc(leader, 'Bootstrap', { store: STORE, region: { ...REGION, peers: [] } })).toMatchObject({
      header: {
        error: { type: 'UNKNOWN', message: expect.stringContaining('invalid first region peer count 0, must be 1') },
      },
    });
    expect(await callRpc(leader, 'Bootstrap', { store: STORE, region: REGION })).toMatchObject({
      header: { error: null },
    });
    expect(await callRpc(leader, 'Bootstrap', { store: STORE, region: REGION })).toMatchObject({
      header: { error: { type: 'ALREADY_BOOTSTRAPPED' } },
    });
    expect(JSON.parse((await pds.get(leader, '/pd/api/v1/regions/count')).body)).toEqual({ count: 1, regions: null });
    expect(await callRpc(leader, 'PutStore', { store: STORE })).toMatchObject({ header: { error: null } });
    expect(await callRpc(leader, 'PutStore', { store: { ...STORE, id: 4 } })).toMatchObject({
      header: { error: { message: expect.stringMatching(/^duplicated store address: .*already registered by id:1 /) } },
    });
    expect(
      await callRpc(leader, 'PutStore', { store: { ...STORE, id: 4, address: 'old:1', version: '7.1.0' } }),
    ).toMatchObject({
      header: { error: { message: 'version should compatible with version  8.5.5, got 7.1.0' } },
    });
    expect(await readStoreState(leader)).toBe('Down');
    expect(await callRpc(leader, 'StoreHeartbeat', { stats: STORE_STATS })).toMatchObject({
      header: { error: null },
      cluster_version: '8.5.5',
    });
    expect(await readStoreState(leader)).toBe('Up');
  });

  it('keep the cluster, its stores and its regions when all members restart', async () => {
    await bootstrapCluster();
    const first = await waitForLeader();
    await applyChanges(first);
    const before = parseExact((await pds.get(first, '/pd/api/v1/members')).body) as { header: { cluster_id: bigint } };
    // Wait until every member has saved its regions to disk. A member that is killed before that can learn the regions
    // only from new region heartbeats.
    const { stream } = openStream(first);
    const heartbeat = await regionHeartbeat(first);
    await waitFor({
      what: 'regions on every disk',
      withinMs: WAIT_TIMEOUT_MS,
      everyMs: 100,
      poll: () => {
        stream.write(heartbeat);
        return pds.names.filter((name) => existsSync(join(pds.dir, name, 'regions.json')));
      },
      until: (written) => written.length === pds.names.length,
    });
    stream.end();
    await Promise.all(pds.names.map((name) => pds.kill(name)));
    pds.startAll();
    const leader = await waitForLeader();
    const after = parseExact((await pds.get(leader, '/pd/api/v1/members')).body) as { header: { cluster_id: bigint } };
    expect(after.header).toEqual(before.header);
    expect(await readStoreState(leader)).toMatch(/Disconnected|Down/);
    expect(JSON.parse((await pds.get(leader, '/pd/api/v1/region/id/2')).body)).toMatchObject({
      id: 2,
      leader: { role_name: '' },
    });
    expect(JSON.parse((await pds.get(leader, '/pd/api/v1/schedulers')).body)).toEqual([]);
    expect(await readChangesFrom(leader)).toEqual(CHANGES);
  });

  it('exit on SIGTERM and when their parent is gone', async () => {
    const leader = await waitForLeader();
    const [second, third] = pds.names.filter((name) => name !== leader) as [PdName, PdName];
    expect(await pds.stop(leader)).toBe(0);
    expect(await pds.orphan(second)).toBe(0);
    expect(await pds.orphan(third)).toBe(0);
    expect(pds.log(second)).toMatch(/\[INFO] \[main\.go:2] \["closing server"] \[reason="standard input closed"]/);
  });
});

describe('a removed member', () => {
  it('leaves the group immediately and exits, and a second removal is rejected if it would break quorum', async () => {
    const three = await PdProcesses.create();
    try {
      three.startAll();
      const leader = await waitForGroupLeader(three);
      const [gone, stays] = three.names.filter((name) => name !== leader) as [PdName, PdName];
      // Add some log entries. A membership change is allowed only after the log has been truncated, and a short log is
      // never truncated. In a cluster with stores, the log grows long enough within seconds.
      for (let changes = 0; changes < 12; changes += 1) {
        const body = JSON.stringify({ 'schedule.leader-schedule-limit': 5 + changes });
        expect((await three.get(leader, '/pd/api/v1/config', { method: 'POST', body })).status).toBe(200);
      }
      const remove = (name: PdName) => three.get(stays, `/pd/api/v1/members/name/${name}`, { method: 'DELETE' });
      const removed = await remove(gone);
      expect([removed.status, JSON.parse(removed.body)]).toEqual([200, `removed, pd: ${gone}`]);
      const again = await remove(gone);
      expect([again.status, JSON.parse(again.body)]).toEqual([404, `not found, pd: ${gone}`]);
      const health = JSON.parse((await three.get(leader, '/pd/api/v1/health')).body) as { name: string }[];
      expect(health.map(({ name }) => name).toSorted()).toEqual([leader, stays].toSorted());
      await waitFor({
        what: `end of ${gone}`,
        withinMs: WAIT_TIMEOUT_MS,
        poll: () => three.log(gone),
        until: (log) => log.includes('the member has been permanently removed from the cluster'),
      });
      await three.kill(stays);
      const refused = await three.get(leader, `/pd/api/v1/members/name/${leader}`, { method: 'DELETE' });
      expect([refused.status, refused.body]).toEqual([500, expect.stringContaining('not enough started members')]);
    } finally {
      await three.close();
    }
  });
});

describe('one of three PDs, started alone', () => {
  it('accepts connections but never responds', async () => {
    const lonely = await PdProcesses.create();
    try {
      lonely.start('pd-0');
      await waitFor({
        what: 'open port',
        withinMs: WAIT_TIMEOUT_MS,
        poll: () => lonely.log('pd-0'),
        until: (log) => log.includes('Welcome'),
      });
      const { status, body } = await lonely.get('pd-0', '/pd/api/v1/status', { withinMs: 1_500 });
      expect([status, body]).toEqual([null, expect.stringContaining('Timeout')]);
    } finally {
      await lonely.close();
    }
  });
});

async function startCluster(): Promise<void> {
  pds = await PdProcesses.create();
  pds.startAll();
}

async function stopCluster(): Promise<void> {
  for (const client of clients.splice(0)) client.close();
  await pds.close();
}

/** Registers one store with one region. */
async function bootstrapCluster(): Promise<void> {
  const leader = await waitForLeader();
  const accepted = { header: { error: null } };
  expect(await callRpc(leader, 'Bootstrap', { store: STORE, region: REGION })).toMatchObject(accepted);
  expect(await callRpc(leader, 'PutStore', { store: STORE })).toMatchObject(accepted);
  expect(await callRpc(leader, 'StoreHeartbeat', { stats: STORE_STATS })).toMatchObject(accepted);
  await reportRegion(leader);
}

/** Sends a region heartbeat, and waits until every member knows the region's leader. */
async function reportRegion(leader: PdName): Promise<void> {
  const { stream } = openStream(leader);
  const heartbeat = await regionHeartbeat(leader);
  stream.write(heartbeat);
  const request = { header: heartbeat.header, region_id: REGION.id };
  for (const name of pds.names) {
    const client = rpc(name);
    await waitFor({
      what: `region leader on ${name}`,
      withinMs: WAIT_TIMEOUT_MS,
      poll: () => client.call('GetRegionByID', request, { 'pd-allow-follower-handle': 'true' }),
      until: (response) => Boolean((response as RpcResponse).leader),
    });
  }
  stream.end();
}

function isPdName(text: string): boolean {
  return (PD_NAMES as readonly string[]).includes(text);
}

/** Returns the leader that all running members agree on. */
async function waitForLeader(): Promise<PdName> {
  return waitForGroupLeader(pds);
}

async function waitForGroupLeader(group: PdProcesses): Promise<PdName> {
  const named = await waitFor({
    what: 'leader that serves',
    withinMs: WAIT_TIMEOUT_MS,
    poll: async () => {
      const answers = await Promise.all(group.names.map((name) => group.getReportedLeader(name)));
      return [...new Set(answers)];
    },
    until: (answers) => answers.length === 1 && isPdName(answers[0]!),
  });
  return named[0] as PdName;
}

function rpc(name: PdName): RpcClient {
  const client = new RpcClient(pds.clientUrl(name));
  clients.push(client);
  return client;
}

async function fetchHeader(name: PdName): Promise<{ cluster_id: string }> {
  const { header } = (await rpc(name).call('GetMembers', {})) as RpcResponse;
  return { cluster_id: header.cluster_id };
}

async function callRpc(name: PdName, method: string, request: object): ReturnType<RpcClient['call']> {
  return rpc(name).call(method, { header: await fetchHeader(name), ...request });
}

/** The PD settings that `applyChanges` sets through the API. */
const CHANGES = {
  weight: { leader_weight: 2, region_weight: 0.5 },
  limit: { 'add-peer': 3, 'remove-peer': 3 },
  leaderScheduleLimit: 6,
  evicted: ['1'],
};

async function applyChanges(leader: PdName): Promise<void> {
  const follower = pds.names.find((name) => name !== leader)!;
  expect(await post(follower, '/store/1/weight', { leader: 2, region: 0.5 })).toBe("The store's weight is updated.");
  expect(await post(follower, '/store/1/limit', { rate: 3 })).toBe("The store's limit is updated.");
  expect(await post(leader, '/schedulers', { name: 'evict-leader-scheduler', store_id: 1 })).toBe(
    'The scheduler is created.',
  );
  expect(await post(leader, '/config', { 'schedule.leader-schedule-limit': 6 })).toBe('The config is updated.');
}

async function readChangesFrom(name: PdName): Promise<typeof CHANGES> {
  const { status } = (await read(name, '/store/1')) as { status: typeof CHANGES.weight };
  const limits = (await read(name, '/stores/limit')) as Record<string, typeof CHANGES.limit>;
  const schedule = (await read(name, '/config/schedule')) as Record<string, number>;
  const list = (await read(name, '/scheduler-config/evict-leader-scheduler/list')) as { 'store-id-ranges': object };
  return {
    weight: { leader_weight: status.leader_weight, region_weight: status.region_weight },
    limit: limits[1]!,
    leaderScheduleLimit: schedule['leader-schedule-limit']!,
    evicted: Object.keys(list['store-id-ranges']),
  };
}

async function read(name: PdName, path: string): Promise<unknown> {
  return parseExact((await pds.get(name, `/pd/api/v1${path}`)).body);
}

async function post(name: PdName, path: string, body: object): Promise<unknown> {
  const answer = await pds.get(name, `/pd/api/v1${path}`, { method: 'POST', body: JSON.stringify(body) });
  return JSON.parse(answer.body) as unknown;
}

async function readStoreState(name: PdName): Promise<string> {
  const { body } = await pds.get(name, '/pd/api/v1/store/1');
  return (parseExact(body) as { store: { state_name: string } }).store.state_name;
}

async function regionHeartbeat(name: PdName) {
  return {
    header: await fetchHeader(name),
    region: REGION,
    leader: PEER,
    term: 5,
    approximate_size: 1,
  };
}

function openStream(name: PdName): { stream: HeartbeatStream; answers: RpcResponse[]; ends: object[] } {
  const stream = rpc(name).stream('RegionHeartbeat');
  const answers: RpcResponse[] = [];
  const ends: object[] = [];
  stream.on('data', (answer) => answers.push(answer));
  stream.on('status', (status) => ends.push(status));
  stream.on('error', () => undefined);
  return { stream, answers, ends };
}
