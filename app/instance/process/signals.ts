import { constants } from 'node:os';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Under npm, Ctrl-C arrives twice: from the terminal, and forwarded by npm. Signals within this interval count as one.
 */
const SIGNAL_DEBOUNCE_MS = 500;

/** A signal that asks this process to exit. */
export type TerminationSignal = (typeof SIGNALS)[number];

/** Options for handling termination signals. */
export interface SignalHandling {
  /** Shuts down gracefully. The process then exits with 128 plus the signal number (130 for Ctrl-C). */
  readonly onSignal: (signal: TerminationSignal) => Promise<void>;
  /** Source of the signal events. Defaults to this process. */
  readonly target?: NodeJS.EventEmitter;
  /** Function that ends the process. Defaults to `process.exit`. */
  readonly exit?: (code: number) => void;
  /** Clock in ms. Defaults to `performance.now`. */
  readonly now?: () => number;
}

/**
 * Shuts down gracefully on the first SIGINT, SIGTERM or SIGHUP, and exits immediately on the second. Children then exit
 * because their parent pipe closes.
 *
 * @returns A function that removes the handlers.
 */
export function installSignalHandlers({
  onSignal,
  target = process,
  exit = process.exit,
  now = () => performance.now(),
}: SignalHandling): () => void {
  let signalledAtMs: number | undefined;
  const handlers = SIGNALS.map((signal) => {
    const leave = () => exit(128 + constants.signals[signal]);
    const handle = () => {
      if (signalledAtMs !== undefined) return now() - signalledAtMs < SIGNAL_DEBOUNCE_MS ? undefined : leave();
      signalledAtMs = now();
      void onSignal(signal).then(leave, leave);
    };
    target.on(signal, handle);
    return () => target.off(signal, handle);
  });
  return () => {
    for (const remove of handlers) remove();
  };
}
