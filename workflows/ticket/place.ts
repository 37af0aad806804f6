import { condition } from '@temporalio/workflow';
import { ALONE } from '../../src/domain/fleet/members.js';
import { describePresence, takePlace } from '../../src/domain/fleet/presence.js';
import { msBetween } from '../../src/domain/ids.js';
import { formatNames } from '../../src/domain/monitor/self-monitor.js';
import { sortBySeverity } from '../../src/domain/monitor/violation.js';
import { listWaitingEffects } from '../../src/domain/summary/incident.js';
import { catchActivityFailure, incidentActivities } from '../activity-options.js';
import type { TicketRun } from './run.js';

/** Leaves out the symptoms' texts, whose measured values change all the time, and a hint, unless it frees an effect. */
function serializePresence({ ticket, times }: TicketRun): string {
  const { symptom: _symptom, symptoms, stage, ...rest } = describePresence(ticket, times.stabilityMs);
  const ids = symptoms.map(({ id, severity, since }) => [id, severity, since]);
  return JSON.stringify([rest, ids, stage === 'directed' && !ticket.incident?.lead ? 'open' : stage]);
}

export const isPlaceOutdated = (run: TicketRun): boolean =>
  run.ticket.incident !== undefined && (run.gateNews.has('regrouped') || run.presence !== serializePresence(run));

/** Tells the gate how the ticket stands, and records its place in its incident. Without the gate, it goes on alone. */
export async function updatePlace(run: TicketRun, { hasNewPlan = false } = {}): Promise<void> {
  const { incident: before = ALONE, turn, openedAt } = run.ticket;
  const { stabilityMs } = run.times;
  const presence = describePresence(run.ticket, stabilityMs);
  const plan = hasNewPlan && presence.plan;
  // A dead process yields only to another, which is noticed quickly. Other checks take longer to open a ticket.
  const lookAheadMs = stabilityMs * (presence.sign === 'down' ? 0.25 : 0.75);
  const isNew = turn === 0 && presence.stage === 'open' && msBetween(openedAt, run.now()) < lookAheadMs;
  run.gateNews.delete('regrouped');
  run.presence = serializePresence(run);
  const answer = await catchActivityFailure(
    incidentActivities.joinIncident.executeWithOptions({ summary: 'look for other tickets of this incident' }, [
      { ...presence, ...(plan && { plan: { ...plan, isNew: true } }), looksAhead: isNew && presence.sign !== 'risk' },
    ]),
  );
  const isOverdue = before.lead ? (before.lead.until ?? '') <= run.now() || presence.stage !== 'open' : before.isQueued;
  const given = answer.ok ? answer.value : null;
  const {
    expected,
    related = [],
    ...place
  } = given ?? { ...(isOverdue ? ALONE : before), expected: undefined, related: [] };
  run.expected = expected;
  run.related = related;
  run.updateState({ incident: takePlace(run.ticket, place) });
  // A lead is as urgent as its worst effect, once its diagnosis has explained that effect.
  if (presence.stage === 'planned' || presence.stage === 'handed-over')
    run.updateState({ severity: sortBySeverity([run.ticket, ...place.effects])[0]?.severity ?? run.ticket.severity });
  if (run.ticket.explainedBy && !place.lead?.isExplained) run.updateState({ explainedBy: undefined });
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
