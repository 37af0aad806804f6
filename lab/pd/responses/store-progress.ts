import type { NodeState } from '../model.js';
import type { PdView } from '../view.js';
import { formatStrconvError, json, type PdResponse } from './response.js';

/** Go's `math.MaxFloat64`, which PD uses for an unknown remaining time. */
const UNKNOWN_REMAINING_SECONDS = Number.MAX_VALUE;

/**
 * Values of `?action=` for which progress is reported. `preparing` is left out, because that state is very brief on a
 * small cluster: a new store starts serving at PD's next check of store states.
 */
const ACTIONS: Readonly<Record<string, NodeState>> = { removing: 'Removing' };

/**
 * Handles `GET /stores/progress?id=` and `?action=removing|preparing`. The drain rate is not measured, so a removal
 * shows no progress until it completes.
 */
export function handleGetStoreProgress(view: PdView, query: URLSearchParams): PdResponse {
  const [id, action] = [query.get('id') ?? '', query.get('action') ?? ''];
  if (id !== '') return buildStoreProgress(view, id);
  if (action === '') return json('need query parameters', 400);
  const state = ACTIONS[action];
  const here = Object.values(view.state.stores).filter(({ nodeState }) => nodeState === state);
  if (here.length === 0)
    return json(`[PD:progress:ErrProgressNotFound]no progress found for the action: ${action}`, 404);
  return json({ action, ...NO_PROGRESS });
}

const NO_PROGRESS = { progress: 0, current_speed: 0, left_seconds: UNKNOWN_REMAINING_SECONDS };

function buildStoreProgress(view: PdView, id: string): PdResponse {
  if (!/^\d+$/.test(id)) return json(formatStrconvError('ParseUint', id), 400);
  const store = view.state.stores[Number(id)];
  const action = Object.entries(ACTIONS).find(([, state]) => store?.nodeState === state)?.[0];
  if (action === undefined) {
    return json(`[PD:progress:ErrProgressNotFound]no progress found for the given store ID: ${id}`, 404);
  }
  return json({ action, store_id: Number(id), ...NO_PROGRESS });
}
