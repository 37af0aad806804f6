import { redact } from '../src/domain/text/redact.js';
import { SUDO_REFUSAL } from '../src/domain/text/sudo.js';
import { explainMissingExitCode } from '../src/host/collect.js';
import type { Host } from '../src/host/host.js';
import type { HttpReply, SendOnceResult } from '../src/host/http-journal.js';
import type { RunOnceResult, StepOutcome } from '../src/host/journal.js';
import { MAX_LISTED_PROCESSES } from '../src/host/journal-scripts.js';
import type { ActionOutcome } from '../workflows/activity-contract.js';

export const MAX_OUTPUT_CHARS = 500;

/** Throws if the outcome is uncertain, which makes the workflow check what happened. */
export function toShellOutcome(
  once: RunOnceResult,
  { journal, host, known = [] }: { journal: string; host: Pick<Host, 'name'>; known?: readonly string[] },
): ActionOutcome {
  switch (once.kind) {
    case 'ran':
      return completedShellOutcome(once.outcome, journal, known);
    case 'not-run':
      return refusedOutcome(journal, `nothing ran on ${host.name}: ${once.reason}`);
    case 'already':
      if (once.entry.state === 'finished') return completedShellOutcome(once.entry.outcome, journal, known);
      if (once.entry.state === 'none') return abandonedOutcome(journal);
      throw new Error(`${journal}: the command was already started, and is not confirmed to have finished`);
    case 'unknown':
      throw new Error(`${journal}: ${once.reason}`);
  }
}

export const refusedOutcome = (journal: string, reason: string, changes: readonly string[] = []): ActionOutcome => ({
  outcome: 'refused',
  journal,
  reason,
  changes,
});

/** Outcome of a step that was abandoned before it started. The ticket has moved on and never receives this result. */
const abandonedOutcome = (journal: string) => refusedOutcome(journal, 'the step was abandoned before it started');

function completedShellOutcome(outcome: StepOutcome, journal: string, known: readonly string[]): ActionOutcome {
  const { exitCode } = outcome;
  const shown = getEndOfOutput(outcome, known);
  const exitText =
    explainMissingExitCode(outcome) ?? `exit ${exitCode}${SUDO_REFUSAL.test(shown) ? `: ${SUDO_HINT}` : ''}`;
  return {
    outcome: exitCode === 0 && explainMissingExitCode(outcome) === null ? 'ok' : 'failed',
    exit: exitCode,
    journal,
    reason: exitText + describeBackground(outcome),
    tail: shown,
  };
}

/** Redacts before cutting, because the cut could separate a secret from its name. A word that is cut is dropped. */
function getEndOfOutput(outcome: StepOutcome, known: readonly string[]): string {
  const text = redact(joinOutput(outcome), { known }).text.trim();
  return text.length > MAX_OUTPUT_CHARS ? text.slice(-MAX_OUTPUT_CHARS).replace(/^\S{0,200}\s*/, '') : text;
}

/** Joins the start and end of an output. If the middle is missing, so is the line that was cut by its end. */
export function joinOutput({ head, tail, bytes }: StepOutcome): string {
  return bytes > Buffer.byteLength(head + tail) ? head + tail.replace(/^.*/, '\n…') : head + tail;
}

function describeBackground({ background, escaped }: StepOutcome): string {
  if (background.length === 0) return escaped ? '; a process that it started is still running' : '';
  const names = background.map(({ pid, name }) => `${name} (PID ${pid})`).join(', ');
  return `; still running in the background: ${names}${background.length < MAX_LISTED_PROCESSES ? '' : ' and possibly more'}`;
}

const SUDO_HINT = 'allow the user on that host to run this command with passwordless sudo';

/** Throws if the outcome is uncertain, which makes the workflow check what happened. */
export function toHttpOutcome(once: SendOnceResult, journal: string): ActionOutcome {
  switch (once.kind) {
    case 'ran':
      return httpReplyOutcome(once.reply, journal);
    case 'not-run':
      return refusedOutcome(journal, `nothing was sent: ${once.reason}`);
    case 'already':
      if (once.entry.state === 'finished') return httpReplyOutcome(once.entry.reply, journal);
      if (once.entry.state === 'none') return abandonedOutcome(journal);
      throw new Error(`${journal}: the request was already sent, and its outcome is not known`);
  }
}

function httpReplyOutcome({ status, body, failure, sent }: HttpReply, journal: string): ActionOutcome {
  const failureText = failure ?? 'no response';
  if (sent === false) return refusedOutcome(journal, `nothing was sent: ${failureText}`);
  if (status === null) throw new Error(`${journal}: ${failureText}`);
  const tail = body.trim().slice(0, MAX_OUTPUT_CHARS);
  const isGood = status >= 200 && status < 300;
  return { outcome: isGood ? 'ok' : 'failed', exit: null, journal, reason: `HTTP ${status}`, tail };
}
