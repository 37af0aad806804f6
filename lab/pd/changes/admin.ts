import { formatStrconvError, json, plainError } from '../responses/response.js';
import type { RouteOutcome, RouteRequest } from '../route.js';
import { LOG_LEVELS } from '../setting-rules.js';
import { getHeartbeatTimeouts } from '../settings.js';
import { getStoreStateName } from '../stores.js';
import type { PdView } from '../view.js';
import { parseJsonBody, parseObjectBody } from './body.js';

const RECOVERY_ERROR_PREFIX = '[PD:unsaferecovery:ErrUnsafeRecoveryInvalidInput]invalid input';
/**
 * Response to a valid unsafe recovery request. Unsafe recovery rewrites the stores' Raft groups, which the lab's stores
 * do not support.
 */
const CANNOT_RECOVER = json('this PD simulator cannot recover regions by force', 501);

/** Response to `GET /metric/query` from a PD with no Prometheus configured. */
export const NO_METRIC_STORAGE = plainError(500, "metric storage doesn't set");

/**
 * Handles `POST /admin/log`, whose body is a JSON string that sets this member's log level. The simulator validates the
 * level but does not apply it, because its logs have only one level.
 */
export function setLogLevel({ body }: RouteRequest): RouteOutcome {
  const read = parseJsonBody(body);
  if (!read.ok) return read.answer;
  if (LOG_LEVELS.includes(String(read.value))) return json('The log level is updated.');
  return json(`log level ${read.value} is illegal`, 400);
}

/**
 * Handles `POST /admin/unsafe/remove-failed-stores`. Reproduces PD's validation errors. A request that PD would accept
 * gets a 501.
 */
export function removeFailedStores(view: PdView, { body }: RouteRequest): RouteOutcome {
  const read = parseObjectBody(body);
  if (!read.ok) return read.answer;
  const stores = Array.isArray(read.value.stores) ? read.value.stores.map(Number) : [];
  if (stores.length === 0 && read.value['auto-detect'] !== true)
    return json(`${RECOVERY_ERROR_PREFIX} no store specified`, 500);
  const unknown = stores.find((id) => view.state.stores[id] === undefined);
  if (unknown !== undefined) return json(`${RECOVERY_ERROR_PREFIX} store ${unknown} doesn't exist`, 500);
  const alive = stores.find((id) => isConnected(view, id));
  return alive === undefined
    ? CANNOT_RECOVER
    : json(`${RECOVERY_ERROR_PREFIX} store ${alive} is up and connected`, 500);
}

/**
 * Handles `POST /admin/reset-ts`. Moving the timestamp backwards is rejected, as in PD. Moving it forwards is not
 * supported.
 */
export function resetTimestamp(view: PdView, { body }: RouteRequest): RouteOutcome {
  const read = parseObjectBody(body);
  if (!read.ok) return read.answer;
  const { tso } = read.value;
  if (typeof tso !== 'string') return json('invalid tso value', 400);
  if (!/^\d+$/.test(tso)) return json('invalid tso value', 400);
  const isOld = BigInt(tso) >> LOGICAL_BITS <= BigInt(Math.floor(view.tsoMs));
  if (!isOld) return json('this PD simulator cannot move its clock', 501);
  return json('[PD:tso:ErrResetUserTimestamp]reset user timestamp failed, the specified ts is smaller than now', 403);
}

/**
 * Handles `DELETE /admin/cache/region/{id}`. Drops the region from PD's cache until its leader's next heartbeat. An
 * unknown region is not an error.
 */
export function dropCachedRegion(id: string): RouteOutcome {
  if (!/^\d+$/.test(id)) return json(formatStrconvError('ParseUint', id), 400);
  return {
    commands: [],
    forgottenRegions: [Number(id)],
    answer: json('The region is removed from server cache.'),
  };
}

/**
 * Handles `DELETE /gc/safepoint/{service}`. The simulator keeps no service safe points, so it just reports success, as
 * PD does for a service that has none.
 */
export function removeSafePoint(): RouteOutcome {
  return json('Delete service GC safepoint successfully.');
}

/** Number of low timestamp bits that form the logical counter within one millisecond. */
const LOGICAL_BITS = 18n;

function isConnected(view: PdView, id: number): boolean {
  const store = view.state.stores[id];
  if (store === undefined) return false;
  return (
    getStoreStateName(store, getHeartbeatTimeouts(view), view.nowNs - view.heartbeats.lastHeartbeatNs(store)) === 'Up'
  );
}
