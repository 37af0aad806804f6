import type { DataConverter, PayloadCodec } from '@temporalio/common';
import { type KnownSecrets, maskSecrets } from '../../src/domain/text/clean.js';

type Payload = Parameters<PayloadCodec['encode']>[0][number];

const decoder = new TextDecoder();
const encoder = new TextEncoder();

/**
 * Creates a codec that removes secrets from everything sent to Temporal: arguments, results, signals, updates, memos,
 * summaries and details. Payloads remain plain JSON, so older histories stay readable and the Temporal UI needs no
 * codec server.
 */
export const createRedactingConverter = (secrets: KnownSecrets): Required<Pick<DataConverter, 'payloadCodecs'>> => ({
  payloadCodecs: [
    {
      encode: async (payloads) => payloads.map((payload) => redactPayload(payload, secrets)),
      decode: async (payloads) => payloads,
    },
  ],
});

function redactPayload(payload: Payload, secrets: KnownSecrets): Payload {
  const { metadata, data } = payload;
  if (!data || !metadata?.encoding || decoder.decode(metadata.encoding) !== 'json/plain') return payload;
  const value: unknown = JSON.parse(decoder.decode(data));
  return { ...payload, data: encoder.encode(JSON.stringify(maskSecrets(value, secrets))) };
}
