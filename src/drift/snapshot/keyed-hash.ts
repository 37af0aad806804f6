import { createHmac, randomBytes } from 'node:crypto';
import { MASK } from '../../domain/text/plain-text.js';
import { redactNamed } from '../../domain/text/redact.js';
import { blankSettingWords } from '../../domain/text/variables.js';
import type { ObjectStore } from '../../evidence/object-store.js';
import { isSecretName } from '../../evidence/own-secrets.js';
import { DIGEST_SEPARATOR, type KeyedHash } from './secrets.js';

export type { KeyedHash };

const KEY_NAME = 'snapshots/_key';

/** Every reading of a node needs the key, and it never changes. */
const keys = new WeakMap<ObjectStore, Uint8Array>();

/** All of an instance's processes share one key. Without `objects`, it lasts only as long as the result. */
export async function openKeyedHash(objects?: ObjectStore): Promise<KeyedHash> {
  const key = (objects && (keys.get(objects) ?? (await readKey(objects)))) ?? randomBytes(32);
  return (text) => createHmac('sha256', key).update(text).digest('hex').slice(0, 16);
}

/** For a command that stores nothing. If the store has no key yet, it uses one of its own. */
export function borrowKeyedHash(objects: ObjectStore): () => Promise<KeyedHash> {
  const own = openKeyedHash();
  return async () => ((await objects.has(KEY_NAME)) ? openKeyedHash(objects) : own);
}

async function readKey(objects: ObjectStore): Promise<Uint8Array | null> {
  if (!(await objects.has(KEY_NAME))) await objects.create(KEY_NAME, randomBytes(32));
  const key = await objects.read(KEY_NAME);
  if (key) keys.set(objects, key);
  return key;
}

const MAX_PLAIN_CHARS = 200;
/** A word, a number with a unit, or a short name with a number, such as `v2`. */
const PLAIN_PART = /^([A-Z]?[a-z]{0,15}|[A-Z]{1,15}|\d{1,6}[A-Za-z]{0,3}|[A-Za-z]{1,3}\d{1,4}[a-z]?)$/;
const SENSITIVE_NAME = /(^|[_.-])(PASS|PWD?|PIN|SALT|SEED|AUTH|LICEN[CS]E)($|[_.-])/i;

/** A secret can have any name, so a value is harmless only if it also reads like a number, an address or a path. */
export const mayBeSecret = (name: string, value: string): boolean =>
  value !== '' &&
  (value.length > MAX_PLAIN_CHARS ||
    isSecretName(name) ||
    SENSITIVE_NAME.test(name) ||
    !blankSettingWords(value)
      .split(/[ _.,:/=-]/)
      .every((part) => PLAIN_PART.test(part)) ||
    redactNamed(name, value, []) !== value);

/** Returns the form in which a secret is stored. `withoutDigest` turns it into `shown`. */
export const hideValue = (value: string, hash: KeyedHash, shown = MASK): string =>
  `${shown}${DIGEST_SEPARATOR}${hash(value)}`;

/** Returns the form in which an environment variable's value is stored and compared. */
export const hideEnvValue = (name: string, value: string, hash: KeyedHash): string =>
  mayBeSecret(name, value) ? hideValue(value, hash) : value;

/** Checks whether any part of a stored value is hidden, so that the original cannot be restored from it. */
export const hasHiddenValue = (value: unknown): boolean =>
  typeof value === 'object' && value !== null
    ? Object.values(value).some(hasHiddenValue)
    : typeof value === 'string' && value.includes(DIGEST_SEPARATOR);
