import { createHash, randomBytes } from 'node:crypto';
import type { ApiToken } from '../../../src/config/web.js';

export const TOKEN_PREFIX = 'medic_';

/** Hashes a token or an enrolment code. A fast hash is safe here, because both consist of 256 random bits. */
export const hashSecret = (secret: string): string => createHash('sha256').update(secret).digest('hex');

export const createSecret = (): string => randomBytes(32).toString('base64url');

/** Finds the entry in `tokens` that matches this value and has not expired. */
export function findToken(tokens: readonly ApiToken[], value: string, now: number): ApiToken | undefined {
  const hash = hashSecret(value);
  return tokens.find(({ sha256, expires }) => sha256 === hash && (expires === undefined || Date.parse(expires) > now));
}
