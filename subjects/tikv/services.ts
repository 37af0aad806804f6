import type { HttpCall } from '../../src/domain/diagnosis/query.js';
import type { Target } from '../../src/domain/ids.js';
import type { PdStore, TikvState } from './state.js';

/** TiKV answers 200 with an empty body as soon as its process serves; it says nothing of Raft or disk. */
export const buildStatusPortQuery = (node: Target): HttpCall =>
  buildGetCall({ api: 'tikv-status', node, path: '/status' });

/** PD's opinion of one store, or of all when its id is not known. */
export const buildStoreQuery = (id: string | null): HttpCall =>
  buildGetCall({ api: 'pd', path: id === null ? '/pd/api/v1/stores' : `/pd/api/v1/store/${id}` });

/** etcd's word on the quorum, as this member sees it. */
export const buildEtcdHealthQuery = (node: Target): HttpCall => buildGetCall({ api: 'pd', node, path: '/health' });

export const buildPdMembersQuery = (): HttpCall => buildGetCall({ api: 'pd', path: '/pd/api/v1/members' });

/** Schedulers that exist, paused ones included. */
export const buildSchedulersQuery = (): HttpCall => buildGetCall({ api: 'pd', path: '/pd/api/v1/schedulers' });
export const buildPausedSchedulersQuery = (): HttpCall =>
  buildGetCall({ api: 'pd', path: '/pd/api/v1/schedulers?status=paused' });
/** The stores of an evict or grant scheduler. */
export const buildSchedulerStoresQuery = (scheduler: string): HttpCall =>
  buildGetCall({ api: 'pd', path: `/pd/api/v1/scheduler-config/${scheduler}/list` });
/** Limits and switches of scheduling. */
export const buildScheduleConfigQuery = (): HttpCall => buildGetCall({ api: 'pd', path: '/pd/api/v1/config/schedule' });

/** All stores as PD sees them. */
export const buildStoresQuery = (): HttpCall => buildGetCall({ api: 'pd', path: '/pd/api/v1/stores' });

/** The id by which PD's API knows a store; `null`: PD did not tell. */
export const getPdStoreId = (state: TikvState, store: Target): string | null => findPdStore(state, store)?.id ?? null;

/** `null`: PD does not list it, or was not heard. */
export function findPdStore({ vitals }: TikvState, store: Target): PdStore | null {
  const pd = vitals.stores.find(({ name }) => name === store)?.pd;
  return pd?.known ? pd.value : null;
}

/** A change through whichever member of PD answers. `path` below `/pd/api/v1`. */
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
