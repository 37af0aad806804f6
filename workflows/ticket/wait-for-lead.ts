import { condition } from '@temporalio/workflow';
import { msBetween, type TicketId } from '../../src/domain/ids.js';
import { hasMessage } from './idle.js';
import type { Inbox } from './inbox.js';
import { notify } from './notify.js';
import { dropProposal } from './pending.js';
import { isPlaceOutdated, updatePlace } from './place.js';
import type { TicketRun } from './run.js';
import { canAutoClose } from './symptom-free.js';

/** Records that the ticket has become an effect, or is one no longer. Returns the text, or `null` if neither is new. */
export function recordLead(run: TicketRun): string | null {
  const [before, lead] = [run.announcedLead, run.ticket.incident?.lead?.ticket];
  if (lead === before) return null;
  run.announcedLead = lead;
  const text = lead
    ? `This ticket waits for ${lead}, whose investigation covers its symptoms`
    : `This ticket no longer waits for ${before}, and gets its own investigation`;
  run.recordEvent({ type: 'related', text });
  return text;
}

/**
 * Waits instead of investigating while another ticket leads, while a better one to start from is about to open, or
 * until it is this ticket's turn.
 *
 * @returns Whether the ticket waited. The main loop then calls this again.
 */
export async function waitForLead(run: TicketRun, inbox: Inbox): Promise<boolean> {
  if (isPlaceOutdated(run)) await updatePlace(run);
  const text = recordLead(run);
  if (text) await notify(run, 'announce which ticket investigates', { kind: 'filed', text });
  const { lead, isQueued } = run.ticket.incident ?? {};
  if (!lead && !isQueued && !run.expected) return false;
  if (canAutoClose(run)) return true;
  const started = run.now();
  const { stabilityMs, proof, remindMs } = run.times;
  // It asks again before its deadline too, in case the gate's news is lost.
  const leftMs = lead?.until ? msBetween(started, lead.until) : isQueued ? stabilityMs : 0;
  const forMs = lead && !lead.until ? remindMs : Math.max(proof.sampleMs, Math.min(stabilityMs, leftMs));
  const other = isQueued
    ? 'its turn, while other alerts are investigated'
    : `the checks of ${run.expected}, which have begun to fail`;
  const summary = `waiting for ${lead?.ticket ?? other}`;
  run.publishStatus(summary);
  const isWoken = () => hasMessage(run, inbox) || isPlaceOutdated(run) || canAutoClose(run);
  await condition(isWoken, forMs, { summary });
  run.updateState({ waitedMs: run.ticket.waitedMs + msBetween(started, run.now()) });
  await updatePlace(run);
  return true;
}

/**
 * Makes the ticket an effect of another, whose cause the reasoner has found to explain its symptoms too.
 *
 * @returns `false` if this ticket has a symptom that the reasoner has not seen, if its symptoms have outlasted the other's
 *   recovery, or if the other waits for this one.
 */
export async function followTicket(run: TicketRun, lead: TicketId): Promise<boolean> {
  run.updateState({ explainedBy: lead });
  await updatePlace(run);
  return run.ticket.explainedBy !== undefined;
}

/** Drops a new plan if another ticket's makes all of its changes, and waits for that ticket. Returns whether it did. */
export async function mergePlan(run: TicketRun): Promise<boolean> {
  const { pending, incident } = run.ticket;
  if (!incident || !pending || pending.proposal.by) return false;
  await updatePlace(run, { hasNewPlan: true });
  const lead = run.ticket.incident?.lead?.ticket;
  if (!lead) return false;
  const why = `the plan of ${lead} makes the same change`;
  dropProposal(run, { end: 'not-run', note: why });
  run.updateState({ explainedBy: lead });
  run.transition('merged', why);
  return true;
}
