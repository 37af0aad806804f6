export const quote = (text: string): string => `'${text.replace(/'/g, `'\\''`)}'`;

/** The result appears in approved commands, so a change to the pattern invalidates pending approvals. */
export const quoteIfNeeded = (word: string): string => (/^(!|[\w./:,=+-]+)$/.test(word) ? word : quote(word));

/** Joins two commands so that the second runs only if the first succeeds, whatever lists or comments they contain. */
export const chainCommands = (...commands: readonly [string, string]): string =>
  commands.map((command) => (/[;&|#\n]/.test(command) ? `(${command}\n)` : command)).join(' && ');

/** Joins words into a command line. */
export const joinWords = (...words: readonly string[]): string => words.map(quoteIfNeeded).join(' ');
