/** Quotes arbitrary text as a single literal bash word. */
export const quote = (text: string): string => `'${text.replace(/'/g, `'\\''`)}'`;

/**
 * Quotes a command's argument unless bash already reads it literally. The result appears in approved commands, so a
 * change to the pattern invalidates pending approvals.
 */
export const quoteIfNeeded = (word: string): string => (/^(!|[\w./:,=+-]+)$/.test(word) ? word : quote(word));
