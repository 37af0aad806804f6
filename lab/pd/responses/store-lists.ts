import type { StoreLabel, StoreMeta } from '../model.js';
import { getHeartbeatTimeouts } from '../settings.js';
import { getStoreStateName, type StateName } from '../stores.js';
import type { PdView } from '../view.js';
import { json, type PdResponse } from './response.js';
import { buildStoreListResponse } from './stores.js';

const STATE_NAMES: readonly StateName[] = ['Up', 'Disconnected', 'Down', 'Offline', 'Tombstone'];

/** Handles `GET /stores/check?state=`. `state` is a case-insensitive state name and can be repeated. */
export function handleGetStoresByState(view: PdView, query: URLSearchParams): PdResponse {
  const requestedStates = query.getAll('state').map((name) => ({ name, state: parseStateName(name) }));
  const unknown = requestedStates.find(({ state }) => state === undefined);
  if (unknown !== undefined) return json(`unknown StoreState: ${unknown.name}`, 400);
  const states = requestedStates.map(({ state }) => state);
  return buildStoreListResponse(
    view,
    (store) => states.length === 0 || states.includes(getCurrentStateName(view, store)),
  );
}

/** Handles `GET /labels`. Returns the distinct labels of all stores. */
export function handleGetLabels(view: PdView): PdResponse {
  const all = Object.values(view.state.stores).flatMap((store) => store.labels);
  const once = new Map(all.map((label) => [`${label.key}=${label.value}`, label]));
  return json([...once.values()].map(({ key, value }) => ({ key, value })));
}

/**
 * Handles `GET /labels/stores?name=&value=`. Returns the stores with a label that matches both patterns, including
 * Tombstones.
 */
export function handleGetStoresByLabel(view: PdView, query: URLSearchParams): PdResponse {
  const [name, value] = [compilePattern(query.get('name')), compilePattern(query.get('value'))];
  if (name === null || value === null) return json('error parsing regexp', 400);
  const matches = (label: StoreLabel) => name.test(label.key) && value.test(label.value);
  return buildStoreListResponse(view, (store) => store.labels.some(matches));
}

function parseStateName(name: string): StateName | undefined {
  return STATE_NAMES.find((known) => known.toLowerCase() === name.toLowerCase());
}

function getCurrentStateName(view: PdView, store: StoreMeta): StateName {
  return getStoreStateName(store, getHeartbeatTimeouts(view), view.nowNs - view.heartbeats.lastHeartbeatNs(store));
}

function compilePattern(text: string | null): RegExp | null {
  try {
    return new RegExp(text ?? '', 'i');
  } catch {
    return null;
  }
}
