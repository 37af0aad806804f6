import type { Batch } from '../src/changes/batch.js';
import type { Step } from '../src/domain/approval/proposal.js';
import { isOperationChange } from '../src/domain/changes/prepared.js';
import { getActionSubject } from '../src/domain/ids.js';
import { negateVerdict } from '../src/domain/monitor/reading.js';
import type { HttpEntry, HttpJournal } from '../src/host/http-journal.js';
import { formatJournalKey, type JournalEntry } from '../src/host/journal.js';
import type { CheckVerdict } from '../src/subject/health-check.js';
import { checkActionEffect, findAction } from '../src/subject/plan.js';
import type { QueryActivities, StepReconciliation } from '../workflows/activity-contract.js';
import { findBatch } from './batches.js';
import { getCancellationSignal } from './cancellation.js';
import { checkChangeEffect, checkHostEffect } from './change-step.js';
import { findJournal } from './host-access.js';
import { settlePublication } from './publish-step.js';
import { getCurrentRunId } from './run-id.js';
import { getSubjectContext, type SubjectContext, type SubjectContexts } from './subject-context.js';

export interface SettleDeps {
  readonly subjectContexts: SubjectContexts;
  readonly journalDir: string;
  readonly httpJournal: HttpJournal;
}

/**
 * Creates the activity that determines what happened to a step whose outcome is unknown. The journal, which records
 * each step before it starts, shows whether the step ran and how it ended. A fresh cluster state shows whether it took
 * effect. Nothing is run or sent again, and a worker that was presumed lost cannot start the step late.
 */
export function createSettleActivities(deps: SettleDeps): Pick<QueryActivities, 'settle'> {
  return {
    async settle({
      ticket,
      subject,
      proposal,
      step,
      try: attempt,
      plan,
      followers,
      isGivenUp,
    }): Promise<StepReconciliation> {
      const journalMethod = isGivenUp ? 'close' : 'read';
      const subjectContext = getSubjectContext(
        deps.subjectContexts,
        plan.service ?? getActionSubject({ ticket, subject }),
      );
      const key = { run: getCurrentRunId(), proposal, step, try: attempt };
      const onHost = plan.call.kind === 'shell' ? findJournal(subjectContext, plan.call, deps) : undefined;
      const found =
        plan.call.kind === 'shell'
          ? interpretHostEntry((await onHost?.[journalMethod](key, getCancellationSignal())) ?? { state: 'none' })
          : interpretHttpEntry(await deps.httpJournal[journalMethod](key));
      if (plan.publish) {
        const settled = await settlePublication(subjectContext, plan.publish, { hasStarted: found.entry !== 'none' });
        return { journal: formatJournalKey(key), ...settled };
      }
      const batch = findBatch(subjectContext, { plan, followers }, { ...deps, journal: formatJournalKey(key) });
      const done = batch
        ? await checkBatchEffect(subjectContext, batch, found)
        : await checkStepEffect(subjectContext, plan, found, typeof attempt === 'string');
      const { says, isAccepted: _, ...entry } = found;
      return {
        journal: formatJournalKey(key),
        ...entry,
        done: done.verdict,
        reason: `the journal says ${says}; ${done.reason}`,
      };
    },
  };
}

interface JournalResult extends Pick<StepReconciliation, 'entry' | 'exit'> {
  readonly says: string;
  /** True if an HTTP request got a successful response. */
  readonly isAccepted?: boolean;
}

function interpretHostEntry(entry: JournalEntry): JournalResult {
  if (entry.state === 'none') return { entry: 'none', exit: null, says: 'the command never started' };
  if (entry.state === 'started')
    return entry.running
      ? { entry: 'running', exit: null, says: 'the command is still running' }
      : { entry: 'finished', exit: null, says: 'the command started, but its outcome is not known' };
  const exit = entry.outcome.exitCode;
  return { entry: 'finished', exit, says: `the command exited with code ${exit}` };
}

/**
 * Interprets an HTTP journal entry. The activity that sent the request has ended, so a request with no recorded result
 * is no longer in flight. Only its effect can show whether it arrived.
 */
function interpretHttpEntry(entry: HttpEntry): JournalResult {
  if (entry.state === 'none') return { entry: 'none', exit: null, says: 'the request was never sent' };
  if (entry.state === 'started')
    return { entry: 'finished', exit: null, says: 'the request was sent, but no result was recorded' };
  const { status, failure } = entry.reply;
  return {
    entry: 'finished',
    exit: null,
    isAccepted: status !== null && status >= 200 && status < 300,
    says: `the request ended with ${status === null ? failure : `HTTP ${status}`}`,
  };
}

const checkBatchEffect = async (context: SubjectContext, batch: Batch, found: JournalResult): Promise<CheckVerdict> =>
  found.entry === 'running' ? verdictFromExit(found) : checkHostEffect(context, batch);

const ACCEPTED: CheckVerdict = { verdict: 'yes', reason: 'the service accepted the call' };

/** Unless the step is a predefined action or a typed change, only a success in the journal is evidence. */
async function checkStepEffect(
  context: SubjectContext,
  plan: Step,
  found: JournalResult,
  isUndo: boolean,
): Promise<CheckVerdict> {
  if (plan.change) {
    if (found.entry === 'running' || (isOperationChange(plan.change.change) && found.exit !== null))
      return verdictFromExit(found);
    const effect = await checkChangeEffect(context, plan);
    if (effect) return effect;
    return found.isAccepted
      ? ACCEPTED
      : { verdict: 'unknown', reason: 'Medic cannot tell whether the call took effect' };
  }
  const action = findAction(context.subject, plan.action);
  if (!action && found.isAccepted) return ACCEPTED;
  if (!action && found.exit === 0) return verdictFromExit(found);
  if (!action)
    return { verdict: 'unknown', reason: 'Medic cannot check the effect of a call that is not a predefined action' };
  if (action.playbookStep?.endTells) return verdictFromExit(found);
  const effect = checkActionEffect(
    action,
    await context.observer.observe('placement', getCancellationSignal()),
    plan.target,
  );
  // A rollback is done when the effect of the original step is gone.
  return isUndo ? negateVerdict(effect) : effect;
}

function verdictFromExit({ entry, exit }: JournalResult): CheckVerdict {
  if (entry === 'running')
    return { verdict: 'unknown', reason: 'the command is still running, so its result is not known yet' };
  return exit === 0
    ? { verdict: 'yes', reason: 'the command exited with code 0, which is all that this step requires' }
    : { verdict: 'no', reason: 'the step did not succeed' };
}
