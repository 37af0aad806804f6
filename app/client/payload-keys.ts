import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { MedicError } from '../../src/domain/errors.js';
import type { Env } from '../../src/util/env.js';

export interface PayloadKey {
  /** A hash of the key. It is stored in each encrypted payload to identify the key without revealing it. */
  readonly id: string;
  readonly secret: Buffer;
}

export interface PayloadKeys {
  /** The key that encrypts new payloads, or `null` if they are not encrypted. */
  readonly active: PayloadKey | null;
  /** The keys that can decrypt. */
  readonly all: readonly PayloadKey[];
}

/** Returns the current keys. Throws `MEDIC_PAYLOAD_KEYS` if the key file has never been readable. */
export type Keyring = () => PayloadKeys;

const MAX_FILE_BYTES = 64 * 1024;
const BASE64_KEY = /^[A-Za-z0-9+/]{43}=$/;

/**
 * Creates a keyring that reloads the file named by MEDIC_PAYLOAD_KEYS_FILE, so that keys can be rotated without a
 * restart. While the file is unreadable or invalid, as during an edit, the last valid keys stay in use.
 */
export function openKeyring({ MEDIC_PAYLOAD_KEYS_FILE: file }: Env): Keyring {
  if (!file) return () => ({ active: null, all: [] });
  let loaded: { readonly version: string; readonly keys: PayloadKeys } | undefined;
  return () => {
    try {
      const stats = statSync(file, { bigint: true });
      if (!stats.isFile() || stats.size > MAX_FILE_BYTES) throw refuse(`${file} must be a file of at most 64 KiB`);
      const version = `${stats.ino} ${stats.size} ${stats.ctimeNs}`;
      if (loaded?.version !== version) loaded = { version, keys: parseKeys(readFileSync(file, 'utf8'), file) };
      return loaded.keys;
    } catch (error) {
      if (loaded) return loaded.keys;
      throw error instanceof MedicError ? error : refuse(`${file} cannot be read: ${(error as Error).message}`);
    }
  };
}

/**
 * Parses a key file, which has one key per line. The first key encrypts new payloads. If the first entry is `none`,
 * encryption is off. Errors never quote a line, because it may contain a key.
 */
function parseKeys(text: string, file: string): PayloadKeys {
  const entries = text.split('\n').flatMap((line, index) => {
    const value = line.replace(/#.*/, '').trim();
    if (value === '') return [];
    if (value.toLowerCase() === 'none') return [null];
    if (!BASE64_KEY.test(value)) throw refuse(`${file}:${index + 1}: expected 32 bytes in base64, or \`none\``);
    const secret = Buffer.from(value, 'base64');
    return [{ id: createHash('sha256').update(secret).digest('hex').slice(0, 12), secret }];
  });
  const [active] = entries;
  if (active === undefined) throw refuse(`${file} contains no key`);
  return { active, all: entries.filter((key) => key !== null) };
}

const refuse = (why: string) => new MedicError('MEDIC_PAYLOAD_KEYS', why);
