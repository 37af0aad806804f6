import { SECRET_FILE_PATTERN } from '../../policy/classifiers/restricted-paths.js';
import type { CommandTable } from '../../policy/commands/table.js';
import { quote } from '../../util/quote.js';
import { buildShellScript } from '../../util/shell-file.js';
import type { ShellRequest } from '../host.js';
import { FILE_PRINTERS, findPrivilegedRead } from './privileged-reads.js';
import { SHIPPED_COMMANDS } from './shipped-commands.js';

/**
 * Returns the command line that a transport runs for a request. A read is wrapped in a script that takes away its power
 * to change the host. The script replaces the first bash, so that its text does not appear in process lists.
 *
 * @param place - `own` for Medic's own folders, such as a lab or a source repository. Only Medic's user can open them.
 */
export function buildCommandLine(
  { command, read }: Pick<ShellRequest, 'command' | 'read'>,
  place: 'host' | 'own',
): string {
  if (read === undefined) return command;
  const script = [
    read.guard ?? 'within_level() { :; }',
    defineLists(command, read.commands ?? SHIPPED_COMMANDS),
    buildShellScript('src/host/read/scripts/main.sh', {
      place,
      use_sudo: read.sudo,
      as_root: read.asRoot ?? true,
      secret_pattern: SECRET_FILE_PATTERN,
    }),
  ].join('\n');
  return `MEDIC_QUERY=${quote(command)} exec bash --noprofile --norc <(printf %s ${quote(script)})`;
}

/** Sends only the forms of the programs that the command names, so that a query does not grow with the list. */
function defineLists(command: string, table: CommandTable): string {
  const named = new Set(command.split(/[^\w.-]+/));
  const reads = [...new Set([...named].flatMap((program) => findPrivilegedRead(program, table) ?? []))];
  const programs = new Set([...reads, ...FILE_PRINTERS].flatMap((entry) => entry.programs));
  return [
    `listed_programs=${quote([...programs].join(' '))}`,
    defineLookup(
      'find_form',
      reads,
      ({ venue, folder, module, pattern }) =>
        `venue=${venue} start_in=${folder} module=${quote(module)} form=${quote(pattern)}`,
    ),
    defineLookup(
      'find_file_options',
      FILE_PRINTERS,
      ({ flag, valued }) => `flag=${quote(flag)} valued=${quote(valued)}`,
    ),
  ].join('\n');
}

/** Defines a shell function that sets an entry's variables, or fails if its argument is not a listed program. */
function defineLookup<Entry extends { readonly programs: readonly string[] }>(
  name: string,
  entries: readonly Entry[],
  assign: (entry: Entry) => string,
): string {
  const cases = entries.map((entry) => `${entry.programs.join('|')}) ${assign(entry)} ;;`);
  return [`${name}() {`, 'case $1 in', ...cases, '*) return 1 ;;', 'esac', '}'].join('\n');
}
