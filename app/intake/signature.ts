import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';

/** Who signs what they send, and how: an HMAC-SHA256 of the body as it came, in hexadecimal digits. */
const SIGNED = {
  github: { header: 'x-hub-signature-256', form: /^sha256=([0-9a-f]{64})$/ },
  // While a secret is changed there is one for the old and one for the new.
  pagerduty: { header: 'x-pagerduty-signature', form: /^v1=([0-9a-f]{64})$/ },
} as const;

export type Signer = keyof typeof SIGNED;

/** Whether the body is of somebody who knows the secret. */
export function isSigned(
  by: Signer,
  { headers, body, secret }: { readonly headers: IncomingHttpHeaders; readonly body: Buffer; readonly secret: string },
): boolean {
  const { header, form } = SIGNED[by];
  const expected = createHmac('sha256', secret).update(body).digest();
  const given = `${headers[header] ?? ''}`.split(',').map((part) => form.exec(part.trim())?.[1]);
  return given.some((hex) => hex !== undefined && timingSafeEqual(Buffer.from(hex, 'hex'), expected));
}

/** Whether a request has this bearer token. Hashes are compared, so that the time tells neither its length nor its beginning. */
export function bearsToken({ authorization = '' }: IncomingHttpHeaders, token: string): boolean {
  const hash = (text: string) => createHash('sha256').update(text).digest();
  return timingSafeEqual(hash(/^Bearer (.+)$/i.exec(authorization)?.[1] ?? ''), hash(token));
}
