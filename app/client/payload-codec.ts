import type { Payload, PayloadCodec } from '@temporalio/common';
import { type KnownSecrets, maskSecrets } from '../../src/domain/text/clean.js';
import { createEncryptingCodec } from './encrypt-payloads.js';
import type { Keyring } from './payload-keys.js';

const decoder = new TextDecoder();
const encoder = new TextEncoder();

/** Removes secrets from each payload, then encrypts it. Without an active key, payloads remain plain JSON. */
export function createPayloadCodec(secrets: KnownSecrets, keyring: Keyring): PayloadCodec {
  const { encode, decode } = createEncryptingCodec(keyring);
  return { encode: async (payloads) => encode(payloads.map((payload) => redactPayload(payload, secrets))), decode };
}

function redactPayload(payload: Payload, secrets: KnownSecrets): Payload {
  const { metadata, data } = payload;
  if (!data || !metadata?.encoding || decoder.decode(metadata.encoding) !== 'json/plain') return payload;
  const value: unknown = JSON.parse(decoder.decode(data));
  return { ...payload, data: encoder.encode(JSON.stringify(maskSecrets(value, secrets))) };
}
