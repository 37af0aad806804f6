import { findOffsetAfterValue, getGoKind } from '../go-json.js';
import { getCheckerPauseKey } from '../pauses.js';
import { CHECKER_NOT_FOUND, isChecker } from '../responses/checkers.js';
import { json, type PdResponse } from '../responses/response.js';
import { storeNotFound } from '../responses/stores.js';
import type { RouteOutcome, RouteRequest } from '../route.js';
import {
  DEFAULT_SCHEDULERS,
  findEnabledEntry,
  getSchedulerName,
  getSchedulerType,
  isNoArgScheduler,
  isStoreScheduler,
  type SchedulerEntry,
  STORE_SCHEDULERS,
  type StoreSchedulerName,
  upsertEntry,
} from '../scheduler-entries.js';
import type { PdView } from '../view.js';
import { type BodyParseResult, buildTypeErrorResponse, parseObjectBody } from './body.js';

const CREATED = json('The scheduler is created.');
const APPLIED = json('The scheduler has been applied to the store.');
const REMOVED = json('The scheduler is removed.');
const EXISTED = json('[PD:scheduler:ErrSchedulerExisted]scheduler existed', 500);
const NOT_FOUND_TEXT = '[PD:scheduler:ErrSchedulerNotFound]scheduler not found';

/**
 * Handles `POST /schedulers`. If the request is for an evict-leader or grant-leader scheduler that already exists, the
 * requested store is added to that scheduler.
 */
export function addScheduler(view: PdView, { body }: RouteRequest): RouteOutcome {
  const read = parseObjectBody(body);
  if (!read.ok) return read.answer;
  const { name, store_id: storeId } = read.value;
  if (typeof name !== 'string') return json('missing scheduler name', 400);
  if (isStoreScheduler(name)) {
    if (typeof storeId !== 'number') return json('missing store id', 400);
    return addStore(view, { name, storeId });
  }
  if (!isNoArgScheduler(name)) return json('unknown scheduler', 400);
  if (findEnabledEntry(view.state.schedulers, name) !== undefined) return EXISTED;
  const entry = { type: getSchedulerType(name), disable: false };
  return buildSchedulersChange(upsertEntry(view.state.schedulers, entry), CREATED);
}

/**
 * Handles `DELETE /schedulers/{name}`. A name such as `evict-leader-scheduler-<store>` removes only that store from the
 * scheduler.
 */
export function removeScheduler(view: PdView, name: string): RouteOutcome {
  const ofStore = STORE_SCHEDULERS.find((kind) => new RegExp(`^${kind}-\\d+$`).test(name));
  if (ofStore !== undefined)
    return removeSchedulerStore(view, { name: ofStore, storeId: Number(name.split('-').at(-1)) });
  const entry = findEnabledEntry(view.state.schedulers, name);
  if (entry === undefined) return json(NOT_FOUND_TEXT, 404);
  return buildSchedulersChange(withoutEntry(view.state.schedulers, entry), REMOVED, name);
}

/**
 * Handles `POST /schedulers/{name or all}`, which pauses one or all schedulers for the given number of seconds. A delay
 * of 0 ends the pause. Pauses are stored only in the leader's memory.
 */
export function pauseScheduler(view: PdView, name: string, { body }: RouteRequest): RouteOutcome {
  const read = parseDelay(body);
  if (!read.ok) return read.answer;
  const known = view.state.schedulers.filter(({ disable }) => !disable).map(({ type }) => getSchedulerName(type));
  const names = name === 'all' ? known : known.filter((each) => each === name);
  if (names.length === 0) return json(NOT_FOUND_TEXT, 500);
  return {
    commands: [],
    pauses: names.map((each) => ({ name: each, seconds: read.value })),
    answer: json('Pause or resume the scheduler successfully.'),
  };
}

/**
 * Handles `POST /checker/{name}`, which pauses one of PD's region checkers for the given number of seconds. As with
 * scheduler pauses, a delay of 0 ends the pause.
 */
