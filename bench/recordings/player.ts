import { createServer, type RequestListener, type ServerResponse } from 'node:http';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { getValueOrNull } from '../../src/domain/monitor/reading.js';
import type { ClientPort, PdStore, Reachability, Store, TikvState } from '../../subjects/tikv/state.js';

/** Replays a recorded cluster's responses on loopback. */
export interface Player {
  /** Origin URLs of the PD members. */
  readonly endpoints: readonly string[];
  /** Replaces the loopback addresses in a text with the recorded node names. */
  replaceAddresses(text: string): string;
  /** Serves this cluster state from now on. */
  serveState(state: TikvState): Promise<void>;
  close(): Promise<void>;
}

/**
 * How a mock port behaves. With `answers`, it responds after `ms` milliseconds. With `open` or `silent`, it accepts
 * connections but never responds. With any other kind, it refuses connections.
 */
type PortBehaviour = { readonly kind: (Reachability | ClientPort)['kind']; readonly ms?: number };

interface MockPort {
  readonly address: string;
  setBehaviour(manner: PortBehaviour): Promise<void>;
  close(): Promise<void>;
}

/**
 * Starts loopback servers that replay a recorded cluster's responses.
 *
 * @param first - A cluster state that includes every node in the recording.
 */
export async function startPlayer(first: TikvState): Promise<Player> {
  let now = first;
  const { pd, stores } = first.health;
  const members = await Promise.all(
    pd.map(({ name }) =>
      openMockPort((request, response) =>
        handlePdRequest(request.url ?? '/', response, { now, name, places: nodeAddresses }),
      ),
    ),
  );
  const statuses = await Promise.all(stores.map(() => openMockPort((_, response) => void response.end('{}'))));
  const clients = await Promise.all(stores.map(() => openMockPort(null)));
  const mapAddresses = (gates: readonly MockPort[], nodes: readonly { readonly name: string }[]) =>
    new Map(nodes.map(({ name }, index) => [name, gates[index]?.address ?? '']));
  const nodeAddresses: NodeAddresses = {
    pd: mapAddresses(members, pd),
    status: mapAddresses(statuses, stores),
    client: mapAddresses(clients, stores),
  };
  const meet = (
    gates: readonly MockPort[],
    nodes: readonly { readonly name: string }[],
    manners: ReadonlyMap<string, PortBehaviour>,
  ) => gates.map((gate, index) => gate.setBehaviour(manners.get(nodes[index]?.name ?? '') ?? { kind: 'refused' }));
  return {
    endpoints: [...nodeAddresses.pd.values()].map((address) => `http://${address}`),
    replaceAddresses: (text) =>
      [...nodeAddresses.client, ...nodeAddresses.pd].reduce(
        (replaced, [name, address]) => replaced.replaceAll(address, name),
        text,
      ),
    async serveState(state) {
      now = state;
      const { health } = state;
      const answers: PortBehaviour = { kind: 'answers' };
      await Promise.all([
        ...meet(members, pd, new Map(health.pd.map(({ name, reach }) => [name, getValueOrNull(reach) ?? answers]))),
        ...meet(
          statuses,
          stores,
          new Map(health.stores.map(({ name, reach }) => [name, getValueOrNull(reach) ?? answers])),
        ),
        ...meet(
          clients,
          stores,
          new Map(health.stores.map(({ name, clientPort }) => [name, getValueOrNull(clientPort) ?? answers])),
        ),
      ]);
    },
    close: async () => void (await Promise.all([...members, ...statuses, ...clients].map((gate) => gate.close()))),
  };
}

/** Opens a port with switchable behaviour. If `listener` is `null`, it accepts connections and sends nothing. */
async function openMockPort(listener: RequestListener | null): Promise<MockPort> {
  let manner: PortBehaviour = { kind: 'answers' };
  const server = listener
    ? createServer((request, response) => {
        if (manner.kind === 'answers') setTimeout(() => listener(request, response), manner.ms ?? 0);
      })
    : createTcpServer((socket) => void socket.on('error', () => {}).end());
  const listen = (port: number) => new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  const hangUp = () =>
    new Promise<void>((resolve) => {
      server.close(() => resolve());
      if ('closeAllConnections' in server) server.closeAllConnections();
    });
  await listen(0);
  const { port } = server.address() as AddressInfo;
  return {
    address: `127.0.0.1:${port}`,
    async setBehaviour(next) {
      manner = next;
      const isOpen = ['answers', 'open', 'silent'].includes(next.kind);
      if (isOpen && !server.listening) await listen(port);
      if (!isOpen && server.listening) await hangUp();
    },
    close: async () => void (server.listening && (await hangUp())),
  };
}

/** Loopback addresses keyed by node name. */
interface NodeAddresses {
  readonly pd: ReadonlyMap<string, string>;
  readonly status: ReadonlyMap<string, string>;
  readonly client: ReadonlyMap<string, string>;
}

interface RequestContext {
  readonly now: TikvState;
  /** Name of the PD member that receives the request. */
  readonly name: string;
  readonly places: NodeAddresses;
}

