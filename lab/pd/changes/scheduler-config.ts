import { json, NOT_FOUND, parseErrorText } from '../answers/answer.js';
import type { Ask, Outcome } from '../route.js';
import { isStoreScheduler, replacedEntry, runningEntry, type SchedulerEntry } from '../scheduler-entries.js';
import type { PdView } from '../view.js';
import { readObject } from './body.js';
import { addStore, removeStoreOf } from './schedulers.js';

/** Maximum batch size (PD: `evict_leader.go`, `balance_leader.go`). */
const MOST_PER_BATCH = 10;

/** PD's response to a settings update of an evict or grant scheduler, even if no value changed. */
const APPLIED = json('The scheduler has been applied to the store.');

/**
 * Handles `POST /scheduler-config/{name}/config`. Supports `store_id` and `batch` for an evict scheduler, `store_id`
 * for a grant scheduler, `batch` for balance-leader, and `recovery-duration` (in seconds) for evict-slow-store. The
 * responses come from PD's source code, not from recordings.
 */
export function configureScheduler(view: PdView, name: string, { body }: Ask): Outcome {
  const entry = runningEntry(view.state.schedulers, name);
  if (entry === undefined) return NOT_FOUND;
  const read = readObject(body);
  if (!read.ok) return read.answer;
  const { store_id: storeId, batch } = read.value;
  if (name === 'balance-leader-scheduler') return configureBalance(view, entry, read.value);
  if (name === 'evict-slow-store-scheduler') return configureSlowStore(view, entry, read.value);
  if (!isStoreScheduler(name)) return NOT_FOUND;
  const withBatch = name === 'evict-leader-scheduler' && typeof batch === 'number' ? batch : undefined;
  if (withBatch !== undefined && !isBatch(withBatch)) return json('batch is invalid, it should be in [1, 10]', 400);
  if (typeof storeId === 'number') return addStore(view, { name, storeId, batch: withBatch });
  return withBatch === undefined ? APPLIED : replace(view, { ...entry, batch: withBatch }, APPLIED);
}

/** Handles `DELETE /scheduler-config/{name}/delete/{store}`, which behaves like `DELETE /schedulers/{name}-{store}`. */
export function removeFromScheduler(view: PdView, name: string, store: string): Outcome {
  if (!isStoreScheduler(name) || runningEntry(view.state.schedulers, name) === undefined) return NOT_FOUND;
  if (!/^\d+$/.test(store)) return json(parseErrorText('ParseUint', store), 400);
  return removeStoreOf(view, { name, storeId: Number(store) });
}

function configureBalance(view: PdView, entry: SchedulerEntry, asked: Readonly<Record<string, unknown>>): Outcome {
  const { batch } = asked;
  if (batch === undefined) return json('Config item is not found.', 400);
  if (typeof batch !== 'number' || !isBatch(batch)) {
    return json('invalid batch size which should be an integer between 1 and 10', 400);
  }
  return replace(view, { ...entry, batch }, json('Config is updated.'));
}

function configureSlowStore(view: PdView, entry: SchedulerEntry, asked: Readonly<Record<string, unknown>>): Outcome {
  const { 'recovery-duration': recoverySeconds } = asked;
  if (typeof recoverySeconds !== 'number' || recoverySeconds < 0) {
    return json('invalid argument for recovery-duration', 400);
  }
  return replace(view, { ...entry, recoverySeconds }, json('Config updated.'));
}

function replace({ state }: PdView, entry: SchedulerEntry, answer: typeof APPLIED): Outcome {
  return { commands: [{ kind: 'schedule', schedulers: replacedEntry(state.schedulers, entry) }], answer };
}

function isBatch(batch: number): boolean {
  return Number.isInteger(batch) && batch >= 1 && batch <= MOST_PER_BATCH;
}
