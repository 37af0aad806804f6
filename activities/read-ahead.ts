import { type Call, serializeCall } from '../src/domain/diagnosis/query.js';
import { getTicketSubject, type TicketId } from '../src/domain/ids.js';

export interface Timed<T> {
  readonly value: T;
  readonly beganMs: number;
  readonly endedMs: number;
}

interface Reads<Answer> {
  readonly service: string;
  /** How long a result stays usable after it has arrived. */
  readonly keepMs: number;
  readonly signal: AbortSignal;
  /** The monitor's sample. It has less than a ticket's cluster state, but is enough to choose most queries. */
  readonly sampled: unknown;
  readonly readState: () => Promise<Timed<unknown>>;
  readonly listQueries: (state: unknown) => readonly Call[];
  readonly ask: (call: Call) => Promise<Timed<Answer>>;
}

interface Entry<Answer> extends Pick<Reads<Answer>, 'keepMs' | 'signal'> {
  readonly state: Promise<Timed<unknown> | null>;
  readonly answers: Map<string, Promise<Timed<Answer> | null>>;
  ticket?: TicketId;
}

/** In a wide outage, the worker's time is better spent on confirming the failures. */
const MAX_SERVICES = 3;
/** A check that keeps failing briefly must not keep its hosts busy. */
const PAUSE_AFTER_FALSE_ALARM_MS = 5 * 60_000;

/**
 * Holds a ticket's first reads, which start while the monitor is still confirming the failure. Each result is used once,
 * by the first turn of one ticket, and keeps the time at which it was read.
 */
export class ReadAhead<Answer> {
  readonly #entries = new Map<string, Entry<Answer>>();
  readonly #pausedUntilMs = new Map<string, number>();
  readonly #now: () => number;

  constructor(now: () => number) {
    this.#now = now;
  }

  start({ service, keepMs, signal, sampled, readState, listQueries, ask }: Reads<Answer>): void {
    const isPaused = this.#now() < (this.#pausedUntilMs.get(service) ?? 0);
    if (isPaused || this.#entries.has(service) || this.#entries.size >= MAX_SERVICES) return;
    this.#pausedUntilMs.set(service, this.#now() + PAUSE_AFTER_FALSE_ALARM_MS);
    const answers: Entry<Answer>['answers'] = new Map();
    const askOnce = (call: Call) => {
      const key = serializeCall(call);
      answers.set(key, answers.get(key) ?? ask(call).catch(() => null));
    };
    const readAll = async () => {
      listQueries(sampled).forEach(askOnce);
      const read = await readState();
      listQueries(read.value).forEach(askOnce);
      return read;
    };
    // The ticket repeats a read that fails here, and reports the error.
    const state = readAll().catch(() => null);
    this.#entries.set(service, { keepMs, signal, state, answers });
    void state
      .then(() => Promise.all(answers.values()))
      .then(() => setTimeout(() => this.#entries.delete(service), keepMs).unref());
  }

  /** @param showsFault - Checks that the state has the ticket's symptoms. It is `null` after the first turn. */
  async takeState(ticket: TicketId, showsFault: ((state: unknown) => boolean) | null): Promise<Timed<unknown> | null> {
    const service = getTicketSubject(ticket);
    const entry = this.#entries.get(service);
    if (entry?.ticket === ticket) entry.answers.clear();
    if (!showsFault) return null;
    this.#pausedUntilMs.delete(service);
    const state = await entry?.state;
    if (!entry || entry.ticket || !state || !this.#isUsable(entry, state) || !showsFault(state.value)) return null;
    entry.ticket = ticket;
    return state;
  }

  async takeAnswer(ticket: TicketId, call: Call): Promise<Timed<Answer> | null> {
    const entry = this.#entries.get(getTicketSubject(ticket));
    if (entry?.ticket !== ticket) return null;
    const reading = entry.answers.get(serializeCall(call));
    entry.answers.delete(serializeCall(call));
    const answer = await reading;
    return answer && this.#isUsable(entry, answer) ? answer : null;
  }

  #isUsable({ signal, keepMs }: Entry<Answer>, { endedMs }: Timed<unknown>): boolean {
    return !signal.aborted && this.#now() - endedMs <= keepMs;
  }
}
