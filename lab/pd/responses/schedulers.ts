import { formatGoTime } from '../go-format.js';
import type { Pause } from '../pauses.js';
import { getSchedulerName } from '../scheduler-entries.js';
import type { PdView } from '../view.js';
import { json, type PdResponse } from './response.js';

const NANOS_PER_SECOND = 1_000_000_000n;

/**
 * Returns the PD leader's schedulers, including paused ones. The list is empty until the leader has loaded its regions.
 */
export function listRunningSchedulers(view: PdView): readonly string[] {
  if (!view.schedule.prepared) return [];
  return view.state.schedulers.filter(({ disable }) => !disable).map(({ type }) => getSchedulerName(type));
}

/**
 * Handles `GET /schedulers[?status=paused|disabled][&timestamp]`. PD never lists a scheduler as disabled, even a
 * removed one. An unknown status is ignored.
 */
export function handleGetSchedulers(view: PdView, query: URLSearchParams): PdResponse {
  const status = query.get('status');
  if (status === 'disabled') return json([]);
  if (status !== 'paused') return json(listRunningSchedulers(view));
  const paused = listPausedSchedulers(view);
  return json(query.has('timestamp') ? paused.map(buildPauseInfo) : paused.map(({ name }) => name));
}

function listPausedSchedulers(view: PdView): { name: string; pause: Pause }[] {
  return listRunningSchedulers(view).flatMap((name) => {
    const pause = view.pauses.getActivePause(name, view.nowNs);
    return pause === null ? [] : [{ name, pause }];
  });
}

function buildPauseInfo({ name, pause }: { readonly name: string; readonly pause: Pause }): object {
  const time = (seconds: number) => formatGoTime(BigInt(seconds) * NANOS_PER_SECOND);
  return { name, paused_at: time(pause.from), resume_at: time(pause.until) };
}
