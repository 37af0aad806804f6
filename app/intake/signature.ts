import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';

/** Signature header and format for each sender. The signature is a hexadecimal HMAC-SHA256 of the raw body. */
const SIGNATURE_FORMATS = {
  github: { header: 'x-hub-signature-256', form: /^sha256=([0-9a-f]{64})$/ },
  // During secret rotation, the header has one signature for the old secret and one for the new.
  pagerduty: { header: 'x-pagerduty-signature', form: /^v1=([0-9a-f]{64})$/ },
} as const;

export type Signer = keyof typeof SIGNATURE_FORMATS;

export function hasValidSignature(
  by: Signer,
  { headers, body, secret }: { readonly headers: IncomingHttpHeaders; readonly body: Buffer; readonly secret: string },
): boolean {
  const { header, form } = SIGNATURE_FORMATS[by];
  const expected = createHmac('sha256', secret).update(body).digest();
  const given = `${headers[header] ?? ''}`.split(',').map((part) => form.exec(part.trim())?.[1]);
  return given.some((hex) => hex !== undefined && timingSafeEqual(Buffer.from(hex, 'hex'), expected));
}

/** Compares hashes, so that timing reveals neither the token's length nor its prefix. */
export function hasBearerToken({ authorization = '' }: IncomingHttpHeaders, token: string): boolean {
  const hash = (text: string) => createHash('sha256').update(text).digest();
  return timingSafeEqual(hash(/^Bearer (.+)$/i.exec(authorization)?.[1] ?? ''), hash(token));
}
