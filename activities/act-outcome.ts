import { whyNoExit } from '../src/host/collect.js';
import type { Host, Outcome } from '../src/host/host.js';
import type { HttpOnceAnswer, HttpReply } from '../src/host/http-journal.js';
import type { OnceAnswer } from '../src/host/journal.js';
import type { ActOutcome } from '../workflows/activity-contract.js';

/** Maximum number of output characters included in a step's outcome. */
export const SHOWN_CHARACTERS = 500;

/**
 * Converts a host journal result to a step outcome. Throws if the outcome is uncertain, so that the workflow checks
 * what happened.
 */
export function toOutcome(once: OnceAnswer, { journal, host }: { journal: string; host: Host }): ActOutcome {
  switch (once.kind) {
    case 'ran':
      return ranTo(once.outcome, journal);
    case 'not-run':
      return { outcome: 'refused', journal, reason: `nothing ran on ${host.name}: ${once.reason}`, changes: [] };
    case 'already':
      if (once.entry.state === 'finished') return ranTo(once.entry.outcome, journal);
      if (once.entry.state === 'none') return tooLate(journal);
      throw new Error(`${journal} was started before and has not ended for certain`);
    case 'unknown':
      throw new Error(`${journal}: ${once.reason}`);
  }
}

/** Outcome of a step that was abandoned before it started. The ticket has moved on and never receives this result. */
const tooLate = (journal: string): ActOutcome => ({
  outcome: 'refused',
  journal,
  reason: 'it was given up before it began',
  changes: [],
});

function ranTo(outcome: Outcome, journal: string): ActOutcome {
  const { exitCode, tail, head } = outcome;
  const shown = (tail || head).trim().slice(-SHOWN_CHARACTERS);
  const words = whyNoExit(outcome) ?? `exit ${exitCode}${UNTRUSTED.test(shown) ? `: ${TRUST}` : ''}`;
  return {
    outcome: exitCode === 0 && whyNoExit(outcome) === null ? 'ok' : 'failed',
    exit: exitCode,
    journal,
    reason: words,
    tail: shown,
  };
}

/** Matches the errors that `sudo -n` prints when the user lacks passwordless access. */
const UNTRUSTED = /^sudo: (a password is required|.*\bnot (allowed|in the sudoers)\b)/m;
const TRUST = 'let the user there run this by sudo without a password';

/** Converts an HTTP journal result to a step outcome. Throws if the outcome is uncertain, as for shell commands. */
export function toAnswer(once: HttpOnceAnswer, journal: string): ActOutcome {
  switch (once.kind) {
    case 'ran':
      return repliedTo(once.reply, journal);
    case 'not-run':
      return { outcome: 'refused', journal, reason: `nothing was sent: ${once.reason}`, changes: [] };
    case 'already':
      if (once.entry.state === 'finished') return repliedTo(once.entry.reply, journal);
      if (once.entry.state === 'none') return tooLate(journal);
      throw new Error(`${journal} was sent before and what came of it is not known`);
  }
}

function repliedTo({ status, body, failure, sent }: HttpReply, journal: string): ActOutcome {
  const words = failure ?? 'no answer';
  if (sent === false) return { outcome: 'refused', journal, reason: `nothing was sent: ${words}`, changes: [] };
  if (status === null) throw new Error(`${journal}: ${words}`);
  const tail = body.trim().slice(0, SHOWN_CHARACTERS);
  const isGood = status >= 200 && status < 300;
  return { outcome: isGood ? 'ok' : 'failed', exit: null, journal, reason: `HTTP ${status}`, tail };
}
