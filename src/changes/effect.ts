import { setTimeout as pause } from 'node:timers/promises';
import type { PreparedChange } from '../domain/changes/prepared.js';
import type { Host } from '../host/host.js';
import type { CheckVerdict } from '../subject/health-check.js';
import type { HostChangeInput } from './commands.js';
import { type Effect, readEffect } from './inspect.js';
import { isSameValue, readSetting, type ServiceTarget } from './service-changes.js';

const describeEffect = (effect: Exclude<Effect, 'unknown'>, { site }: HostChangeInput): string =>
  ({
    applied: 'the change is in effect',
    absent: 'the change is not in effect',
    partial: `the change was interrupted: roll it back on ${site.host} with \`bash ${site.folder}/run undo\``,
    pending: 'Medic has not confirmed the change by logging in again, so the host is about to roll it back',
    stuck: `the change was not confirmed, and the host failed to roll it back: see ${site.folder}/timer.log`,
  })[effect];

/** Checks whether a change on a host, or its rollback, is complete. */
export async function checkHostEffect(
  host: Host,
  { input, isRollback }: { readonly input: HostChangeInput; readonly isRollback: boolean },
  signal?: AbortSignal,
): Promise<CheckVerdict> {
  // The change may have blocked new SSH logins, so check its rollback over the connection that is already open.
  const { effect, problem } = await readEffect(isRollback ? { ...host, unshared: undefined } : host, input, signal);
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

/** Extra time, after the rollback timer expires, for the host to roll the change back and accept logins again. */
const ROLLBACK_GRACE_MS = 15_000;
const RETRY_MS = 1_000;

/**
 * Cancels a change's rollback timer over a new connection. If the host cannot be reached, this function retries until
 * the timer has expired and the host has had time to roll back. The verdict is `yes` if the change stays in effect, and
 * `unknown` if the host never responded.
 */
export async function confirmChange(host: Host, input: HostChangeInput, signal?: AbortSignal): Promise<CheckVerdict> {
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

/**
 * Checks that a service setting has the value that is expected before (`start`) or after (`end`) a step or its
 * rollback. Returns `null` if the change is not to a service setting.
 */
export async function checkSetting(
  { change, before, isRollback }: PreparedChange,
  moment: 'start' | 'end',
  at: ServiceTarget,
  signal?: AbortSignal,
): Promise<CheckVerdict | null> {
  if (change.kind !== 'set-service-setting') return null;
  const expected = (moment === 'start') === (isRollback === true) ? change.value : (before ?? '');
  const current = await readSetting(change, at, signal);
  if ('code' in current) return { verdict: 'unknown', reason: current.reason };
  return isSameValue(current.value, expected)
    ? { verdict: 'yes', reason: `${change.name} is ${current.value}` }
    : { verdict: 'no', reason: `${change.name} is ${current.value}, not ${expected}` };
}
