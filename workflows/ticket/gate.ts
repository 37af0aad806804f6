import { CancellationScope, condition } from '@temporalio/workflow';
import { getBatchTimeoutMs } from '../../src/domain/approval/batch.js';
import { getPolicyActionName, type Step } from '../../src/domain/approval/proposal.js';
import { listOtherServices, listStepNodes, spansServices } from '../../src/domain/approval/services.js';
import type { Lease } from '../../src/domain/dispatch/dispatcher.js';
import { QUEUE_POLL_MS } from '../../src/domain/fleet/slots.js';
import { type Instant, msBetween } from '../../src/domain/ids.js';
import { escapeMarkdown } from '../../src/domain/text/markdown.js';
import { hasUnexplainedSymptoms } from '../../src/domain/ticket/reopening.js';
import { judgePlan, WITHDRAWALS } from '../../src/domain/ticket/standing-plan.js';
import type { GateRequest, StepRef } from '../activity-contract.js';
import { bookkeepingActivities } from '../activity-options.js';
import type { StepContext, StepResult } from './execute-once.js';
import { createSymptomNotifier, separateSymptoms } from './new-symptoms.js';
import { checkNextRun, startNextRun } from './next-run.js';
import type { TicketRun } from './run.js';

/* The ticket's side of the fleet's gate. */

/** Added to the time for a step and for a verification, for the checks before and after them. */
const MARGIN_MS = 60_000;

/** Behind every place in the queue. Unlike infinity, it can be passed to the next workflow run as JSON. */
const NOT_QUEUED = Number.MAX_SAFE_INTEGER;

/** Waits for permission to run a step. Gives up after `gateGiveUpMs` without moving up in the queue. */
export async function acquireLease(run: TicketRun, at: StepContext): Promise<Lease | StepResult> {
  const resumed = run.takeBookmark().gate;
  const since = resumed?.since ?? run.now();
  const notified = new Set(resumed?.notified);
  const notifyOfNewSymptoms = createSymptomNotifier(run, notified);
  let progress = resumed?.progress ?? { at: since, ahead: NOT_QUEUED };
  const hadSymptoms = resumed?.hadSymptoms ?? run.ticket.violations.length > 0;
  let lastReported = resumed?.lastReported ?? '';
  const withdrawnMeanwhile = resumed && findWithdrawal(run, at, resumed);
  if (withdrawnMeanwhile) return { kind: 'not-run', reason: withdrawnMeanwhile };
  for (;;) {
    const answer = await askGate(run, at, since);
    if (answer.granted) {
      const { target, until } = answer.lease;
      run.recordEvent({
        type: 'gate',
        granted: true,
        reason: `this ticket may run actions on ${target} until ${until}`,
      });
      return answer.lease;
    }
    const { why, reason, ahead = progress.ahead } = answer;
    if (why === 'stopped' && run.ticket.pending)
      run.updateState({ pending: { ...run.ticket.pending, stoppedBy: reason } });
    if (why === 'rate' || why === 'stopped') return { kind: 'changed', reason, changes: [reason] };
    progress = { at: ahead < progress.ahead ? run.now() : progress.at, ahead };
    const leftMs = run.times.gateGiveUpMs - msBetween(progress.at, run.now());
    if (leftMs <= 0) return { kind: 'shut', reason };
    if (reason !== lastReported) run.recordEvent({ type: 'gate', granted: false, reason });
    lastReported = reason;
    run.publishStatus(`waiting for permission to run the next step: ${reason}`);
    if (mustSeparate(run, at)) await separateSymptoms(run);
    await notifyOfNewSymptoms(why === 'held' ? 'filed' : 'escalated');
    const wait = { since, hadSymptoms, isQueued: answer.ahead !== undefined };
    // A new run begins with the plan's first step, so a plan or rollback that has begun has to end in this one.
    if (isFirstStep(at) && checkNextRun(run))
      await startNextRun(run, { gate: { ...wait, progress, lastReported, notified: [...notified] } });
    const withdrawn = await waitForTurn(run, at, { ...wait, reason, leftMs });
    if (withdrawn) return { kind: 'not-run', reason: withdrawn };
  }
}

