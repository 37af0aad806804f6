import { condition, isCancellation } from '@temporalio/workflow';
import { isBetweenEpisodes } from '../../src/domain/episodes/gaps.js';
import { msBetween } from '../../src/domain/ids.js';
import { describeUnclearedAlerts, listCheckedAlerts, listUnclearedAlerts } from '../../src/domain/ticket/alerts.js';
import { describeRemoval, listRemovedNodes, REMOVAL_ADVICE } from '../../src/domain/ticket/gone-nodes.js';
import { hasRecoveredAfterRepair, hasRecoveredUnattended } from '../../src/domain/ticket/manual-fix.js';
import { hasNewSymptoms } from '../../src/domain/ticket/reopening.js';
import { queryActivities } from '../activity-options.js';
import { escalate } from './escalate.js';
import { resumeFailedWork } from './failed-work.js';
import type { Inbox } from './inbox.js';
import { canVerifyAgain, isSoonAfterVerification, verifyAgain } from './late-recovery.js';
import { isPlaceOutdated, updatePlace } from './place.js';
import { startRecoveryCheck } from './recovery.js';
import type { TicketRun } from './run.js';
import { canAutoClose, looksFixedByHand, mayReturn } from './symptom-free.js';
import { waitForPerson } from './wait-for-person.js';

export const hasMessage = (run: TicketRun, inbox: Inbox): boolean =>
  run.stopRequest !== null ||
  inbox.hinted ||
  run.ticket.retryRequest !== undefined ||
  inbox.amendment?.isOwnPlan === true;

/** Waits for the stability window first, so that anyone fixing the service by hand can finish and report it. */
export async function checkLastingRecovery(run: TicketRun, inbox: Inbox, isRecovered: () => boolean): Promise<void> {
  if (await waitForStability(run, () => !isRecovered() || hasMessage(run, inbox))) startRecoveryCheck(run);
}

async function waitForStability(run: TicketRun, isDisturbed: () => boolean): Promise<boolean> {
  run.publishStatus('all symptoms have cleared; waiting to confirm recovery');
  return !(await condition(isDisturbed, run.times.stabilityMs, { summary: 'waiting to confirm recovery' }));
}

/** Normally covers Alertmanager's default `group_interval` of 5 minutes. A silenced alert would never arrive. */
const MAX_STABILITY_WINDOWS = 6;

/** An alert that has returned reaches its ticket late, so each stability window ends with a read of the expressions. */
async function waitForQuiet(run: TicketRun, isDisturbed: () => boolean): Promise<'quiet' | 'matching' | 'disturbed'> {
  for (let round = 0; round < MAX_STABILITY_WINDOWS; round++) {
    if (!(await waitForStability(run, isDisturbed))) return 'disturbed';
    const { id: ticket, subject, openedAt } = run.ticket;
    const alerts = listCheckedAlerts(run.ticket);
    if (alerts.length === 0) return 'quiet';
    const sample = await queryActivities.sample
      .executeWithOptions({ summary: 'read the alerts before closing' }, [
        { ticket, cause: { class: 'other', target: subject }, since: openedAt, withoutRepair: true, alerts },
      ])
      .catch((error: unknown) => {
        if (isCancellation(error)) throw error;
        // The sender's word that the alerts have ended stands, as it does without a Prometheus.
        return null;
      });
    if (isDisturbed()) return 'disturbed';
    if (!sample?.alerts?.some(({ state }) => state === 'firing')) return 'quiet';
  }
  return 'matching';
}

/**
 * Closes a ticket whose symptoms cleared before any repair, if they stay clear for `stabilityMs`. If they cleared because
 * their node was removed for good, it escalates instead.
 */
