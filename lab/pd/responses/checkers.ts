import { getCheckerPauseKey } from '../pauses.js';
import type { PdView } from '../view.js';
import { json, type PdResponse } from './response.js';

/** PD's background region checkers, which can be paused by name. The simulator runs only `rule` and `joint-state`. */
const CHECKERS = ['learner', 'replica', 'rule', 'split', 'merge', 'joint-state', 'affinity'];

export const CHECKER_NOT_FOUND = json('[PD:checker:ErrCheckerNotFound]checker not found', 500);

/** `GET /checker/{name}` */
export function handleGetChecker(view: PdView, name: string): PdResponse {
  if (!isChecker(name)) return CHECKER_NOT_FOUND;
  return json({ paused: view.pauses.getActivePause(getCheckerPauseKey(name), view.nowNs) !== null });
}

export function isChecker(name: string): boolean {
  return CHECKERS.includes(name);
}
