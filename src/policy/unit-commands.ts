import type { ServiceManager } from '../domain/changes/prepared.js';
import type { ShellCall } from '../domain/diagnosis/query.js';
import { type ClassificationRules, classify, parseCommand, writesFile } from './classify.js';
import { describeArgv } from './display.js';
import type { FlatArgv } from './shell/walk.js';
import { isLiteral } from './shell/words.js';
import { getProgramName } from './shell/wrappers.js';

/** A stop or restart of one unit, container or lab process. */
export interface UnitControl {
  readonly host: string;
  readonly manager: ServiceManager;
  readonly name: string;
  readonly operation: 'restart' | 'stop';
}

/** Any operation on a unit. `other` is one such as a reload. The name may be a pattern or a variable. */
export interface UnitUse extends Omit<UnitControl, 'operation'> {
  readonly operation: UnitControl['operation'] | 'start' | 'other';
}

interface UnitCommands {
  /** The stops and restarts that are fully understood. */
  readonly controls: readonly UnitControl[];
  /** These include `controls`. */
  readonly uses: readonly UnitUse[];
  /** The hosts on which the line does more than to start, stop or restart units. */
  readonly unexplainedOn: readonly string[];
}

/** Finds the units that a command line acts on. */
export function findUnitControls(call: ShellCall, rules: ClassificationRules): UnitCommands {
  const changing = classify(call, rules).parts.flatMap((part) => (part.class.kind === 'read' ? [] : part.text));
  const { commands } = parseCommand(call.command);
  const found = commands
    .filter(
      (argv, at) => changing.includes(describeArgv(argv)) && (writesFile(argv) || !isSudoOf(argv, commands[at + 1])),
    )
    .map((argv) => {
      const host = argv.where.at(-1)?.replace(/^.*@/, '') ?? call.host;
      const controls = parseControls(argv, host);
      const isExplained = controls !== null && !writesFile(argv);
      return { host, controls, isExplained, uses: controls?.length ? controls : parseUses(argv, host) };
    });
  return {
    controls: found.flatMap(({ controls }) => controls ?? []),
    uses: found.flatMap(({ uses }): readonly UnitUse[] => uses),
    unexplainedOn: found.flatMap(({ isExplained, host }) => (isExplained ? [] : host)),
  };
}

/** The command that `sudo` runs is listed after it. */
const isSudoOf = ({ words }: FlatArgv, next: FlatArgv | undefined): boolean =>
  getProgramName(words) === 'sudo' && words.at(-1)?.text === next?.words.at(-1)?.text;

const RESTART = /^(try-|cond|(try-)?reload-or-)?restart$/;
const HARMLESS = /^(start|unpause|daemon-reload|reset-failed)$/;
/** Any other option could take a value, or send the command to another machine. */
const PLAIN_OPTION =
  /^(--|-q|-f|--(user|system|now|quiet|force|no-block|no-pager|no-ask-password)|(-t|--time(out)?)=?\d*)$/;

/** Returns `null` if the command's effect is not known. */
function parseControls({ words }: FlatArgv, host: string): UnitControl[] | null {
  const texts = words.slice(1).map(({ text }) => text);
  const options = texts.filter((text) => text.startsWith('-'));
  if (!words.every(isLiteral) || !options.every((option) => PLAIN_OPTION.test(option))) return null;
  const operands = texts.filter(
    (text, at) => !text.startsWith('-') && !/^(-t|--time(out)?)$/.test(texts[at - 1] ?? ''),
  );
  const read = (manager: ServiceManager, [verb = '', ...names]: readonly string[], stop = /^stop$/) => {
    if (HARMLESS.test(verb)) return [];
    const operation = RESTART.test(verb) ? 'restart' : stop.test(verb) ? 'stop' : null;
    if (!operation || names.length === 0 || !names.every((name) => /^[\w@:.-]+$/.test(name))) return null;
    return names.map((name): UnitControl => ({ host, manager, name, operation }));
  };
  const program = getProgramName(words);
  switch (program) {
    case 'systemctl': {
      const stop = options.includes('--now') ? /^(stop|disable|mask)$/ : /^(stop|kill|freeze)$/;
      return read(options.includes('--user') ? 'systemd-user' : 'systemd', operands, stop);
    }
    case 'service':
      return read('systemd', operands.slice(0, 2).reverse());
    case 'docker':
    case 'podman':
    case 'labctl':
      return read(program, operands.slice(operands[0] === 'container' ? 1 : 0), /^(stop|kill|pause|rm)$/);
    default:
      return null;
  }
}

const TAKES_VALUE = /^(-[stpHM]|--(signal|kill-whom?|job-mode|time(out)?|host|machine))$/;

/** Lists the units that a service manager's command names, even if its whole effect is not known. */
function parseUses({ words }: FlatArgv, host: string): UnitUse[] {
  const texts = words.slice(1).map(({ text }) => text);
  const operands = texts.filter((text, at) => !/^-|^\w+=/.test(text) && !TAKES_VALUE.test(texts[at - 1] ?? ''));
  const read = (manager: ServiceManager, [verb = '', ...names]: readonly string[]) =>
    names.map((name) => ({ host, manager, name, operation: toOperation(verb, texts.includes('--now')) }));
  const program = getProgramName(words);
  if (program === 'systemctl') return read(texts.includes('--user') ? 'systemd-user' : 'systemd', operands);
  if (program === 'service') return read('systemd', operands.slice(0, 2).reverse());
  if (program !== 'docker' && program !== 'podman' && program !== 'labctl') return [];
  return read(program, operands.slice(operands[0] === 'container' ? 1 : 0)).filter((use) => use.operation !== 'other');
}

function toOperation(verb: string, isNow: boolean): UnitUse['operation'] {
  if (RESTART.test(verb)) return 'restart';
  if (verb === 'start' || verb === 'unpause' || (isNow && verb.endsWith('enable'))) return 'start';
  return verb === 'stop' ? 'stop' : 'other';
}