export async function tryAutoClose(run: TicketRun, inbox: Inbox): Promise<boolean> {
  if (!canAutoClose(run)) return false;
  const removed = listRemovedNodes(run.ticket);
  if (removed.length > 0) {
    await escalate(run, describeRemoval(removed), { advice: REMOVAL_ADVICE });
    return true;
  }
  // Its lead and its effects are waiting to hear of the recovery.
  if (isPlaceOutdated(run)) await updatePlace(run);
  const quiet = await waitForQuiet(run, () => !canAutoClose(run) || hasMessage(run, inbox));
  if (quiet === 'disturbed') return false;
  if (isPlaceOutdated(run)) await updatePlace(run);
  if (run.ticket.incident && !canAutoClose(run)) return false;
  const caveat = quiet === 'matching' ? "; an alert's expression matches, but the alert has not been sent again" : '';
  const reason = `no symptoms for ${Math.round(run.times.stabilityMs / 1000)} s, ${explainRecovery(run)}${caveat}`;
  const expired = listUnclearedAlerts(run.ticket);
  run.transition('selfCleared', expired.length > 0 ? `${reason}; ${describeUnclearedAlerts(expired)}` : reason);
  return true;
}

/** There is nothing to investigate in the gap between two episodes. Returns whether the ticket waited. */
export async function waitOutGap(run: TicketRun, inbox: Inbox): Promise<boolean> {
  const isLeftAlone = !mayReturn(run) && (!run.ticket.firstActAt || hasRecoveredAfterRepair(run.ticket));
  if (!isBetweenEpisodes(run.ticket) || !isLeftAlone) return false;
  const started = run.now();
  if (isPlaceOutdated(run)) await updatePlace(run);
  run.publishStatus('all symptoms have cleared; waiting to see whether they come back');
  await condition(() => !isBetweenEpisodes(run.ticket) || hasMessage(run, inbox));
  run.updateState({ waitedMs: run.ticket.waitedMs + msBetween(started, run.now()) });
  return !inbox.hinted;
}

function explainRecovery({ ticket: { incident, returned } }: TicketRun): string {
  const lead = incident?.lead;
  if (lead?.repair) return `after the repair in ${lead.ticket}: ${lead.repair}`;
  if (lead) return `while it waited for ${lead.ticket}`;
  return `and this ticket ran no ${returned ? 'further ' : ''}repair`;
}

interface EscalatedWait {
  readonly remind: () => Promise<void>;
  /** Archiving is retried throughout the wait, so it shows when a lost store is back. */
  readonly isArchived: () => boolean;
}

/** Waits indefinitely on an escalated ticket for a message or a recovery, and sends reminders. */
export async function waitWhileEscalated(
  run: TicketRun,
  inbox: Inbox,
  { remind, isArchived }: EscalatedWait,
): Promise<void> {
  const started = Date.now();
  const mayVerifyAgain = canVerifyAgain(run);
  const awaitsRecovery = () => mayVerifyAgain && isSoonAfterVerification(run);
  const hasRecovered = () => awaitsRecovery() && run.ticket.violations.length === 0;
  const verifiesAnyRecovery = run.ticket.firstActAt !== null && !run.ticket.agentRun;
  const hasRecoveredAlone = () =>
    verifiesAnyRecovery &&
    !awaitsRecovery() &&
    hasRecoveredUnattended(run.ticket) &&
    !mayReturn(run) &&
    !isBetweenEpisodes(run.ticket);
  const isStoreBack = () => run.ticket.awaitsStore !== undefined && isArchived();
  await waitForPerson(run, {
    what: 'a person',
    expiresAt: null,
    isWoken: () =>
      hasMessage(run, inbox) ||
      isStoreBack() ||
      canAutoClose(run) ||
      hasRecovered() ||
      looksFixedByHand(run) ||
      hasRecoveredAlone() ||
      hasNewSymptoms(run.ticket),
    remind,
    notice: { kind: 'escalated', text: run.ticket.brief ?? run.ticket.symptom },
  });
  run.updateState({ waitedMs: run.ticket.waitedMs + (Date.now() - started) });
  if (run.stopRequest || run.ticket.retryRequest || inbox.amendment?.isOwnPlan) return;
  if (isStoreBack() && !inbox.hinted) return resumeFailedWork(run);
  if (looksFixedByHand(run)) return startRecoveryCheck(run);
  if (await tryAutoClose(run, inbox)) return;
  if (!inbox.hinted && hasRecoveredAlone()) return checkLastingRecovery(run, inbox, hasRecoveredAlone);
  if (!inbox.hinted) return hasRecovered() ? verifyAgain(run) : undefined;
  inbox.hinted = false;
  run.updateState({ brief: null });
  run.transition('hinted', `hint received: ${run.ticket.hints.at(-1)?.text ?? ''}`);
}
