import type { Command } from '@commander-js/extra-typings';
import { findSubcommand, listLineage } from './find-command.js';

const movedTo = (group: string, names: string) =>
  Object.fromEntries(names.split(' ').map((name) => [name, `${group} ${name}`]));

/** Commands of earlier releases, and what each is called now. The longest match wins. */
export const OLD_COMMANDS: Readonly<Record<string, string>> = {
  ...movedTo('ticket', 'watch timeline evidence patch decide amend hint reset take abort close'),
  ...movedTo('service', 'review diff ask freeze unfreeze maintenance'),
  ...movedTo('history', 'whatif backtest budget export import'),
  ...movedTo('server', 'observe worker mcp'),
  trust: 'history score',
  'history trust': 'history score',
  trail: 'ticket timeline',
  route: 'agent route',
  schema: 'config schema',
  eval: 'lab eval',
  chaos: 'lab',
  'chaos list': 'lab faults',
  prompts: 'history',
  'prompts diff': 'history diff-prompts',
  notify: 'config',
  'notify test': 'config test-notify',
  identity: 'auth',
  'identity create': 'auth create-identity',
  'identity show': 'auth show-identity',
  passkey: 'auth',
  'passkey enrol': 'auth enrol-passkey',
  token: 'auth',
  'token create': 'auth create-token',
};

/** Flags of earlier releases. Each stands for the first of its replacements that the command has. */
export const OLD_FLAGS: ReadonlyMap<string, readonly string[]> = new Map([
  ['--subject', ['--service', '--type']],
  ['--at', ['--turn']],
  ['--until', ['--turn']],
]);

/** Rewrites a command line to today's spelling, so that nothing behind this point knows the old one. */
export function toCanonical(program: Command, argv: readonly string[]): readonly string[] {
  const words = renameCommand(argv);
  const { subcommand } = findSubcommand(program, words);
  return renameFlags(subcommand, words);
}

function renameCommand(argv: readonly string[]): readonly string[] {
  if (argv[0] === '--' && argv[1] !== '--') return ['--', ...renameCommand(argv.slice(1))];
  const [match] = Object.entries(OLD_COMMANDS)
    .map(([old, current]) => ({ old: old.split(' '), current: current.split(' ') }))
    .filter(({ old }) => old.every((word, at) => word === argv[at]))
    .sort((a, b) => b.old.length - a.old.length);
  return match ? [...match.current, ...argv.slice(match.old.length)] : argv;
}

/** Leaves alone the value of an option, as in `--reason --at`, and everything after `--`. */
function renameFlags(command: Command, words: readonly string[]): readonly string[] {
  const options = listLineage(command).flatMap((each) => each.options);
  const find = (flag: string) => options.find(({ long }) => long === flag);
  const renamed = [...words];
  for (let at = 0; at < words.length && words[at] !== '--'; at++) {
    const [typed = '', ...value] = (words[at] ?? '').split('=');
    const flag = OLD_FLAGS.get(typed)?.find(find) ?? typed;
    renamed[at] = [flag, ...value].join('=');
    if (value.length === 0 && find(flag)?.required) at++;
  }
  return renamed;
}
