import type { HttpCall } from '../../src/domain/diagnosis/query.js';
import type { Target } from '../../src/domain/ids.js';
import type { PdStore, TikvState } from './state.js';

/**
 * Queries a store's status port. TiKV responds with 200 and an empty body as soon as its process is serving, which says
 * nothing about Raft or the disk.
 */
export const buildStatusPortQuery = (node: Target): HttpCall =>
  buildGetCall({ api: 'tikv-status', node, path: '/status' });

/** Queries PD's view of one store, or of all stores if the ID is unknown. */
export const buildStoreQuery = (id: string | null): HttpCall =>
  buildGetCall({ api: 'pd', path: id === null ? '/pd/api/v1/stores' : `/pd/api/v1/store/${id}` });

/** Queries etcd for whether this member sees a quorum. */
export const buildEtcdHealthQuery = (node: Target): HttpCall => buildGetCall({ api: 'pd', node, path: '/health' });

export const buildPdMembersQuery = (): HttpCall => buildGetCall({ api: 'pd', path: '/pd/api/v1/members' });

/** Queries the existing schedulers, including paused ones. */
export const buildSchedulersQuery = (): HttpCall => buildGetCall({ api: 'pd', path: '/pd/api/v1/schedulers' });
export const buildPausedSchedulersQuery = (): HttpCall =>
  buildGetCall({ api: 'pd', path: '/pd/api/v1/schedulers?status=paused' });
/** Queries the stores that an evict-leader or grant-leader scheduler applies to. */
export const buildSchedulerStoresQuery = (scheduler: string): HttpCall =>
  buildGetCall({ api: 'pd', path: `/pd/api/v1/scheduler-config/${scheduler}/list` });
/** Queries the scheduling limits and flags. */
export const buildScheduleConfigQuery = (): HttpCall => buildGetCall({ api: 'pd', path: '/pd/api/v1/config/schedule' });

/** Queries PD's view of all stores. */
export const buildStoresQuery = (): HttpCall => buildGetCall({ api: 'pd', path: '/pd/api/v1/stores' });

/** Returns a store's ID in PD's API, or `null` if PD did not report it. */
export const getPdStoreId = (state: TikvState, store: Target): string | null => findPdStore(state, store)?.id ?? null;

/** Returns PD's entry for a store, or `null` if PD does not list it or could not be read. */
export function findPdStore({ health }: TikvState, store: Target): PdStore | null {
  const pd = health.stores.find(({ name }) => name === store)?.pd;
  return pd?.known ? pd.value : null;
}

/** Builds a POST or DELETE request that any PD member can serve. `path` is relative to `/pd/api/v1`. */
export const buildPdMutation = (method: 'POST' | 'DELETE', path: string, body?: string): HttpCall => ({
  kind: 'http',
  api: 'pd',
  method,
  path: `/pd/api/v1${path}`,
  ...(body === undefined ? {} : { body }),
});

function buildGetCall(call: Pick<HttpCall, 'api' | 'node' | 'path'>): HttpCall {
  return { kind: 'http', method: 'GET', ...call };
}
