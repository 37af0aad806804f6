import { randomBytes } from 'node:crypto';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from '@jest/globals';
import { openKeyring } from '../../app/client/payload-keys.js';

export const createKey = (): string => randomBytes(32).toString('base64');

/** Creates a key file with these lines, and removes it after the current test file finishes. */
export function withKeyFile(...lines: string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'medic-keys-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'keys');
  const write = (...next: string[]) => {
    writeFileSync(`${file}.new`, next.join('\n'));
    renameSync(`${file}.new`, file);
  };
  const open = () => openKeyring({ MEDIC_PAYLOAD_KEYS_FILE: file });
  write(...lines);
  return { file, write, open, keyring: open() };
}

/**
 * History fields that are never encrypted. Temporal itself must read search attributes, and the SDK writes patch
 * markers without the payload codec.
 */
const UNENCRYPTED_FIELDS = ['searchAttributes', 'markerRecordedEventAttributes'];

/**
 * Lists the ID of the encryption key of each payload in a Temporal message. For an unencrypted payload, the list has
 * the payload's text instead.
 */
export function listKeyIds(message: unknown): string[] {
  if (typeof message !== 'object' || message === null || message instanceof Uint8Array) return [];
  const { metadata, data } = message as { metadata?: Record<string, Uint8Array>; data?: Uint8Array };
  if (metadata?.encoding) return [Buffer.from(metadata['encryption-key-id'] ?? data ?? []).toString()];
  return Object.entries(message).flatMap(([name, field]) =>
    UNENCRYPTED_FIELDS.includes(name) ? [] : listKeyIds(field),
  );
}
