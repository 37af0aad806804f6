import { findEnabledEntry } from '../scheduler-entries.js';
import { getSectionSettings, getTtlSetting } from '../settings.js';
import type { PdView } from '../view.js';
import { json, type PdResponse } from './response.js';

/** Schedulers that support diagnostics, and the schedule limit that applies to each. */
const LIMIT_BY_SCHEDULER: Readonly<Record<string, 'leader' | 'region'>> = {
  'balance-leader-scheduler': 'leader',
  'balance-region-scheduler': 'region',
};

/**
 * Handles `GET /schedulers/diagnostic/{name}`. An active scheduler's status is `scheduling` while one of its operators
 * runs, and `pending` while its schedule limit is exhausted. Otherwise the status is `normal`, and the summary gives
 * the number of balanced stores.
 */
export function handleGetDiagnostic(view: PdView, name: string): PdResponse {
  const counts = LIMIT_BY_SCHEDULER[name];
  if (counts === undefined) {
    return json(`[PD:diagnostic:ErrSchedulerUndiagnosable]${name} hasn't supported diagnostic`, 500);
  }
  const status = getDiagnosticStatus(view, { name, counts });
  const level = Object.values(view.state.stores).filter(({ state }) => state === 'Up').length;
  return json({
    name,
    status,
    summary: status === 'normal' ? `${level} store(s) StoreScoreDisallowed; ` : '',
    timestamp: Number(view.nowNs / 1_000_000_000n),
  });
}

type Status = 'disabled' | 'paused' | 'halted' | 'scheduling' | 'pending' | 'normal';

function getDiagnosticStatus(
  view: PdView,
  { name, counts }: { readonly name: string; readonly counts: 'leader' | 'region' },
): Status {
  if (findEnabledEntry(view.state.schedulers, name) === undefined) return 'disabled';
  if (view.pauses.getActivePause(name, view.nowNs) !== null) return 'paused';
  const setting = (key: string) => getTtlSetting(view, `schedule.${key}`) ?? getSectionSettings(view, 'schedule')[key];
  if (String(setting('halt-scheduling')) === 'true') return 'halted';
  const { operators } = view.schedule;
  if (operators.some(({ desc }) => desc === name)) return 'scheduling';
  const running = operators.filter(({ kinds }) => kinds[0] === counts).length;
  return running >= Number(setting(`${counts}-schedule-limit`)) ? 'pending' : 'normal';
}
