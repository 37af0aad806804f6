import type { Argv } from '../classifier.js';
import { readOptions } from '../shell/options.js';
import { getProgramName, SUDO } from '../shell/wrappers.js';
import { PRIVILEGED_STATUS_TOOLS } from './status-tools.js';

/** A host can run these as a user other than root. */
const RUN_AS_ANY_USER = new Set([
  ...'ls stat test find du id crontab pg_isready pg_lsclusters'.split(' '),
  ...Object.keys(PRIVILEGED_STATUS_TOOLS).flatMap((programs) => programs.split(' ')),
]);

/** Checks whether a command is a `sudo` in a form that a query supports. The command that it starts is not checked. */
export function canReadThroughSudo({ words }: Pick<Argv, 'words'>): boolean {
  if (!/^((\/usr)?\/bin\/)?sudo$/.test(words[0]?.text ?? '')) return false;
  const options = readOptions(words.slice(1), SUDO);
  if (!options || options.given.some(({ name }) => /^[Sg]$/.test(name))) return false;
  const isRoot = options.given.every(({ name, value }) => name !== 'u' || value === 'root');
  return isRoot || RUN_AS_ANY_USER.has(getProgramName(options.operands));
}
