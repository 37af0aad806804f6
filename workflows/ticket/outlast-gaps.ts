import { condition } from '@temporalio/workflow';
import { getEpisodes, hasComeBack } from '../../src/domain/episodes/episodes.js';
import { getProofEnd } from '../../src/domain/episodes/gaps.js';
import { msBetween } from '../../src/domain/ids.js';
import { formatUtcTime } from '../../src/domain/render/format-time.js';
import { hasNewSymptoms } from '../../src/domain/ticket/reopening.js';
import { isRetryDue } from '../../src/domain/ticket/retry.js';
import { leaveGate } from './gate.js';
import type { TicketRun } from './run.js';

/** In stability windows: how long a gap is taken to be if only its beginning was seen. */
const UNKNOWN_GAP_WINDOWS = 3;

/**
 * Holds a healthy verification until the symptoms have stayed away for longer than they did by themselves. The monitor
 * watches meanwhile, so the ticket takes no samples and needs no repair slot.
 *
 * @returns `waited` if the service has to be verified afresh.
 */
export async function outlastGaps(run: TicketRun): Promise<'proven' | 'waited' | 'returned'> {
  const getEnd = () => getProofEnd(run.ticket, UNKNOWN_GAP_WINDOWS * run.times.stabilityMs) ?? run.now();
  if (getEnd() <= run.now()) return 'proven';
  const started = run.now();
  const { count } = getEpisodes(run.ticket);
  const hasReturned = () =>
    getEpisodes(run.ticket).count > count ||
    (hasNewSymptoms(run.ticket) && run.ticket.violations.some(({ since }) => since > started));
  const isOver = () => hasReturned() || run.stopRequest !== null || isRetryDue(run.ticket);
  await leaveGate(run);
  while (getEnd() > run.now() && !isOver()) {
    const why = hasComeBack(run.ticket)
      ? 'the symptom comes and goes, so it has to stay away for longer than it did before'
      : 'a symptom may only have paused, so it has to stay away for longer';
    run.recordEvent({ type: 'waited', why, until: getEnd() });
    run.publishStatus(`verifying until ${formatUtcTime(getEnd())}: ${why}`);
    await condition(isOver, msBetween(run.now(), getEnd()), { summary: why });
  }
  run.updateState({ waitedMs: run.ticket.waitedMs + msBetween(started, run.now()) });
  return hasReturned() ? 'returned' : 'waited';
}
