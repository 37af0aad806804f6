export const quote = (text: string): string => `'${text.replace(/'/g, `'\\''`)}'`;

/** The result appears in approved commands, so a change to the pattern invalidates pending approvals. */
export const quoteIfNeeded = (word: string): string => (/^(!|[\w./:,=+-]+)$/.test(word) ? word : quote(word));