/** Responds as PD v8.5 does. Requests that need a leader fail while there is none. */
function handlePdRequest(url: string, response: ServerResponse, requestContext: RequestContext): void {
  const { health } = requestContext.now;
  const { pathname, search } = new URL(url, 'http://pd');
  const respond = (body: unknown, status = 200) =>
    void response.writeHead(status).end(typeof body === 'string' ? body : JSON.stringify(body));
  const me = health.pd.find(({ name }) => name === requestContext.name);
  const quorum = me && getValueOrNull(me.quorum);
  if (pathname === '/health')
    return respond(
      { health: String(quorum?.healthy ?? false), reason: quorum?.reason ?? '' },
      quorum?.healthy ? 200 : 503,
    );
  if (pathname === '/pd/api/v1/status')
    return respond({
      start_timestamp: Math.floor(Date.parse((me && getValueOrNull(me.startedAt)) ?? LONG_AGO) / 1_000),
    });
  const leader = getValueOrNull(health.leadership)?.leader ?? null;
  if (leader === null) return respond('[PD:apiutil:ErrRedirect]redirect failed\n', 500);
  if (pathname === '/metrics')
    return respond(leader === requestContext.name ? renderMetrics(requestContext.now) : '# it does not lead\n');
  const found = buildLeaderResponse(pathname.replace('/pd/api/v1/', '') + search, leader, requestContext);
  return found === undefined ? respond('404 page not found\n', 404) : respond(found);
}

const LONG_AGO = '2026-01-01T00:00:00Z';

/** Returns the PD leader's response. Followers forward these requests to the leader. */
function buildLeaderResponse(path: string, leader: string, { now, places }: RequestContext): unknown {
  const { pd, scheduling, regions, stores } = now.health;
  const members = pd.map(({ name }) => {
    const urls = [`http://${places.pd.get(name)}`];
    return { name, client_urls: urls, peer_urls: urls, binary_version: 'v8.5.5' };
  });
  const leading = members.find(({ name }) => name === leader);
  const [, holder = ''] = /^scheduler-config\/([\w-]+)\/list$/.exec(path) ?? [];
  if (holder)
    return {
      'store-id-ranges': Object.fromEntries((getValueOrNull(scheduling.held)?.[holder] ?? []).map((id) => [id, []])),
    };
  const limits = getValueOrNull(scheduling.limits);
  const known: Readonly<Record<string, unknown>> = {
    members: { header: { cluster_id: 1 }, members, leader: leading, etcd_leader: leading },
    health: pd.map(({ name, reach }) => ({ name, health: getValueOrNull(reach)?.kind === 'answers' })),
    stores: { stores: stores.flatMap((store) => buildStoreEntry(store, stores, places)) },
    'regions/count': { count: getValueOrNull(regions.total) ?? 0 },
    schedulers: getValueOrNull(scheduling.schedulers),
    'schedulers?status=paused': getValueOrNull(scheduling.paused),
    'config/schedule': limits && {
      'leader-schedule-limit': limits.leaders,
      'region-schedule-limit': limits.regions,
      'replica-schedule-limit': limits.replicas,
    },
    'config/replicate': { 'max-replicas': 3 },
    'config/rules': [{ group_id: 'pd', role: 'voter', count: 3 }],
  };
  return known[path];
}

function buildStoreEntry({ name, pd }: Store, stores: readonly Store[], { client, status }: NodeAddresses): object[] {
  const pdStore = getValueOrNull(pd);
  if (!pdStore) return [];
  const getStoreId = (other: string) =>
    stores.map((store) => [store.name, getValueOrNull(store.pd)?.id]).find(([one]) => one === other)?.[1];
  const scores = Object.entries(pdStore.networkSlowScores).map(([about, score]) => [getStoreId(about) ?? about, score]);
  return [
    {
      store: {
        id: Number(pdStore.id),
        address: client.get(name),
        status_address: status.get(name),
        version: '8.5.5',
        state_name: pdStore.state,
        start_timestamp: Math.floor(Date.parse(pdStore.startedAt ?? LONG_AGO) / 1_000),
      },
      status: { ...buildStoreCounts(pdStore), network_slow_score: Object.fromEntries(scores) },
    },
  ];
}

const buildStoreCounts = (pdStore: PdStore) => ({
  capacity: pdStore.capacity,
  available: pdStore.available,
  leader_count: pdStore.leaders,
  leader_score: pdStore.leaderScore,
  leader_weight: 1,
  region_count: pdStore.regions,
  region_score: pdStore.regionScore,
  region_weight: 1,
  pending_peer_count: pdStore.pendingPeers,
  last_heartbeat_ts: pdStore.lastHeartbeat ?? '1970-01-01T00:00:00Z',
  ...(pdStore.slowScore !== null && { slow_score: pdStore.slowScore }),
});

function renderMetrics({ health: { regions } }: TikvState): string {
  const kinds = {
    'pending-peer': regions.pendingPeer,
    'down-peer': regions.downPeer,
    'miss-peer': regions.missingPeer,
  };
  const lines = Object.entries(kinds).map(
    ([kind, count]) => `pd_regions_status{type="${kind}-region-count"} ${getValueOrNull(count) ?? 0}`,
  );
  return ['# TYPE pd_regions_status gauge', ...lines, 'pd_cluster_status{type="store_up_count"} 0', ''].join('\n');
}
