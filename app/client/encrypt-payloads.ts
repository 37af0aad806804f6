import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import type { Payload, PayloadCodec } from '@temporalio/common';
import proto from '@temporalio/proto';
import { MedicError } from '../../src/domain/errors.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import type { Keyring, PayloadKey } from './payload-keys.js';

const ENCODING = 'binary/encrypted';
const KEY_ID = 'encryption-key-id';
const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

const { Payload: PayloadMessage } = proto.temporal.api.common.v1;

/** Creates a codec that encrypts with the active key, if there is one. Unencrypted payloads are decoded unchanged. */
export const createEncryptingCodec = (keyring: Keyring): PayloadCodec => ({
  async encode(payloads) {
    const { active } = keyring();
    return active ? payloads.map((payload) => encrypt(payload, active)) : payloads;
  },
  decode: async (payloads) => payloads.map((payload) => (isEncrypted(payload) ? decrypt(payload, keyring) : payload)),
});

/** Decrypts, in place, every payload inside a Temporal message such as a history. */
export function decryptInPlace(message: unknown, keyring: Keyring): void {
  if (typeof message !== 'object' || message === null || message instanceof Uint8Array) return;
  if (isEncrypted(message)) Object.assign(message, decrypt(message, keyring));
  else for (const field of Object.values(message)) decryptInPlace(field, keyring);
}

const readMetadata = ({ metadata }: Payload, name: string): string =>
  metadata?.[name] instanceof Uint8Array ? Buffer.from(metadata[name]).toString() : '';

const isEncrypted = (payload: Payload): boolean => readMetadata(payload, 'encoding') === ENCODING;

/** The result's `data` is the nonce, the ciphertext and the authentication tag, in that order. */
function encrypt(payload: Payload, { id, secret }: PayloadKey): Payload {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, secret, nonce);
  const plain = PayloadMessage.encode(payload).finish();
  return {
    metadata: { encoding: Buffer.from(ENCODING), [KEY_ID]: Buffer.from(id) },
    data: Buffer.concat([nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]),
  };
}

function decrypt(payload: Payload, keyring: Keyring): Payload {
  const id = readMetadata(payload, KEY_ID);
  const key = keyring().all.find((each) => each.id === id);
  if (!key)
    throw new MedicError('MEDIC_PAYLOAD_UNREADABLE', `the data is encrypted with the missing key ${toOneLine(id, 40)}`);
  const sealed = Buffer.from(payload.data ?? []);
  try {
    const decipher = createDecipheriv(CIPHER, key.secret, sealed.subarray(0, NONCE_BYTES), {
      authTagLength: TAG_BYTES,
    });
    decipher.setAuthTag(sealed.subarray(-TAG_BYTES));
    const plain = Buffer.concat([decipher.update(sealed.subarray(NONCE_BYTES, -TAG_BYTES)), decipher.final()]);
    const { metadata, data } = PayloadMessage.decode(plain);
    return { metadata, data };
  } catch {
    throw new MedicError(
      'MEDIC_PAYLOAD_UNREADABLE',
      `the data was altered after it was encrypted with key ${id}`,
      'Restore the data from a backup.',
    );
  }
}
