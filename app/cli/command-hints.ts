import { listNextCommands } from '../../src/domain/render/next-commands.js';
import { formatCliCommand } from './format-command.js';

/** Returns the commands available for a ticket, with their descriptions, in aligned columns. */
export function formatTicketCommands(ticket: Parameters<typeof listNextCommands>[0], home: string): string[] {
  const nextCommands = listNextCommands(ticket).map(({ args, what }) => ({
    typed: formatCliCommand(args, home),
    what,
  }));
  const width = Math.max(...nextCommands.map(({ typed }) => typed.length));
  return nextCommands.map(({ typed, what }) => `${typed.padEnd(width)}  ${what}`);
}
