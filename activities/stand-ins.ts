import type { WatchRun } from './watch-samples.js';

export interface StandIn {
  /** Resolves when a check fails. Only the service's monitor can open a ticket for that. */
  readonly failed: Promise<void>;
  /** Resolves when the monitor has arrived, or the service has gone to another worker. */
  readonly ended: Promise<void>;
}

interface StandInDeps {
  readonly monitor: (subject: string, run: WatchRun) => Promise<void>;
  readonly isOwn: (subject: string) => boolean;
  readonly warn: (message: string, fields: Record<string, unknown>) => void;
}

/**
 * Samples the services of a lost worker until their monitors arrive, because Temporal can take minutes to move hundreds.
 * Those samples count for the web page, the metrics and the deadline for outages.
 */
export class StandIns {
  readonly #running = new Map<string, StandIn & { readonly end: () => void }>();

  constructor(private readonly deps: StandInDeps) {}

  has(subject: string): boolean {
    return this.#running.has(subject);
  }

  /** Returns the service's running stand-in, if it has one. */
  start(subject: string, signal: AbortSignal): StandIn {
    const running = this.#running.get(subject);
    if (running) return running;
    const { monitor, isOwn, warn } = this.deps;
    const [failed, ended] = [createLatch(), createLatch()];
    const standIn = { failed: failed.reached, ended: ended.reached, end: ended.release };
    this.#running.set(subject, standIn);
    const isOver = () => this.#running.get(subject) !== standIn;
    const sample = async () => {
      while (!isOver() && isOwn(subject)) await monitor(subject, { signal, isOver, onFailure: failed.release });
    };
    void sample()
      .catch((error: unknown) => {
        if (!signal.aborted)
          warn('the service is not sampled until its monitor starts', { subject, error: `${error}` });
      })
      .finally(() => isOver() || this.relieve(subject));
    return standIn;
  }

  relieve(subject: string): void {
    this.#running.get(subject)?.end();
    this.#running.delete(subject);
  }
}

function createLatch() {
  let release = () => {};
  const reached = new Promise<void>((resolve) => {
    release = resolve;
  });
  return { reached, release };
}
