/** Quotes arbitrary text as a single literal bash word. */
export const quote = (text: string): string => `'${text.replace(/'/g, `'\\''`)}'`;
