import { quote } from '../util/quote.js';
import { readShellFile } from '../util/shell-file.js';

/**
 * Lets a typed change or a declared operation use the host's root shell for a command that has no sudoers rule of its
 * own. Otherwise, a plan could edit a file through that shell and then fail to restart the service. Other steps
 * may use it only at the level `repair`.
 */
export const withRootShell = (command: string): string =>
  `${readShellFile('src/host/scripts/root-shell.sh')}\n${command}`;

/** The login user may be unable to end root's processes, so a second time limit follows the step's own. */
export function asRoot(command: string, timeoutMs: number): string {
  const limited = `exec timeout -k 1 ${Math.ceil(timeoutMs / 1_000) + 1} bash --noprofile --norc -c "$0"`;
  return `sudo -n bash -c ${quote(limited)} ${quote(command)}`;
}
