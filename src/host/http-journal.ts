import type { HttpCall } from '../domain/diagnosis/query.js';
import { type Instant, instant } from '../domain/ids.js';
import type { Objects } from '../evidence/objects.js';
import { type JournalKey, keyName } from './journal.js';
import { startTimeout } from './responsive-clock.js';

/** What a call came to. `status` null: no answer, `failure` says why. */
export interface HttpReply {
  readonly status: number | null;
  /** The begin of the body, at most {@link KEPT_CHARACTERS}. */
  readonly body: string;
  readonly failure?: string;
  /** Set when for certain nobody got it: every connection was refused. */
  readonly sent?: false;
}

/** What the journal says about a key. */
export type HttpEntry =
  /** It was not sent. */
  | { readonly state: 'none' }
  /** Whoever sent it was lost before its end: it may or may not have arrived. */
  | { readonly state: 'started'; readonly startedAt: Instant }
  | {
      readonly state: 'finished';
      readonly startedAt: Instant;
      readonly finishedAt: Instant;
      readonly reply: HttpReply;
    };

export type HttpOnceAnswer =
  | { readonly kind: 'ran'; readonly reply: HttpReply }
  /** The key was used before: nothing was sent now. */
  | { readonly kind: 'already'; readonly entry: HttpEntry }
  /** Nothing was sent, for certain. */
  | { readonly kind: 'not-run'; readonly reason: string };

export interface HttpOnce {
  readonly key: JournalKey;
  readonly call: HttpCall;
  /** Hard deadline of the whole call. */
  readonly timeoutMs: number;
  /** Sends it and never throws; ends with no answer when the signal fires. */
  readonly send: (signal: AbortSignal) => Promise<HttpReply>;
}

/** The journal of calls that Medic sends itself. It lies with the evidence, as no host runs them. */
export interface HttpJournal {
  /**
   * Sends the call unless the key was used before. The key is taken on disk before the first byte leaves, so a call whose
   * sender was killed is never sent again: its entry has no end, and a person has to look at the subject.
   */
  sendOnce(once: HttpOnce, signal: AbortSignal): Promise<HttpOnceAnswer>;
  read(key: JournalKey): Promise<HttpEntry>;
  /** As `read`; what was not sent under this key never will be, whoever still means to. */
  close(key: JournalKey): Promise<HttpEntry>;
}

/** An answer to a change is a sentence; the rest would only fill the disk. */
const KEPT_CHARACTERS = 16_384;

export function createHttpJournal({
  objects,
  now,
}: {
  readonly objects: Objects;
  readonly now: () => number;
}): HttpJournal {
  const read = (key: JournalKey) => readEntry(objects, folderOf(key));
  return {
    read,
    async close(key) {
      await objects.create(`${folderOf(key)}/started`, textOf(CLOSED));
      return read(key);
    },
    async sendOnce({ key, call, timeoutMs, send }, signal) {
      if (signal.aborted) return { kind: 'not-run', reason: 'canceled before it was sent' };
      const askedMs = now();
      const claim = await claimKey(objects, key, { startedAt: instant(now()), call });
      if (claim === 'taken') return { kind: 'already', entry: await read(key) };
      if (claim !== 'claimed') return { kind: 'not-run', reason: `the journal was not written (${claim.why})` };
      const isLate = now() - askedMs > LATE_MS;
      const reply = isLate ? TOO_LATE : kept(await sendInTime({ send, timeoutMs, signal }));
      await objects.write(`${folderOf(key)}/exit`, textOf({ finishedAt: instant(now()), reply }));
      return { kind: 'ran', reply };
    },
  };
}

/** A sender that slept for so long was given up for lost, and its ticket may have gone on. */
const LATE_MS = 10_000;
const TOO_LATE: HttpReply = { status: null, body: '', failure: 'its sender was held up', sent: false };

/** In place of what was sent. */
const CLOSED = { closed: true };

const folderOf = (key: JournalKey): string => `journal/${keyName(key)}`;

interface Started {
  readonly startedAt: Instant;
  readonly call: HttpCall;
}

async function claimKey(
  objects: Objects,
  key: JournalKey,
  started: Started,
): Promise<'claimed' | 'taken' | { readonly why: string }> {
  try {
    return (await objects.create(`${folderOf(key)}/started`, textOf(started))) ? 'claimed' : 'taken';
  } catch (error) {
    const { code = String(error) } = error as NodeJS.ErrnoException;
    return { why: code };
  }
}

async function sendInTime({
  send,
  timeoutMs,
  signal,
}: Pick<HttpOnce, 'send' | 'timeoutMs'> & { readonly signal: AbortSignal }): Promise<HttpReply> {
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

const kept = ({ status, body, failure, sent }: HttpReply): HttpReply => ({
  status,
  body: body.slice(0, KEPT_CHARACTERS),
  ...(failure === undefined ? {} : { failure }),
  ...(sent === undefined ? {} : { sent }),
});

async function readEntry(objects: Objects, folder: string): Promise<HttpEntry> {
  const started = await readJson<Started | typeof CLOSED>(objects, `${folder}/started`);
  if (!started || 'closed' in started) return { state: 'none' };
  const ended = await readJson<{ finishedAt: Instant; reply: HttpReply }>(objects, `${folder}/exit`);
  if (!ended) return { state: 'started', startedAt: started.startedAt };
  return { state: 'finished', startedAt: started.startedAt, ...ended };
}

const textOf = (value: unknown): string => `${JSON.stringify(value)}\n`;

async function readJson<T>(objects: Objects, name: string): Promise<T | null> {
  const content = await objects.read(name);
  return content && (JSON.parse(content.toString('utf8')) as T);
}
