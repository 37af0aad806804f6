import { installSignalHandlers } from '../instance/process/signals.js';
import type { Screen } from './screen.js';

/**
 * Shuts everything down on the first Ctrl-C, SIGTERM or SIGHUP, and prints a notice.
 *
 * @param stop - Stops everything, or returns `null` if start-up has not finished. In that case the child processes exit
 * on their own once this process is gone.
 */
export function stopOnSignals(
  screen: Screen,
  stop: () => Promise<void> | null,
  stoppedNotice = 'everything has stopped',
): { readonly ignore: () => void } {
  const ignore = installSignalHandlers({
    onSignal: async () => {
      screen.err('stopping all processes that this command started (press Ctrl-C again to force)');
      const stopped = stop();
      await stopped;
      screen.err(stopped ? stoppedNotice : 'processes that were still starting will exit within 5 s');
    },
  });
  return { ignore };
}
