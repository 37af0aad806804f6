import { condition } from '@temporalio/workflow';
import { ALONE } from '../../src/domain/fleet/members.js';
import { describePresence, takePlace } from '../../src/domain/fleet/presence.js';
import { msBetween } from '../../src/domain/ids.js';
import { formatNames } from '../../src/domain/monitor/self-monitor.js';
import { listWaitingEffects } from '../../src/domain/summary/incident.js';
import { catchActivityFailure, incidentActivities } from '../activity-options.js';
import type { TicketRun } from './run.js';

/* Only a ticket whose recorded settings have `joinsIncidents` has an `incident`, so older histories need no patch. */

/** Leaves out the symptom, whose measured values change all the time, and a hint, unless it frees an effect. */
function serializePresence({ ticket, times }: TicketRun): string {
  const { symptom: _symptom, stage, pagedAt, ...rest } = describePresence(ticket, times.stabilityMs);
  // A ticket of an earlier version did not call the gate when `pagedAt` changed.
  return JSON.stringify([
    rest,
    ticket.episodes && pagedAt,
    stage === 'directed' && !ticket.incident?.lead ? 'open' : stage,
  ]);
}

export const isPlaceOutdated = (run: TicketRun): boolean =>
  run.ticket.incident !== undefined && (run.gateNews.has('regrouped') || run.presence !== serializePresence(run));

/** Tells the gate how the ticket stands, and records its place in its incident. Without the gate, it goes on alone. */
export async function updatePlace(run: TicketRun): Promise<void> {
  const { incident: before = ALONE, turn, openedAt } = run.ticket;
  const { stabilityMs } = run.times;
  const presence = describePresence(run.ticket, stabilityMs);
  // A dead process yields only to another, which is noticed quickly. Other checks take longer to open a ticket.
  const lookAheadMs = stabilityMs * (presence.sign === 'down' ? 0.25 : 0.75);
  const isNew = turn === 0 && presence.stage === 'open' && msBetween(openedAt, run.now()) < lookAheadMs;
  run.gateNews.delete('regrouped');
  run.presence = serializePresence(run);
  const answer = await catchActivityFailure(
    incidentActivities.joinIncident.executeWithOptions({ summary: 'look for other tickets of this incident' }, [
      { ...presence, looksAhead: isNew && presence.sign !== 'risk' },
    ]),
  );
  const isOverdue = before.lead ? before.lead.until <= run.now() || presence.stage !== 'open' : before.isQueued;
  const given = answer.ok ? answer.value : null;
  const { expected, ...place } = given ?? { ...(isOverdue ? ALONE : before), expected: undefined };
  run.expected = expected;
  run.updateState(takePlace(run.ticket, place));
  const joined = place.effects.flatMap(({ ticket }) =>
    before.effects.some((old) => old.ticket === ticket) ? [] : ticket,
  );
  if (joined.length > 0) run.recordEvent({ type: 'related', text: `${formatNames(joined)} joined this incident.` });
  if (JSON.stringify(run.ticket.incident) !== JSON.stringify(before)) run.publishSymptoms();
}

/** Gives the effects of a verified repair time to recover. Any that does not is left to its own ticket. */
export async function verifyEffects(run: TicketRun): Promise<void> {
  const started = run.now();
  const listFailing = () => formatNames(listWaitingEffects(run.ticket).map(({ ticket }) => ticket));
  for (;;) {
    if (isPlaceOutdated(run)) await updatePlace(run);
    const leftMs = run.times.stabilityMs - msBetween(started, run.now());
    if (listFailing() === '' || leftMs <= 0 || run.stopRequest) return;
    const summary = `waiting for ${listFailing()} to recover too`;
    run.publishStatus(summary);
    await condition(() => isPlaceOutdated(run) || run.stopRequest !== null, leftMs, { summary });
  }
}
