import type { HttpCall } from '../domain/diagnosis/query.js';
import { type Instant, instant } from '../domain/ids.js';
import type { ObjectStore } from '../evidence/object-store.js';
import { readJson } from '../evidence/object-store.js';
import { formatJournalKey, type JournalKey } from './journal.js';
import { startTimeout } from './responsive-clock.js';

export interface HttpReply {
  readonly status: number | null;
  readonly body: string;
  readonly failure?: string;
  /** Set if the request certainly reached no server, for example because every connection was refused. */
  readonly sent?: false;
}

export type HttpEntry =
  | { readonly state: 'none' }
  /** The worker that claimed the call stopped before recording a result. The call may or may not have arrived. */
  | { readonly state: 'started'; readonly startedAt: Instant }
  | {
      readonly state: 'finished';
      readonly startedAt: Instant;
      readonly finishedAt: Instant;
      readonly reply: HttpReply;
    };

export type SendOnceResult =
  | { readonly kind: 'ran'; readonly reply: HttpReply }
  /** This call's idempotency key was already used, so nothing was sent this time. */
  | { readonly kind: 'already'; readonly entry: HttpEntry }
  /** The call was definitely not sent. */
  | { readonly kind: 'not-run'; readonly reason: string };

export interface SendOnceRequest {
  readonly key: JournalKey;
  readonly call: HttpCall;
  readonly timeoutMs: number;
  /** Sends the call and never throws. Returns a reply without a status if the signal aborts. */
  readonly send: (signal: AbortSignal) => Promise<HttpReply>;
}

/**
 * A record of the HTTP calls that Medic sends as plan steps, which ensures that none is sent twice. Medic sends them
 * directly, so the record is stored with the tickets' evidence and not on a monitored host.
 */
export interface HttpJournal {
  /**
   * Sends the call unless the key was already used. The key is marked as used on disk before the first byte is sent, so
   * the call is never repeated. If the sender is killed, no result is recorded, and an operator must inspect the
   * monitored service to see whether the call took effect.
   */
  sendOnce(once: SendOnceRequest, signal: AbortSignal): Promise<SendOnceResult>;
  read(key: JournalKey): Promise<HttpEntry>;
  /** Like `read`, but also ensures that a call not yet sent under this key can never be sent by any worker. */
  close(key: JournalKey): Promise<HttpEntry>;
}

/** The response to a change is usually one sentence, and storing more would only fill the disk. */
const MAX_STORED_CHARACTERS = 16_384;

export function createHttpJournal({
  objects,
  now,
}: {
  readonly objects: ObjectStore;
  readonly now: () => number;
}): HttpJournal {
  const read = (key: JournalKey) => readEntry(objects, getEntryFolder(key));
  return {
    read,
    async close(key) {
      await objects.create(`${getEntryFolder(key)}/started`, toJsonLine(CLOSED_MARKER));
      return read(key);
    },
    async sendOnce({ key, call, timeoutMs, send }, signal) {
      if (signal.aborted) return { kind: 'not-run', reason: 'the request was canceled before it was sent' };
      const requestedAtMs = now();
      const claim = await claimKey(objects, key, { startedAt: instant(now()), call });
      if (claim === 'taken') return { kind: 'already', entry: await read(key) };
      if (claim !== 'claimed') return { kind: 'not-run', reason: `the journal could not be written (${claim.why})` };
      const isLate = now() - requestedAtMs > MAX_SENDER_STALL_MS;
      const reply = isLate ? STALLED_REPLY : toStoredReply(await sendWithTimeout({ send, timeoutMs, signal }));
      await objects.write(`${getEntryFolder(key)}/exit`, toJsonLine({ finishedAt: instant(now()), reply }));
      return { kind: 'ran', reply };
    },
  };
}

/** A worker that stalls longer after claiming a request does not send it, as the ticket may have moved on. */
const MAX_SENDER_STALL_MS = 10_000;
const STALLED_REPLY: HttpReply = {
  status: null,
  body: '',
  failure: 'the worker stalled before sending the request',
  sent: false,
};

/** Stored under an unused idempotency key to prevent any worker from sending that call later. */
const CLOSED_MARKER = { closed: true };

const getEntryFolder = (key: JournalKey): string => `journal/${formatJournalKey(key)}`;

interface StartedRecord {
  readonly startedAt: Instant;
  readonly call: HttpCall;
}

async function claimKey(
  objects: ObjectStore,
  key: JournalKey,
  started: StartedRecord,
): Promise<'claimed' | 'taken' | { readonly why: string }> {
  try {
    return (await objects.create(`${getEntryFolder(key)}/started`, toJsonLine(started))) ? 'claimed' : 'taken';
  } catch (error) {
    const { code = String(error) } = error as NodeJS.ErrnoException;
    return { why: code };
  }
}

async function sendWithTimeout({
  send,
  timeoutMs,
  signal,
}: Pick<SendOnceRequest, 'send' | 'timeoutMs'> & { readonly signal: AbortSignal }): Promise<HttpReply> {
  const own = new AbortController();
  const abort = () => own.abort();
  signal.addEventListener('abort', abort, { once: true });
  const cancelTimeout = startTimeout(abort, timeoutMs);
  try {
    return await send(own.signal);
  } catch (error) {
    return { status: null, body: '', failure: String(error) };
  } finally {
    cancelTimeout();
    signal.removeEventListener('abort', abort);
  }
}

const toStoredReply = ({ status, body, failure, sent }: HttpReply): HttpReply => ({
  status,
  body: body.slice(0, MAX_STORED_CHARACTERS),
  ...(failure === undefined ? {} : { failure }),
  ...(sent === undefined ? {} : { sent }),
});

async function readEntry(objects: ObjectStore, folder: string): Promise<HttpEntry> {
  const started = await readJson<StartedRecord | typeof CLOSED_MARKER>(objects, `${folder}/started`);
  if (!started || 'closed' in started) return { state: 'none' };
  const ended = await readJson<{ finishedAt: Instant; reply: HttpReply }>(objects, `${folder}/exit`);
  if (!ended) return { state: 'started', startedAt: started.startedAt };
  return { state: 'finished', startedAt: started.startedAt, ...ended };
}

const toJsonLine = (value: unknown): string => `${JSON.stringify(value)}\n`;
