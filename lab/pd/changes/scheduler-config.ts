import { formatStrconvError, json, NOT_FOUND } from '../responses/response.js';
import type { RouteOutcome, RouteRequest } from '../route.js';
import { findEnabledEntry, isStoreScheduler, type SchedulerEntry, upsertEntry } from '../scheduler-entries.js';
import type { PdView } from '../view.js';
import { parseObjectBody } from './body.js';
import { addStore, removeSchedulerStore } from './schedulers.js';

/** Maximum number of leaders that a scheduler moves per batch (PD: `evict_leader.go`, `balance_leader.go`). */
const MAX_BATCH_SIZE = 10;

/**
 * PD's response when the settings of an evict-leader or grant-leader scheduler are updated, even if no value changed.
 */
const APPLIED = json('The scheduler has been applied to the store.');

/**
 * Handles `POST /scheduler-config/{name}/config`. Supports `store_id` and `batch` for evict-leader, `store_id` for
 * grant-leader, `batch` for balance-leader, and `recovery-duration` (in seconds) for evict-slow-store. The responses
 * are based on PD's source code and were not captured from a running PD.
 */
export function configureScheduler(view: PdView, name: string, { body }: RouteRequest): RouteOutcome {
  const entry = findEnabledEntry(view.state.schedulers, name);
  if (entry === undefined) return NOT_FOUND;
  const read = parseObjectBody(body);
  if (!read.ok) return read.answer;
  const { store_id: storeId, batch } = read.value;
  if (name === 'balance-leader-scheduler') return configureBalance(view, entry, read.value);
  if (name === 'evict-slow-store-scheduler') return configureSlowStore(view, entry, read.value);
  if (!isStoreScheduler(name)) return NOT_FOUND;
  const withBatch = name === 'evict-leader-scheduler' && typeof batch === 'number' ? batch : undefined;
  if (withBatch !== undefined && !isValidBatchSize(withBatch))
    return json('batch is invalid, it should be in [1, 10]', 400);
  if (typeof storeId === 'number') return addStore(view, { name, storeId, batch: withBatch });
  return withBatch === undefined ? APPLIED : buildEntryUpdate(view, { ...entry, batch: withBatch }, APPLIED);
}

/** Handles `DELETE /scheduler-config/{name}/delete/{store}`, which behaves like `DELETE /schedulers/{name}-{store}`. */
export function removeFromScheduler(view: PdView, name: string, store: string): RouteOutcome {
  if (!isStoreScheduler(name) || findEnabledEntry(view.state.schedulers, name) === undefined) return NOT_FOUND;
  if (!/^\d+$/.test(store)) return json(formatStrconvError('ParseUint', store), 400);
  return removeSchedulerStore(view, { name, storeId: Number(store) });
}

function configureBalance(
  view: PdView,
  entry: SchedulerEntry,
  requested: Readonly<Record<string, unknown>>,
): RouteOutcome {
  const { batch } = requested;
  if (batch === undefined) return json('Config item is not found.', 400);
  if (typeof batch !== 'number' || !isValidBatchSize(batch)) {
    return json('invalid batch size which should be an integer between 1 and 10', 400);
  }
  return buildEntryUpdate(view, { ...entry, batch }, json('Config is updated.'));
}

function configureSlowStore(
  view: PdView,
  entry: SchedulerEntry,
  requested: Readonly<Record<string, unknown>>,
): RouteOutcome {
  const { 'recovery-duration': recoverySeconds } = requested;
  if (typeof recoverySeconds !== 'number' || recoverySeconds < 0) {
    return json('invalid argument for recovery-duration', 400);
  }
  return buildEntryUpdate(view, { ...entry, recoverySeconds }, json('Config updated.'));
}

function buildEntryUpdate({ state }: PdView, entry: SchedulerEntry, answer: typeof APPLIED): RouteOutcome {
  return { commands: [{ kind: 'schedule', schedulers: upsertEntry(state.schedulers, entry) }], answer };
}

function isValidBatchSize(batch: number): boolean {
  return Number.isInteger(batch) && batch >= 1 && batch <= MAX_BATCH_SIZE;
}
