import { type Command, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import { LAB_TYPES } from '../../../chaos/labs.js';
import { parseDuration } from '../../../src/config/parse-duration.js';
import { SUBJECT_TYPES } from '../../../subjects/registry.js';
import { type DiscoveryCommand, listDiscoveryOptions } from '../discovery-options.js';
import type { Screen } from '../screen.js';

export type ParentCommand = Pick<Command, 'command'>;

/**
 * Dependencies of the commands. `done` receives the exit code of the command that ran. Each command imports its code
 * lazily, because Temporal's SDK takes a second to load and would delay help and usage errors.
 */
export interface CommandDeps {
  readonly screen: Screen;
  readonly done: (code: number) => void;
  /** Makes an action of a command's implementation, which is imported only if that command runs. */
  readonly run: <Args extends unknown[]>(
    load: () => Promise<(...args: [...Args, Screen]) => Promise<number>>,
  ) => (...args: [...Args, unknown]) => Promise<void>;
}

interface Group {
  readonly name: string;
  /** At most 27 characters for a top-level group, because `medic --help` lists groups in two columns. */
  readonly summary: string;
  readonly description?: string;
  /** Points to related commands outside the group. */
  readonly note?: string;
}

/** Adds a noun, such as `ticket`, whose subcommands are verbs. */
export function addGroup(parent: ParentCommand, { name, summary, description = '', note }: Group) {
  const group = parent.command(name).summary(summary).description(description).helpCommand(false);
  return note === undefined ? group : group.addHelpText('after', `\n${note}`);
}

export const homeOption = () => new Option('--home <dir>', 'Medic home directory').env('MEDIC_HOME').default('.medic');

export const configOption = () =>
  new Option('--config <file>', 'Configuration file (default: ./medic.yaml, if it exists)').env('MEDIC_CONFIG');

export function addDiscoveryOptions(command: { addOption(option: Option): unknown }, name: DiscoveryCommand): void {
  for (const { flag, value, what } of listDiscoveryOptions(name))
    command.addOption(new Option(`--${flag} <${value}>`, what));
  command.addOption(new Option('--ca <file>', 'CA certificate (PEM)'));
  command.addOption(new Option('--cert <file>', 'Client certificate (PEM)'));
  command.addOption(new Option('--key <file>', 'Client key (PEM)'));
  command.addOption(
    new Option('--server-name <name>', 'Name to expect in the server certificate, instead of the address'),
  );
}

/** Creates `--service`. Its value is stored as `subject`, which is the code's name for a service. */
export function serviceOption(
  what = `Service to act on if Medic monitors several (default: ${SUBJECT_TYPES[0].name})`,
): Option<'--subject <name>'> {
  const option = Object.assign(new Option('--service <name>', what), { attributeName: () => 'subject' });
  return option as unknown as Option<'--subject <name>'>;
}

export const turnOption = (what: string) => new Option('--turn <n>', what).argParser(integerParser(1, 10_000));

/** Creates `--type` for a new lab. It is hidden from help if there is only one type. */
export const typeOption = () =>
  new Option('--type <name>', 'Service type for the lab')
    .choices(LAB_TYPES.map(({ name }) => name))
    .default(LAB_TYPES[0].name)
    .hideHelp(LAB_TYPES.length === 1);

/** Creates `--type` without a default value, because the fault can also decide the type. */
export const labTypeOption = () =>
  new Option('--type <name>', `Service type for the lab (default: ${LAB_TYPES[0].name})`).choices(
    LAB_TYPES.map(({ name }) => name),
  );

export const jsonOption = () => new Option('--json', 'Print machine-readable output');

export const byOption = () =>
  new Option(
    '--by <name>',
    "Name to record as the author (not verified; default: your identity's name, or your login name)",
  );

export const profileOption = () =>
  new Option('--profile <name>', 'Timing profile of the lab: `fast` shortens timeouts, `real` does not')
    .choices(['fast', 'real'] as const)
    .default('fast' as const);

export const machinesOption = () =>
  new Option('--machines', 'Run each node on its own Linux host, accessed over SSH (requires root)');

/** Creates the option that selects the PD or TiKV binary to run with `--machines`. */
export const programOption = <Name extends 'pd-server' | 'tikv-server'>(name: Name) =>
  new Option(`--${name} <file>`, `Real ${name} binary for --machines (default: TiUP's, otherwise simulated)`);

export const isDefaultValue = (command: { getOptionValueSource(key: string): unknown }, key: string): boolean =>
  command.getOptionValueSource(key) === 'default';

export const limitOption = () =>
  new Option('--limit <n>', 'Most incidents to investigate; 0 only lists them')
    .argParser(integerParser(0, 1_000))
    .default(5);

export const storesOption = () =>
  new Option('--stores <n>', 'Number of stores in a new lab').argParser(integerParser(3, 6)).default(4);

/** Creates a port option. The name stays a literal type, so that the parsed options are typed. */
export const portOption = <Name extends string>(name: Name, what: string) =>
  new Option(`--${name} <port>`, `${what} (default: the next free port)`).argParser(integerParser(1, 65_535));

export const identityOption = () =>
  new Option('--identity <file>', 'Signing key file (default: the one from `auth create-identity`)').env(
    'MEDIC_IDENTITY',
  );

export const unsignedOption = () => new Option('--unsigned', 'Do not sign, even if you have a signing key');

/** Parses a duration into ms. */
export function parseDurationOption(text: string): number {
  const value = parseDuration(text);
  if (value !== null) return value;
  throw new InvalidArgumentError('Expected a duration such as `30s` or `1h`.');
}

/** Returns a parser for an integer within inclusive bounds. */
export function integerParser(least: number, max: number) {
  return (text: string): number => {
    const value = Number(text);
    if (text.trim() !== '' && Number.isInteger(value) && value >= least && value <= max) return value;
    throw new InvalidArgumentError(`Expected an integer from ${least} to ${max}.`);
  };
}

/** Parses an option that can be repeated. */
export const collect = (value: string, earlier: string[] = []): string[] => [...earlier, value];
