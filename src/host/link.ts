import { responsiveNow, startTimeout } from './responsive-clock.js';

/** Time that even a good link gets for connecting, and for the host to report a timeout itself. */
export const CONNECTION_GRACE_MS = 2_000;
/** The most time that a bad link can add to a command. */
export const MAX_LINK_WAIT_MS = 45_000;

/** On a good link, a command starts within this time, even with a login. */
const USUAL_START_MS = 1_000;
const MAX_PATIENCE = 5;
const STAYS_SLOW_MS = 120_000;

/** Measures the way to one host by how long commands take to start there, which delay, loss and queues all prolong. */
export class Link {
  readonly #now: () => number;
  #worst = { patience: 1, untilMs: 0 };

  constructor(now = () => performance.now()) {
    this.#now = now;
  }

  /** Multiplies each wait for the network. Only a command that starts raises it, so a dead host is given up quickly. */
  get patience(): number {
    return this.#now() < this.#worst.untilMs ? this.#worst.patience : 1;
  }

  noteStart(afterMs: number): void {
    const patience = Math.min(MAX_PATIENCE, Math.ceil(afterMs / USUAL_START_MS));
    if (patience >= this.patience) this.#worst = { patience, untilMs: this.#now() + STAYS_SLOW_MS };
  }
}

/**
 * Decides when to stop waiting for a command whose timeout the host enforces. The time that the command and its output
 * spend on the way does not count against that timeout.
 */
export class ReplyDeadline {
  readonly #link: Link;
  readonly #timeoutMs: number;
  readonly #passed = new AbortController();
  readonly #sentAtMs = responsiveNow();
  #dueAtMs: number;
  #hasStarted = false;
  readonly #cancel: () => void;

  constructor(link: Link, timeoutMs: number) {
    this.#link = link;
    this.#timeoutMs = timeoutMs;
    this.#dueAtMs = this.#sentAtMs + timeoutMs;
    const getExtraMs = () => this.#dueAtMs - (this.#sentAtMs + timeoutMs) + CONNECTION_GRACE_MS * link.patience;
    this.#cancel = startTimeout(() => this.#passed.abort(), timeoutMs, getExtraMs);
  }

  get signal(): AbortSignal {
    return this.#passed.signal;
  }

  /** Call when the command starts, and whenever more of its output arrives. */
  noteProgress(): void {
    const nowMs = responsiveNow();
    if (!this.#hasStarted) this.#link.noteStart(nowMs - this.#sentAtMs);
    this.#dueAtMs = this.#hasStarted ? Math.max(this.#dueAtMs, nowMs) : nowMs + this.#timeoutMs;
    this.#hasStarted = true;
  }

  close(): void {
    this.#cancel();
  }
}

/** The most time that a reply gains by continuing to arrive. */
export const MAX_TRANSFER_MS = 15_000;
/** A reply that arrives at less than this rate (8 kbit/s) is a server that hangs, rather than a narrow link. */
const MIN_BYTES_PER_MS = 1;

/** Starts a timeout that received bytes extend. Silence never lasts longer than `timeoutMs`. */
export function startTransferTimeout(onTimeout: () => void, timeoutMs: number) {
  const sentAtMs = responsiveNow();
  let [bytes, gainedMs] = [0, 0];
  return {
    noteBytes(count: number): void {
      bytes += count;
      gainedMs = Math.min(responsiveNow() - sentAtMs, bytes / MIN_BYTES_PER_MS, MAX_TRANSFER_MS);
    },
    cancel: startTimeout(onTimeout, timeoutMs, () => gainedMs),
  };
}
