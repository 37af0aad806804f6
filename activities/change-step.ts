import { setTimeout as pause } from 'node:timers/promises';
import { type Effect, inspectChange, type RecordedChange, readEffect } from '../src/changes/inspect.js';
import type { HostChangeInput } from '../src/changes/kinds/kind.js';
import { isSameValue, readSetting } from '../src/changes/kinds/settings.js';
import { getHostInput } from '../src/changes/step.js';
import type { Step } from '../src/domain/approval/proposal.js';
import { runAndCollect } from '../src/host/collect.js';
import type { Host } from '../src/host/host.js';
import type { CheckVerdict } from '../src/subject/health-check.js';
import { findAction } from '../src/subject/plan.js';
import type { ActionOutcome } from '../workflows/activity-contract.js';
import { getCancellationSignal } from './cancellation.js';
import type { SubjectContext } from './subject-context.js';

/**
 * Checks that a service setting has the value that is expected before (`start`) or after (`end`) a step or its
 * rollback. Returns `null` if the step does not change a service setting.
 */
export async function checkSetting(
  context: SubjectContext,
  step: Step,
  moment: 'start' | 'end',
): Promise<CheckVerdict | null> {
  const { change, before, isRollback, node = step.target } = step.change ?? {};
  if (change?.kind !== 'set-service-setting') return null;
  const signal = getCancellationSignal();
  const state = await context.observer.observe('vitals', signal);
  const expected = (moment === 'start') === (isRollback === true) ? change.value : (before ?? '');
  const current = await readSetting(change, { ...context, state, target: node }, signal);
  if ('code' in current) return { verdict: 'unknown', reason: current.reason };
  return isSameValue(current.value, expected)
    ? { verdict: 'yes', reason: `${change.name} is ${current.value}` }
    : { verdict: 'no', reason: `${change.name} is ${current.value}, not ${expected}` };
}

/**
 * Says why a step is no longer needed, if it would be refused or fail only because its goal has been reached. An earlier
 * step can do that: a node starts once its file is corrected, and a job ends once its timer is stopped.
 */
export async function findReachedGoal(
  { subject, observer, hosts }: SubjectContext,
  step: Step,
): Promise<string | null> {
  const signal = getCancellationSignal();
  const action = findAction(subject, step.action);
  // A playbook's own command has no test of its effect.
  if (action && 'call' in action && !action.playbookStep?.endTells) {
    const state = await observer.observe('placement', signal);
    const done = action.isDone(state, step.target);
    return action.precondition(state, step.target).verdict === 'no' && done.verdict === 'yes' ? done.reason : null;
  }
  const input = step.change && getHostInput(step.change);
  const host = input && hosts.get(input.site.host);
  if (!input || !host) return null;
  const { change, site } = input;
  if (change.kind === 'control-unit' && change.operation === 'stop' && site.unit?.member === null) {
    const { status } = await inspectChange(host, { input, isDeferred: true }, signal);
    return status === 'stopped' ? `${site.unit.name} is already stopped` : null;
  }
  if (change.kind !== 'signal-process') return null;
  const { outcome } = await runAndCollect(host, { ...PROCESS_QUERY, command: `test -d /proc/${change.pid}` }, signal);
  return outcome.exitCode === 1 ? `process ${change.pid} has already ended` : null;
}

const PROCESS_QUERY = { timeoutMs: 8_000, maxBytes: 1_024, canShareConnection: true };

/**
 * Confirms a change that the host would otherwise roll back when a timer expires, and returns the step's outcome.
 * Throws if the host does not respond, so that the workflow checks what happened.
 *
 * @param getOutcome - Returns the command's outcome. It throws if the change cut the connection.
 */