async function askGate(run: TicketRun, at: StepContext, since: Instant) {
  const { permit, ref, step, undoes } = at;
  const action = step.action ?? 'call';
  const { pending, severity } = run.ticket;
  const steps = undoes || !pending ? [step] : pending.proposal.steps;
  const isStart = !undoes && ref.step === 1 && !pending?.ran;
  const isPreApproved = !undoes && pending?.ruling?.kind === 'pre-approved';
  const request: GateRequest = {
    ...ref,
    target: step.target,
    action: undoes ? `undo ${action}` : action,
    forMs: getBatchTimeoutMs(step, at.followers) + MARGIN_MS,
    rate: undoes || permit.approvedBy ? null : permit.rate,
    ...describeReach(run, at, steps),
    plan: {
      places: [...new Set(steps.flatMap(listPlaces))],
      unattended: isStart && isPreApproved ? listActions(steps) : [],
      // A verification that is going well at its deadline gets as long again.
      verifyMs: 2 * run.times.proof.deadlineMs + MARGIN_MS,
      isCritical: severity === 'critical',
      since,
    },
  };
  run.gateNews.clear();
  const summary = `request permission to run: ${escapeMarkdown(step.describe)}`;
  const answer = await bookkeepingActivities.gate.executeWithOptions({ summary }, [request]);
  // A plan that a person approved only because of a stop still says something about its pre-approval.
  if (answer.isAtGate) run.atGate ??= { preApproved: isPreApproved || pending?.stoppedBy ? listActions(steps) : [] };
  return answer;
}

const getOwnService = ({ place, ticket }: TicketRun): string => place.subject ?? ticket.subject;

function describeReach(
  run: TicketRun,
  { step, ref, undoes }: StepContext,
  plan: readonly Step[],
): Pick<GateRequest, 'across'> {
  // The rollback of a restart also reverts the files that the restart put into effect.
  const steps = undoes && step.change?.site?.activates ? run.ticket.applied : plan;
  if (!spansServices(steps)) return {};
  const own = getOwnService(run);
  const affects = step.affects?.filter(({ isInUnit }) => isInUnit);
  return {
    across: {
      owner: step.service ?? own,
      disturbed: step.isCheck ? [] : listStepNodes({ ...step, affects }, own),
      remaining: steps.slice(undoes ? 0 : ref.step - 1).flatMap((one) => listStepNodes(one, own)),
      places: steps.flatMap((one) => listPlaces(one).map((target) => ({ service: one.service ?? own, target }))),
    },
  };
}

const listPlaces = ({ call, target, isCheck }: Step): string[] =>
  isCheck ? [] : [target, ...(call.kind === 'shell' ? [call.host] : [])];

const listActions = (steps: readonly Step[]): string[] => [
  ...new Set(steps.flatMap(({ action, isCheck }) => (isCheck ? [] : (getPolicyActionName(action) ?? [])))),
];

const isFirstStep = ({ ref, undoes }: StepContext): boolean => ref.step === 1 && !undoes;

interface GateWait {
  readonly since: Instant;
  readonly isQueued: boolean;
  readonly hadSymptoms: boolean;
}

/** Returns the reason if the step is no longer wanted. */
function findWithdrawal(run: TicketRun, at: StepContext, wait: GateWait): string | null {
  const { ticket, stopRequest } = run;
  if (stopRequest) return `${stopRequest.by} asked to ${stopRequest.kind} the ticket`;
  if (isFirstStep(at) && ticket.retryRequest) return WITHDRAWALS.retried;
  if (!hasNotBegun(run, at)) return null;
  const verdict = judgePlan({ ticket, isHinted: false, isExpired: false, now: run.now() });
  // An agent's plan, or a person's for a ticket without symptoms, was never about them.
  const isIrrelevant = verdict === 'recovered' && (ticket.agentRun || !wait.hadSymptoms);
  return verdict === 'stands' || isIrrelevant ? null : WITHDRAWALS[verdict];
}

