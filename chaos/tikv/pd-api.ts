import type { LabTopology } from '../../lab/labd/topology.js';
import { MedicError } from '../../src/domain/errors.js';

const REQUEST_TIMEOUT_MS = 5_000;

/** A request to PD's HTTP API. `path` is relative to `/pd/api/v1`. */
export interface PdRequest {
  readonly method?: 'GET' | 'POST' | 'DELETE';
  readonly path: string;
  readonly body?: unknown;
  /** @default 5000 */
  readonly timeoutMs?: number;
}

export interface PdReply {
  readonly status: number;
  readonly text: string;
}

/**
 * Sends a request to each PD member in turn and returns the first non-5xx response. If all responses are 5xx, returns
 * the last one. Followers forward requests to the leader.
 *
 * @throws MedicError `MEDIC_CHAOS_TARGET` if no member responds.
 */
export async function requestPd(
  { pd }: LabTopology,
  { method = 'GET', path, body, timeoutMs = REQUEST_TIMEOUT_MS }: PdRequest,
): Promise<PdReply> {
  let last: PdReply | undefined;
  for (const { clientUrl } of pd) {
    const answer = await fetch(`${clientUrl}/pd/api/v1${path}`, {
      method,
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      signal: AbortSignal.timeout(timeoutMs),
    }).catch(() => undefined);
    if (answer) last = { status: answer.status, text: await answer.text() };
    if (last && last.status < 500) return last;
  }
  if (last) return last;
  throw new MedicError(
    'MEDIC_CHAOS_TARGET',
    `no PD member responded to ${method} ${path}`,
    'Wait until PD has a leader.',
  );
}

/**
 * Returns the parsed JSON of a successful GET request.
 *
 * @throws MedicError `MEDIC_CHAOS_TARGET` with PD's response if the status is not 200.
 */
export async function readPd<T>(topology: LabTopology, path: string): Promise<T> {
  const { status, text } = await requestPd(topology, { path });
  if (status === 200) return JSON.parse(text) as T;
  throw new MedicError('MEDIC_CHAOS_TARGET', `PD responded to GET ${path} with ${status} ${text.trim()}`);
}

/**
 * Sends a change request to PD.
 *
 * @throws MedicError `MEDIC_CHAOS_TARGET` with PD's response if PD rejects it.
 */
export async function sendPdChange(topology: LabTopology, request: PdRequest): Promise<void> {
  const { status, text } = await requestPd(topology, request);
  if (status >= 200 && status < 300) return;
  const { method, path } = request;
  throw new MedicError('MEDIC_CHAOS_TARGET', `PD responded to ${method} ${path} with ${status} ${text.trim()}`);
}

interface StoreList {
  readonly stores: readonly {
    readonly store: { readonly id: number; readonly address: string; readonly state_name: string };
    readonly status: {
      readonly leader_count?: number;
      readonly region_count?: number;
      readonly leader_weight?: number;
    };
  }[];
}

/** A store as reported by PD, with its node name, such as `tikv-2`. */
export interface PdStoreInfo {
  readonly name: string;
  readonly id: number;
  readonly state: string;
  readonly leaders: number;
  /** Number of regions that have a peer on this store. */
  readonly regions: number;
  /** PD assigns no leaders to a store whose weight is 0. */
  readonly leaderWeight: number;
}

export async function listPdStores(topology: LabTopology): Promise<readonly PdStoreInfo[]> {
  const { stores } = await readPd<StoreList>(topology, '/stores');
  return stores.flatMap(({ store, status }) => {
    const known = topology.stores.find(({ address }) => address === store.address);
    if (!known) return [];
    const { leader_count: leaders = 0, region_count: regions = 0, leader_weight: leaderWeight = 1 } = status;
    return [{ name: known.name, id: store.id, state: store.state_name, leaders, regions, leaderWeight }];
  });
}