export async function withConfirmation(
  { hosts }: SubjectContext,
  { step, batch, journal }: { readonly step: Step; readonly batch: RecordedChange | null; readonly journal: string },
  getOutcome: () => ActionOutcome,
): Promise<ActionOutcome> {
  const input = batch ?? (step.change && !step.change.isRollback ? getHostInput(step.change) : null);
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

/** Extra time, after the rollback timer expires, for the host to roll the change back and accept logins again. */
const ROLLBACK_GRACE_MS = 15_000;
const RETRY_MS = 1_000;

/**
 * Cancels a change's rollback timer over a new connection. If the host cannot be reached, this function retries until
 * the timer has expired and the host has had time to roll back. The verdict is `yes` if the change stays in effect, and
 * `unknown` if the host never responded.
 */
export async function confirmChange(
  host: Host,
  input: HostChangeInput | RecordedChange,
  signal?: AbortSignal,
): Promise<CheckVerdict> {
  const deadline = performance.now() + (input.site.confirmSeconds ?? 0) * 1_000 + ROLLBACK_GRACE_MS;
  for (;;) {
    const { effect, problem } = await readEffect(host, input, signal);
    if (effect === 'applied') return { verdict: 'yes', reason: 'Medic can still log in after the change' };
    if (effect === 'absent')
      return { verdict: 'no', reason: 'Medic could not log in again after the change, so the host rolled it back' };
    if (effect === 'stuck') return { verdict: 'no', reason: describeEffect(effect, input) };
    if (performance.now() >= deadline || signal?.aborted)
      return { verdict: 'unknown', reason: `the change could not be confirmed: ${problem ?? effect}` };
    await pause(RETRY_MS);
  }
}

/** Returns `null` if the effect cannot be queried. The step's own response is then the only evidence. */
export async function checkChangeEffect(context: SubjectContext, step: Step): Promise<CheckVerdict | null> {
  if (step.change?.object) {
    const { id, name } = step.change.object;
    const effect = (await context.objectChanges?.readEffect(id, getCancellationSignal())) ?? 'unknown';
    if (effect === 'unknown') return { verdict: 'unknown', reason: `${name} cannot be read, or has changed again` };
    const verdict = effect === (step.change.isRollback ? 'absent' : 'applied') ? 'yes' : 'no';
    return { verdict, reason: `the change to ${name} is ${effect === 'applied' ? '' : 'not '}in effect` };
  }
  const input = step.change && getHostInput(step.change);
  return input ? checkHostEffect(context, input, step.change?.isRollback) : checkSetting(context, step, 'end');
}

export async function checkHostEffect(
  context: SubjectContext,
  input: HostChangeInput | RecordedChange,
  isRollback = false,
): Promise<CheckVerdict> {
  const host = context.hosts.get(input.site.host);
  if (!host) return { verdict: 'unknown', reason: `there is no host named ${input.site.host}` };
  // The change may have blocked new SSH logins, so check its rollback over the connection that is already open.
  const { effect, problem } = await readEffect(
    isRollback ? { ...host, unshared: undefined } : host,
    input,
    getCancellationSignal(),
  );
  if (effect === 'unknown') return { verdict: 'unknown', reason: `the host could not be queried: ${problem}` };
  // Report `unknown` if the change is neither fully applied nor entirely absent. The caller would take the verdict `no`
  // to mean that the change's command never ran.
  if (!isRollback && effect !== 'applied' && effect !== 'absent')
    return { verdict: 'unknown', reason: describeEffect(effect, input) };
  return {
    verdict: effect === (isRollback ? 'absent' : 'applied') ? 'yes' : 'no',
    reason: describeEffect(effect, input),
  };
}

const describeEffect = (effect: Exclude<Effect, 'unknown'>, { site }: Pick<RecordedChange, 'site'>): string =>
  ({
    applied: 'the change is in effect',
    absent: 'the change is not in effect',
    partial: `the change was interrupted: roll it back on ${site.host} with \`bash ${site.folder}/run undo\``,
    pending: 'Medic has not confirmed the change by logging in again, so the host is about to roll it back',
    stuck: `the change was not confirmed, and the host failed to roll it back: see ${site.folder}/timer.log`,
  })[effect];
