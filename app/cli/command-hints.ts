import { listNextCommands } from '../../src/domain/render/next-commands.js';
import { formatCliCommand } from './format-command.js';

/** Returns the commands available for a ticket, with their descriptions, in aligned columns. */
export function formatTicketCommands(ticket: Parameters<typeof listNextCommands>[0], home: string): string[] {
  const verbs = listNextCommands(ticket).map(({ words, what }) => ({ typed: formatCliCommand(words, home), what }));
  const width = Math.max(...verbs.map(({ typed }) => typed.length));
  return verbs.map(({ typed, what }) => `${typed.padEnd(width)}  ${what}`);
}