const hasNotBegun = ({ ticket }: TicketRun, at: StepContext): boolean => isFirstStep(at) && !ticket.pending?.ran;

/** A freeze can last long, and a new symptom must not wait for its end to be investigated. */
const mustSeparate = (run: TicketRun, at: StepContext): boolean =>
  hasNotBegun(run, at) && hasUnexplainedSymptoms(run.ticket);

/** Each request adds a dozen events to the history, so a plan that has been held for long asks less often. */
function getRetryMs(run: TicketRun, since: Instant, leftMs: number): number {
  const { gateRetryMs } = run.times;
  const slowerMs = Math.min(QUEUE_POLL_MS, leftMs, Math.round(msBetween(since, run.now()) / 10));
  return Math.max(slowerMs, gateRetryMs);
}

/** Waits until it is time to ask again. Returns the reason if the step is no longer wanted. */
async function waitForTurn(
  run: TicketRun,
  at: StepContext,
  wait: GateWait & { readonly reason: string; readonly leftMs: number },
): Promise<string | null> {
  const { since, isQueued, reason, leftMs } = wait;
  const started = run.now();
  const forMs = isQueued ? Math.min(QUEUE_POLL_MS, leftMs) : getRetryMs(run, since, leftMs);
  await condition(
    () => findWithdrawal(run, at, wait) !== null || run.gateNews.has('turn') || mustSeparate(run, at),
    forMs,
    {
      summary: `not yet permitted to run: ${escapeMarkdown(reason)}`,
    },
  );
  run.updateState({ waitedMs: run.ticket.waitedMs + (isQueued ? msBetween(started, run.now()) : forMs) });
  return findWithdrawal(run, at, wait);
}

/** Releases the ticket's locks on its service and hosts. They must not be kept while no step is running. */
export function releaseTicketLease(run: TicketRun, unused?: StepRef): Promise<void> {
  const { pending, applied } = run.ticket;
  const others = listOtherServices([...applied, ...(pending?.proposal.steps ?? [])], getOwnService(run));
  return CancellationScope.nonCancellable(() =>
    bookkeepingActivities.release.executeWithOptions({ summary: "release this ticket's lock on the service" }, [
      { ticket: run.ticket.id, ...run.place, unused, ...(others.length > 0 && { others }) },
    ]),
  );
}

/** Gives up the repair slot, or the place in the queue, once the plan has been verified, rolled back or dropped. */
export async function leaveGateIfDone(run: TicketRun): Promise<void> {
  const { phase, pending } = run.ticket;
  const isUnderWay = ['remediating', 'verifying', 'undoing'].includes(phase) || (phase === 'proposing' && pending?.ran);
  if (!isUnderWay) await leaveGate(run);
}

export async function leaveGate(run: TicketRun): Promise<void> {
  if (!run.atGate) return;
  const ticket = run.ticket.id;
  run.atGate = null;
  await CancellationScope.nonCancellable(() =>
    bookkeepingActivities.leaveGate.executeWithOptions({ summary: 'free the repair slot' }, [{ ticket }]),
  );
}

/** Suspends the pre-approvals of the plan that is being verified, on every service. */
export async function suspendPreApprovals(run: TicketRun, failures: readonly string[]): Promise<void> {
  const actions = run.atGate?.preApproved ?? [];
  if (actions.length === 0) return;
  const ticket = run.ticket.id;
  const reason = `checks began to fail after it ran for ${ticket}: ${failures.slice(0, 5).join(', ')}`;
  run.recordEvent({ type: 'related', text: `The pre-approval of ${actions.join(', ')} is suspended on all services.` });
  await CancellationScope.nonCancellable(() =>
    bookkeepingActivities.suspend.executeWithOptions({ summary: 'suspend the pre-approval' }, [
      { ticket, actions, reason },
    ]),
  );
}