export function pauseChecker(name: string, { body }: RouteRequest): RouteOutcome {
  const read = parseDelay(body);
  if (!read.ok) return read.answer;
  if (!isChecker(name)) return CHECKER_NOT_FOUND;
  return {
    commands: [],
    pauses: [{ name: getCheckerPauseKey(name), seconds: read.value }],
    answer: json(read.value > 0 ? 'Pause the checker successfully.' : 'Resume the checker successfully.'),
  };
}

/** A store to add to or remove from an evict-leader or grant-leader scheduler. */
export interface SchedulerStore {
  readonly name: StoreSchedulerName;
  readonly storeId: number;
  /** New number of leaders to move per batch. If omitted, the batch size is unchanged. */
  readonly batch?: number | undefined;
}

/**
 * Adds a store to the evict-leader or grant-leader scheduler. A store cannot be in both at once (PD:
 * `PauseLeaderTransfer`).
 */
export function addStore({ state }: PdView, { name, storeId, batch }: SchedulerStore): RouteOutcome {
  const there = findEnabledEntry(state.schedulers, name);
  const storeIds = there?.storeIds ?? [];
  if (storeIds.includes(storeId) && batch === undefined) return APPLIED;
  if (state.stores[storeId] === undefined) return storeNotFound(storeId, 500);
  if (!storeIds.includes(storeId) && isLeaderTransferPaused(state, storeId)) {
    return json(`[PD:core:ErrPauseLeaderTransfer]store ${storeId} is paused for leader transfer`, 500);
  }
  const entry = {
    ...(there ?? { type: getSchedulerType(name), disable: false }),
    storeIds: [...new Set([...storeIds, storeId])],
    ...(batch === undefined ? {} : { batch }),
  };
  return buildSchedulersChange(upsertEntry(state.schedulers, entry), there === undefined ? CREATED : APPLIED);
}

function isLeaderTransferPaused({ schedulers }: PdView['state'], storeId: number): boolean {
  return STORE_SCHEDULERS.some((kind) => findEnabledEntry(schedulers, kind)?.storeIds?.includes(storeId) === true);
}

/**
 * Removes a store from a scheduler, and removes the scheduler if that was its last store. PD responds with `null` in
 * both cases.
 */
export function removeSchedulerStore({ state }: PdView, { name, storeId }: SchedulerStore): RouteOutcome {
  const entry = findEnabledEntry(state.schedulers, name);
  if (entry?.storeIds?.includes(storeId) !== true) return json(null, 404);
  const storeIds = entry.storeIds.filter((id) => id !== storeId);
  if (storeIds.length === 0) return buildSchedulersChange(withoutEntry(state.schedulers, entry), json(null), name);
  return buildSchedulersChange(upsertEntry(state.schedulers, { ...entry, storeIds }), json(null));
}

/**
 * Builds the state change that saves the scheduler list. Also unpauses the scheduler named by `resumed`, so that a
 * removed scheduler is not still paused if it is added again.
 */
function buildSchedulersChange(
  schedulers: readonly SchedulerEntry[],
  answer: PdResponse,
  resumed?: string,
): RouteOutcome {
  const pauses = resumed === undefined ? [] : [{ name: resumed, seconds: 0 }];
  return { commands: [{ kind: 'schedule', schedulers }], pauses, answer };
}

/**
 * Removes a scheduler entry. A default scheduler is marked as disabled instead, because PD would start it again if its
 * entry were missing.
 */
function withoutEntry(entries: readonly SchedulerEntry[], gone: SchedulerEntry): SchedulerEntry[] {
  const isDefault = DEFAULT_SCHEDULERS.some(({ type }) => type === gone.type);
  if (isDefault) return upsertEntry(entries, { type: gone.type, disable: true });
  return entries.filter(({ type }) => type !== gone.type);
}

function parseDelay(body: string): BodyParseResult<number> {
  const read = parseObjectBody(body, 'map[string]int64');
  if (!read.ok) return read;
  const { delay } = read.value;
  if (delay === undefined) return { ok: false, answer: json('missing pause time', 400) };
  if (typeof delay === 'number' && Number.isInteger(delay)) return { ok: true, value: delay };
  const got = typeof delay === 'number' ? `number ${delay}` : getGoKind(delay);
  return {
    ok: false,
    answer: buildTypeErrorResponse({ got, goType: 'int64', offset: findOffsetAfterValue(body, 'delay') }),
  };
}
