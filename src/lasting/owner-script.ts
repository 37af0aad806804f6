import { READ_AS_ROOT } from '../host/own-traces.js';
import { quote } from '../util/quote.js';
import { readShellFile } from '../util/shell-file.js';

export const OWNER_TIMEOUT_MS = 6_000;

/** Builds the read-only command that looks for what writes some files. It prints the records that `Records` reads. */
export function buildOwnerCommand(paths: readonly string[], sudo: boolean): string {
  const script = `paths=(${paths.map(quote).join(' ')})\n${readShellFile('src/lasting/find-owners.sh')}`;
  // Standard input keeps the script out of sudo's log.
  const asRoot = `printf %s "$script" | ${READ_AS_ROOT}`;
  return sudo
    ? `script=${quote(script)}\nif sudo -n -l bash > /dev/null 2>&1; then ${asRoot}; else eval "$script"; fi`
    : script;
}
