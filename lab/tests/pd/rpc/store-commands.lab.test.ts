import { createServer, type Server } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { PdNode } from '../../../pd/node.js';
import { createRpcServer, type RpcServer } from '../../../pd/rpc/server.js';
import type { Command, StoreCommand, StoreCommandStream } from '../../../pd/schedule/store-command.js';
import { applyCommand } from '../../../pd/state.js';
import { waitFor } from '../../wait.js';
import { buildClusterState, buildLeaderView } from '../leader-view.js';
import { RpcClient, type RpcResponse } from '../rpc-client.js';

const CLUSTER_ID = '7713933192204896888';
const view = buildLeaderView({
  state: applyCommand(buildClusterState(4), { kind: 'name-cluster', clusterId: CLUSTER_ID }).state,
});
const streamsByStore = new Map<number, StoreCommandStream>();

/** A mock leader that accepts every heartbeat and records which stream belongs to which store. */
const node = {
  view: () => view,
  handleRegionHeartbeat: () => ({ accepted: true, moved: false }),
  bindStream: (storeId, stream) => void streamsByStore.set(storeId, stream),
  isBound: (storeId) => streamsByStore.has(storeId),
} as Partial<PdNode> as PdNode;

let rpc: RpcServer;
let port: Server;
let client: RpcClient;

beforeAll(async () => {
  rpc = createRpcServer({ node, keepAliveMs: 60_000 });
  port = createServer((socket) => rpc.accept(socket));
  await new Promise<void>((done) => port.listen(0, '127.0.0.1', done));
  const address = port.address() as { readonly port: number };
  client = new RpcClient(`http://127.0.0.1:${address.port}`);
});

afterAll(() => {
  client.close();
  rpc.close();
  port.close();
});

function heartbeat(storeId: number): object {
  const leader = { id: 20 + storeId, store_id: storeId };
  return { header: { cluster_id: CLUSTER_ID }, region: { id: 2, peers: [leader] }, leader };
}

/** Opens a stream and reports a region that this store leads. */
async function openStoreStream(storeId: number): Promise<RpcResponse[]> {
  streamsByStore.delete(storeId);
  const answers: RpcResponse[] = [];
  const stream = client.stream('RegionHeartbeat');
  stream.on('data', (answer) => answers.push(answer));
  stream.on('error', () => undefined);
  stream.write(heartbeat(storeId));
  await waitFor({
    what: `stream of store ${storeId} bound`,
    withinMs: 5_000,
    poll: () => streamsByStore.get(storeId),
    until: (seen) => seen !== undefined,
  });
  return answers;
}

function buildStoreCommand(command: Command): StoreCommand {
  const target = { id: 21, storeId: 1, role: 'Voter' } as const;
  return { storeId: 1, regionId: 2, epoch: { confVer: 5, version: 3 }, target, command };
}

async function waitForCommand(answers: RpcResponse[]): Promise<RpcResponse> {
  const seen = await waitFor({
    what: 'order',
    withinMs: 5_000,
    poll: () => answers,
    until: ({ length }) => length > 0,
  });
  return seen.at(-1)!;
}

describe("PD's commands on a heartbeat stream", () => {
  it('identify the region, its epoch and its leader, and request one operation', async () => {
    const answers = await openStoreStream(1);
    const peer = { id: 22, storeId: 2, role: 'Voter' } as const;
    streamsByStore.get(1)?.send(buildStoreCommand({ kind: 'transfer-leader', peer, peers: [peer] }));
    expect(await waitForCommand(answers)).toMatchObject({
      header: { cluster_id: CLUSTER_ID, error: null },
      region_id: '2',
      region_epoch: { conf_ver: '5', version: '3' },
      target_peer: { id: '21', store_id: '1', role: 'Voter' },
      transfer_leader: { peer: { id: '22', store_id: '2' }, peers: [{ id: '22' }] },
      change_peer_v2: null,
      change_peer: null,
    });
  });

  it('change peers singly or jointly, and distinguish an empty list from a missing one', async () => {
    const answers = await openStoreStream(1);
    const peer = { id: 99, storeId: 4, role: 'Learner' } as const;
    streamsByStore
      .get(1)
      ?.send(buildStoreCommand({ kind: 'change-peers', changes: [{ type: 'AddLearnerNode', peer }] }));
    expect(await waitForCommand(answers)).toMatchObject({
      change_peer_v2: { changes: [{ change_type: 'AddLearnerNode', peer: { id: '99', role: 'Learner' } }] },
      transfer_leader: null,
    });
    answers.length = 0;
    streamsByStore.get(1)?.send(buildStoreCommand({ kind: 'change-peers', changes: [] }));
    expect(await waitForCommand(answers)).toMatchObject({ change_peer_v2: { changes: [] } });
  });

  it('go to the most recently bound stream', async () => {
    const first = await openStoreStream(1);
    const second = await openStoreStream(1);
    streamsByStore.get(1)?.send(buildStoreCommand({ kind: 'change-peers', changes: [] }));
    await waitForCommand(second);
    expect(first).toEqual([]);
  });
});
