import { readFileSync } from 'node:fs';
import { createSecureServer, createServer, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import protobuf from 'protobufjs';
import { serveHttp } from '../../../support/http-server.js';

/** Written apart from Medic's own definitions, so that a wrong field number on either side fails the tests. */
const { root } = protobuf.parse(
  `syntax = "proto3";
  message Peer { uint64 id = 1; uint64 store_id = 2; }
  message Epoch { uint64 conf_ver = 1; uint64 version = 2; }
  message Region { uint64 id = 1; Epoch region_epoch = 4; repeated Peer peers = 5; }
  message Context { uint64 region_id = 1; Epoch region_epoch = 2; Peer peer = 3; int32 api_version = 21; uint64 cluster_id = 35; }
  message Request { Context context = 1; int64 tp = 2; bytes data = 3; repeated bytes ranges = 4; uint64 start_ts = 7; }
  message NotLeader { Peer leader = 2; }
  message EpochNotMatch { repeated Region current_regions = 1; }
  message Empty {}
  message Error {
    string message = 1; NotLeader not_leader = 2; Empty region_not_found = 3; EpochNotMatch epoch_not_match = 5;
    Empty server_is_busy = 6; Empty from_a_later_version = 99;
  }
  message Response { bytes data = 1; Error region_error = 2; Empty locked = 3; string other_error = 4; }`,
  { keepCase: true },
);
const [REQUEST, RESPONSE] = [root.lookupType('Request'), root.lookupType('Response')];

export const CLUSTER_ID = '7713933192204896888';
export const CHECKSUM = { data: Buffer.from([0x08, 0, 0x10, 0, 0x18, 0]) };
export const readPem = (name: string) => readFileSync(`tests/fixtures/tls/${name}`, 'utf8');

export interface MockRegion {
  readonly id: number;
  voters: readonly number[];
  leader: number | null;
  version: number;
}

export interface ReceivedRead {
  readonly store: number;
  readonly path: string;
  readonly request: { readonly context: { readonly region_id: string; readonly region_epoch: { version: string } } };
}

/** `hang` never answers, and a number is a gRPC status. */
export type MockAnswer = object | 'hang' | number;

export interface MockTikv {
  readonly pdOrigin: string;
  /** What the stores know, and what PD lists. They begin as equal copies. */
  regions: MockRegion[];
  listed: MockRegion[];
  /** Replaces a store's answer, unless it returns `undefined`. */
  override: (store: number, regionId: number) => MockAnswer | undefined;
  /** These stores drop each gRPC connection, although their ports accept it. */
  readonly cutOff: Set<number>;
  isPdDown: boolean;
  readonly reads: ReceivedRead[];
  readonly pdRequests: string[];
  close(): Promise<void>;
}

export interface MockOptions {
  readonly stores?: number;
  readonly regions?: number;
  readonly hasTls?: boolean;
  /** The last store is TiFlash, with a learner of every region. */
  readonly hasTiFlash?: boolean;
}

/** Starts a PD and its stores on loopback. Stores are numbered from 1, and lead the regions in turn. */
export async function startMockTikv(options: MockOptions = {}): Promise<MockTikv> {
  const { stores = 4, regions = 12, hasTls, hasTiFlash } = options;
  const layOut = () =>
    Array.from({ length: regions }, (_, index): MockRegion => {
      const voters = [0, 1, 2].map((next) => ((index + next) % stores) + 1);
      return { id: 1_000 + index, voters, leader: voters[0] ?? null, version: 1 };
    });
  const ids = Array.from({ length: stores + Number(hasTiFlash ?? false) }, (_, index) => index + 1);
  const servers = await Promise.all(ids.map((id) => serveStore(id, () => cluster, hasTls)));
  const status = await serveHttp((_, response) => response.end());
  const describeStore = (id: number) => ({
    store: {
      id,
      address: servers[id - 1]?.address,
      status_address: status.address,
      state_name: 'Up',
      labels: id > stores ? [{ key: 'engine', value: 'tiflash' }] : [],
    },
    status: {
      leader_count: cluster.listed.filter(({ leader }) => leader === id).length,
      region_count: cluster.listed.filter(({ voters }) => voters.includes(id)).length,
      slow_score: 1,
      last_heartbeat_ts: new Date(Date.now() + 86_400_000).toISOString(),
    },
  });
  const toKey = (id: number) => id.toString(16).padStart(8, '0');
  const describeRegion = ({ id, voters, leader, version }: MockRegion) => ({
    id,
    end_key: id === cluster.listed.at(-1)?.id ? '' : toKey(id + 1),
    epoch: { conf_ver: 1, version },
    peers: [...voters.map(toPeer), ...(hasTiFlash ? [{ ...toPeer(stores + 1), role_name: 'Learner' }] : [])],
    leader: leader ? toPeer(leader) : {},
  });
  function answerPd({ pathname, searchParams }: URL): unknown {
    const member = { name: 'pd-0', client_urls: [pd.origin], binary_version: 'v8.5.5' };
    const [route, id] = pathname.replace('/pd/api/v1', '').split(/\/(\d+)$/);
    const list = (some: readonly MockRegion[]) => ({ regions: some.map(describeRegion) });
    const from = searchParams.get('key') ?? '';
    const answers: Record<string, () => unknown> = {
      '/health': () => ({ health: 'true' }),
      '/members': () => ({
        header: { cluster_id: CLUSTER_ID },
        members: [member],
        leader: member,
        etcd_leader: member,
      }),
      '/stores': () => ({ stores: ids.map(describeStore) }),
      '/regions/count': () => ({ count: cluster.listed.length }),
      '/regions/key': () =>
        list(cluster.listed.filter((one) => toKey(one.id) >= from).slice(0, Number(searchParams.get('limit')))),
      '/regions/store': () => list(cluster.listed.filter(({ voters }) => voters.includes(Number(id)))),
      '/region/id': () => list(cluster.listed.filter((one) => one.id === Number(id))).regions[0] ?? { id: 0 },
    };
    return answers[route ?? '']?.();
  }
  const pd = await serveHttp(({ url = '' }, response) => {
    cluster.pdRequests.push(url);
    if (cluster.isPdDown) return void response.writeHead(503).end('no leader');
    const answer = answerPd(new URL(url, 'http://pd'));
    if (answer === undefined) response.writeHead(404).end('404 page not found\n');
    else response.end(JSON.stringify(answer));
  });
  const cluster: MockTikv = {
    pdOrigin: pd.origin,
    regions: layOut(),
    listed: layOut(),
    override: () => undefined,
    cutOff: new Set(),
    isPdDown: false,
    reads: [],
    pdRequests: [],
    close: async () => void (await Promise.all([pd, status, ...servers].map((server) => server.close()))),
  };
  return cluster;
}

const toPeer = (store: number) => ({ id: 100 + store, store_id: store });

/** Makes the checks of TiKV's raftstore, in its order. */
function answerRead({ store, request: { context } }: ReceivedRead, cluster: MockTikv): MockAnswer {
  const regionId = Number(context.region_id);
  const region = cluster.regions.find(({ id }) => id === regionId);
  const instead = cluster.override(store, regionId);
  if (instead !== undefined) return instead;
  if (!region?.voters.includes(store)) return { region_error: { region_not_found: {} } };
  const { leader, version, voters } = region;
  if (leader !== store) return { region_error: { not_leader: leader ? { leader: toPeer(leader) } : {} } };
  if (Number(context.region_epoch.version) === version) return CHECKSUM;
  const current = { id: regionId, region_epoch: { conf_ver: 1, version }, peers: voters.map(toPeer) };
  return { region_error: { epoch_not_match: { current_regions: [{ ...current, id: 1 }, current] } } };
}

function respond(stream: ServerHttp2Stream, answer: MockAnswer): void {
  if (answer === 'hang' || stream.destroyed) return;
  const headers = { ':status': 200, 'content-type': 'application/grpc' };
  if (typeof answer === 'number') {
    stream.respond({ ...headers, 'grpc-status': String(answer) }, { endStream: true });
    return;
  }
  const message = RESPONSE.encode(RESPONSE.fromObject(answer)).finish();
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  stream.respond(headers, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
  stream.end(Buffer.concat([prefix, message]));
}

async function serveStore(store: number, getCluster: () => MockTikv, hasTls = false) {
  const server = hasTls
    ? createSecureServer({
        cert: readPem('server.pem'),
        key: readPem('server.key'),
        ca: readPem('ca.pem'),
        requestCert: true,
      })
    : createServer();
  const sessions = new Set<ServerHttp2Session>();
  server.on('session', (session: ServerHttp2Session) => {
    sessions.add(session);
    if (getCluster().cutOff.has(store)) session.destroy();
  });
  server.on('stream', (stream: ServerHttp2Stream, headers: Record<string, string>) => {
    const chunks: Buffer[] = [];
    stream.on('error', () => undefined).on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('end', () => {
      if (chunks.length === 0) return;
      const request = REQUEST.toObject(REQUEST.decode(Buffer.concat(chunks).subarray(5)), { longs: String });
      const read = { store, path: headers[':path'] ?? '', request: request as ReceivedRead['request'] };
      getCluster().reads.push(read);
      respond(stream, answerRead(read, getCluster()));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: () =>
      new Promise<void>((resolve) => {
        server.close(() => resolve());
        for (const session of sessions) session.destroy();
      }),
  };
}
