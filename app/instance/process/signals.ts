import { constants } from 'node:os';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Under npm, Ctrl-C arrives twice: from the terminal, and forwarded by npm. */
const SIGNAL_DEBOUNCE_MS = 500;

export type TerminationSignal = (typeof SIGNALS)[number];

export interface SignalHandling {
  /** Shuts down gracefully. The process then exits with 128 plus the signal number (130 for Ctrl-C). */
  readonly onSignal: (signal: TerminationSignal) => Promise<void>;
  readonly target?: NodeJS.EventEmitter;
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
