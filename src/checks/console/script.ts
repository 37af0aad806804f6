import type { StatementChange } from '../../domain/changes/prepared.js';
import { failure, type Result, success } from '../../domain/result.js';
import type { SubjectNode } from '../../subject/members.js';
import { quote, quoteIfNeeded } from '../../util/quote.js';
import { getPlaceholderValues } from '../definition.js';
import { fillTemplate } from '../sources/placeholders.js';
import { getServerTimeoutMs } from '../sources/sql.js';
import type { ConsoleSettings } from './schema.js';

type Client = Pick<ConsoleSettings, 'command' | 'user' | 'error' | 'success'> & { readonly timeoutMs: number };

/** A command that ignores the choice would silently use another database. */
export const canChooseDatabase = (command: string): boolean => command.includes('CONSOLE_DATABASE');

/** Builds the script that pipes a statement to a console. The statement is never part of the console's own command. */
export function buildConsoleScript(
  { command, user, error, success: expected, timeoutMs }: Client,
  { statement, database }: Omit<StatementChange, 'kind'>,
  node: SubjectNode,
): Result<string> {
  if (database !== undefined && !canChooseDatabase(command)) return failure('this console takes no `database`');
  const filled = fillTemplate({ kind: 'command', template: command }, getPlaceholderValues(node));
  if (filled.kind !== 'filled') return failure(filled.reason);
  // The policy refuses a step that sets a variable whose name begins with `MEDIC_`.
  const variables = `CONSOLE_TIMEOUT_MS=${getServerTimeoutMs(timeoutMs)} CONSOLE_DATABASE=${database ? quoteIfNeeded(database) : ''}`;
  const client = `env ${variables} bash -c ${quote(filled.text)}`;
  const asUser = user === 'root' ? client : `cd / && runuser -u ${user} -- ${client}`;
  const run = `printf '%s\\n' ${quote(statement)} | ${user ? `sudo -n bash -c ${quote(asUser)}` : client}`;
  const searches = [
    ...(error ? [`-E -e ${quote(error)}`] : []),
    ...(expected ? [`-Ev -e '^[[:space:]]*$' -e ${quote(expected)}`] : []),
  ];
  if (searches.length === 0) return success(run);
  const print = `printf '%s\\n' "$reply"`;
  // Only status 1 means that grep found nothing. It exits with 2 if it cannot use the pattern.
  const tests = searches.map((search) => `${print} | grep -q ${search}; [ "$?" = 1 ] || exit 1`);
  return success([`reply=$(${run} 2>&1)`, 'code=$?', print, ...tests, 'exit "$code"'].join('; '));
}
