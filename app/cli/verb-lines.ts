import { nextVerbs } from '../../src/domain/render/next-verbs.js';
import { typedCommand } from './typed-command.js';

/** Returns the commands available for a ticket, with their descriptions, in aligned columns. */
export function verbLines(ticket: Parameters<typeof nextVerbs>[0], home: string): string[] {
  const verbs = nextVerbs(ticket).map(({ words, what }) => ({ typed: typedCommand(words, home), what }));
  const width = Math.max(...verbs.map(({ typed }) => typed.length));
  return verbs.map(({ typed, what }) => `${typed.padEnd(width)}  ${what}`);
}
