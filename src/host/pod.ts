import type { ShellCall } from '../domain/diagnosis/query.js';
import type { Result } from '../domain/result.js';
import { explainMissingExitCode, runAndCollect } from './collect.js';
import { EMPTY_OUTCOME, type Host } from './host.js';
import type { HttpEntry, HttpJournal, HttpReply } from './http-journal.js';
import type { Journal, JournalEntry, StepOutcome } from './journal.js';

/**
 * Returns a shell in one of a service's pods, or why there is none. A pod cannot confine a command, so it is not among
 * the service's hosts, and only commands that a pack or the team declared may be given to it.
 */
export type EnterPod = (name: string) => Promise<Result<Host>>;

const MAX_OUTPUT_BYTES = 16_384;

/** A pod's files may be read-only and do not outlive it, so its steps are recorded with Medic's HTTP requests. */
export function createPodJournal(enter: EnterPod, { host: pod }: ShellCall, journal: HttpJournal): Journal {
  return {
    read: async (key) => toEntry(await journal.read(key)),
    close: async (key) => toEntry(await journal.close(key)),
    async runOnce({ key, command, limits: { timeoutMs } }, signal = new AbortController().signal) {
      const send = async (stop: AbortSignal): Promise<HttpReply> => {
        const shell = await enter(pod);
        if (!shell.ok) return { status: null, body: '', failure: shell.why, sent: false };
        const { outcome, output } = await runAndCollect(
          shell.value,
          { command, timeoutMs, maxBytes: MAX_OUTPUT_BYTES },
          stop,
        );
        return { status: outcome.exitCode, body: output, failure: explainMissingExitCode(outcome) ?? undefined };
      };
      const call = {
        kind: 'http',
        api: 'kubernetes',
        method: 'POST',
        path: `/pods/${pod}/exec`,
        body: command,
      } as const;
      const once = await journal.sendOnce({ key, call, timeoutMs, send }, signal);
      if (once.kind !== 'ran') return once.kind === 'already' ? { ...once, entry: toEntry(once.entry) } : once;
      const { status, sent, failure: reason = '' } = once.reply;
      if (sent === false) return { kind: 'not-run', reason };
      return status === null
        ? { kind: 'unknown', reason, entry: null }
        : { kind: 'ran', outcome: toOutcome(once.reply) };
    },
  };
}

const toOutcome = ({ status, body }: HttpReply): StepOutcome => ({
  ...EMPTY_OUTCOME,
  exitCode: status,
  head: body,
  bytes: Buffer.byteLength(body),
  background: [],
});

function toEntry(entry: HttpEntry): JournalEntry {
  if (entry.state === 'none' || (entry.state === 'finished' && entry.reply.sent === false)) return { state: 'none' };
  if (entry.state === 'finished' && entry.reply.status !== null) return { ...entry, outcome: toOutcome(entry.reply) };
  return { state: 'started', startedAt: entry.startedAt, running: false, output: EMPTY_OUTCOME };
}
