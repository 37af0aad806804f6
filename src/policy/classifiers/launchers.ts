import type { Word } from '../classifier.js';
import { type OptionSpec, readOptions } from '../shell/options.js';
import { isLiteral, quote } from '../shell/words.js';
import { getProgramName } from '../shell/wrappers.js';

/*
 * Programs that start a command as another user, under a lock, in a unit or in another namespace. Their effect is always
 * unknown, so they are not among the parser's wrappers, and a playbook may use them freely. A free-form step must not
 * hide harm behind them.
 */

interface Launcher extends OptionSpec {
  /** The number of its own operands, which come before the command. */
  readonly skip?: number;
  /** Without a command, it opens a shell that reads commands from standard input. */
  readonly opensShell?: true;
}

/** The command line that is started, or `null` if that cannot be told. */
type Launched = string | null;

const split = (names: string): readonly string[] => names.trim().split(/\s+/);

const LAUNCHERS: Readonly<Record<string, Launcher>> = {
  gosu: { skip: 1 },
  'su-exec': { skip: 1 },
  setuidgid: { skip: 1 },
  pkexec: { longValued: ['user'] },
  setpriv: {
    longs: split('init-groups clear-groups keep-groups reset-env no-new-privs'),
    longValued: split('reuid regid groups inh-caps ambient-caps bounding-set'),
  },
  chroot: { longs: ['skip-chdir'], longValued: split('userspec groups'), skip: 1, opensShell: true },
  nsenter: {
    flags: 'amuinpCUF',
    valued: 'tSG',
    longs: split('all mount uts ipc net pid cgroup user no-fork'),
    longValued: split('target setuid setgid'),
    opensShell: true,
  },
  unshare: {
    flags: 'muinpCUfr',
    longs: split('mount uts ipc net pid cgroup user fork map-root-user mount-proc'),
    opensShell: true,
  },
  flock: {
    flags: 'sxeunoF',
    valued: 'wE',
    longs: split('shared exclusive unlock nonblock close no-fork verbose'),
    longValued: split('wait timeout conflict-exit-code'),
    skip: 1,
  },
  'systemd-run': {
    flags: 'qPtGdr',
    valued: 'upE',
    longs: split('quiet pipe pty collect same-dir remain-after-exit wait scope no-block user'),
    longValued: split(`unit property setenv uid gid nice slice description service-type working-directory on-active
      on-calendar on-unit-active timer-property`),
  },
};

/** Returns `undefined` for any other program. */
export function findLaunchedCommand(words: readonly Word[]): Launched | undefined {
  const [program, args] = [getProgramName(words), words.slice(1)];
  if (program === 'su' || program === 'runuser') return readSu(args);
  const launcher = Object.hasOwn(LAUNCHERS, program) ? LAUNCHERS[program] : undefined;
  if (!launcher) return undefined;
  const command = readOptions(args, launcher)?.operands.slice(launcher.skip);
  if (!command || (launcher.opensShell && command.length === 0)) return null;
  // `flock` also takes a script.
  const [first, script] = command;
  if (!/^(-c|--command)$/.test(first?.text ?? '')) return toLine(command);
  return script && isLiteral(script) ? script.text : null;
}

/** A word that is known only at run time stays so. */
function toLine(words: readonly Word[]): string {
  const toText = (word: Word) => {
    if (word.dynamic) return '"$unknown"';
    return word.multi ? word.text.replace(/[^\w/.*?[\]-]/g, '\\$&') : quote(word.text);
  };
  return words.map(toText).join(' ');
}

/** Without `-c` or `-u`, `su` and `runuser` open a shell that reads commands from standard input. */
function readSu(args: readonly Word[]): Launched {
  const asUser = readOptions(args, { flags: 'mp', valued: 'ugG', longValued: split('user group supp-group') });
  if (asUser?.given.some(({ name }) => name === 'u' || name === 'user')) return toLine(asUser.operands) || null;
  const { given = [], operands = [] } =
    readOptions(args, {
      flags: 'lmp',
      valued: 'csgG',
      longs: split('login preserve-environment'),
      longValued: split('command shell group supp-group'),
      order: 'mixed',
    }) ?? {};
  const find = (...names: readonly string[]) => given.findLast(({ name }) => names.includes(name))?.value;
  const isPlain = args.every(isLiteral) && operands.filter(({ text }) => text !== '-').length <= 1;
  return isPlain && /(^|\/)(ba|da)?sh$/.test(find('s', 'shell') ?? 'sh') ? (find('c', 'command') ?? null) : null;
}
