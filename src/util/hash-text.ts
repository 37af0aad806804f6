import { createHash } from 'node:crypto';

/** Returns the first 12 hex digits of a text's SHA-256. Stored keys and names depend on them. Workflows use `shortHash`. */
export const hashText = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 12);
