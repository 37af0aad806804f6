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

/**
 * Sends a request to each PD member in turn, until one gives a response other than 5xx. Followers forward requests to
 * the leader.
 *
 * @param tolerated - A status that counts as success, besides 2xx.
 * @throws MedicError `MEDIC_CHAOS_TARGET` if no member responds, or with PD's response if PD rejects the request.
 */
export async function requestPd({ pd }: LabTopology, request: PdRequest, tolerated?: number): Promise<string> {
  const { method = 'GET', path, body, timeoutMs = REQUEST_TIMEOUT_MS } = request;
  let failure = `no PD member responded to ${method} ${path}`;
  for (const { clientUrl } of pd) {
    const options = { method, body: JSON.stringify(body), signal: AbortSignal.timeout(timeoutMs) };
    const answer = await fetch(`${clientUrl}/pd/api/v1${path}`, options).catch(() => undefined);
    if (!answer) continue;
    const text = await answer.text();
    if (answer.ok || answer.status === tolerated) return text;
    failure = `PD responded to ${method} ${path} with ${answer.status} ${text.trim()}`;
    if (answer.status < 500) break;
  }
  throw new MedicError('MEDIC_CHAOS_TARGET', failure, 'Wait until PD has a leader.');
}

export const readPd = async <T>(topology: LabTopology, path: string): Promise<T> =>
  JSON.parse(await requestPd(topology, { path })) as T;

interface StoreList {
  readonly stores?: readonly {
    readonly store: Readonly<Record<'address' | 'state_name', string>> & { id: number; labels?: unknown };
    readonly status: Partial<Record<`${'leader' | 'region'}_${'count' | 'weight'}`, number>>;
  }[];
}

export async function listPdStores(topology: LabTopology) {
  const { stores = [] } = await readPd<StoreList>(topology, '/stores');
  return stores.map(({ store, status }) => ({
    name: topology.stores.find(({ address }) => address === store.address)?.name ?? store.address,
    id: store.id,
    state: store.state_name,
    labels: store.labels ?? [],
    leaders: status.leader_count ?? 0,
    regions: status.region_count ?? 0,
    leaderWeight: status.leader_weight ?? 1,
    regionWeight: status.region_weight ?? 1,
  }));
}
