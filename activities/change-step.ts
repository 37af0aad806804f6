import { checkHostEffect, checkSetting, confirmChange } from '../src/changes/effect.js';
import { getHostInput } from '../src/changes/step.js';
import type { Step } from '../src/domain/approval/proposal.js';
import type { PreparedChange } from '../src/domain/changes/prepared.js';
import type { CheckVerdict } from '../src/subject/health-check.js';
import type { ActionOutcome } from '../workflows/activity-contract.js';
import { getCancellationSignal } from './cancellation.js';
import type { SubjectContext } from './subject-context.js';

async function checkServiceSetting(
  context: SubjectContext,
  { change, target }: Step,
  moment: 'start' | 'end',
): Promise<CheckVerdict | null> {
  if (change?.change.kind !== 'set-service-setting') return null;
  const signal = getCancellationSignal();
  const state = await context.observer.observe('vitals', signal);
  return checkSetting(change, moment, { ...context, state, target: change.node ?? target }, signal);
}

/**
 * Checks that a setting still has the value that the step expects. If it does not, returns the reason why the setting
 * must not be written.
 */
export async function findSettingConflict(context: SubjectContext, step: Step): Promise<string | null> {
  const found = await checkServiceSetting(context, step, 'start');
  return found && found.verdict !== 'yes' ? `Medic did not change the setting: ${found.reason}` : null;
}

/**
 * Confirms a change that the host would otherwise roll back when a timer expires, and returns the step's outcome.
 * Throws if the host does not respond, so that the workflow checks what happened.
 *
 * @param getOutcome - Returns the command's outcome. It throws if the change cut the connection.
 */
export async function withConfirmation(
  { hosts }: SubjectContext,
  { step, journal }: { readonly step: Step; readonly journal: string },
  getOutcome: () => ActionOutcome,
): Promise<ActionOutcome> {
  const input = step.change && !step.change.isRollback ? getHostInput(step.change) : null;
  const host = input?.site.confirmSeconds ? hosts.get(input.site.host) : undefined;
  if (!input || !host) return getOutcome();
  const outcome = await Promise.resolve()
    .then(getOutcome)
    .catch(() => null);
  if (outcome && outcome.outcome !== 'ok') return outcome;
  const { verdict, reason } = await confirmChange(host, input, getCancellationSignal());
  if (verdict === 'unknown') throw new Error(`${journal}: ${reason}`);
  return { outcome: verdict === 'yes' ? 'ok' : 'failed', exit: outcome?.exit ?? null, journal, reason, tail: '' };
}

/**
 * Checks whether a typed change (a structured change, such as a file edit) or its rollback took effect. Returns `null`
 * if the effect cannot be queried. In that case, the only evidence is the response that the step received when it ran.
 */
export async function checkChangeEffect(
  context: SubjectContext,
  step: Step,
  change: PreparedChange,
): Promise<CheckVerdict | null> {
  const input = getHostInput(change);
  if (!input) return checkServiceSetting(context, step, 'end');
  const host = context.hosts.get(input.site.host);
  if (!host) return { verdict: 'unknown', reason: `there is no host named ${input.site.host}` };
  return checkHostEffect(host, { input, isRollback: change.isRollback === true }, getCancellationSignal());
}
