import { createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import { type Purpose, type Said, signedText } from '../domain/approval/approval.js';

/** A public key as it stands in medic.yaml: `ed25519:` and its 32 bytes in base64url. */
export const PUBLIC_KEY = /^ed25519:[A-Za-z0-9_-]{43}$/;

const PREFIX = 'ed25519:';
const SIGNATURE = /^[A-Za-z0-9_-]{86}$/;

/** What is said, and where: for a ticket the run in which it asked. */
export interface Signing<S extends Said = Said> {
  /** Default: a decision. */
  readonly purpose?: Purpose;
  readonly run: string;
  readonly answer: S;
}

/** The answer with its signature by a private ed25519 key. */
export function signed<S extends Said>(signing: Signing<S> & { readonly key: KeyObject }): S {
  const { purpose = 'decision', run, answer, key } = signing;
  const bytes = sign(null, Buffer.from(signedText(purpose, run, answer)), key);
  return { ...answer, signature: bytes.toString('base64url') };
}

/** Whether this very answer, in this very run, was signed by the owner of a key of medic.yaml. Never throws. */
export function isSignedBy({ purpose = 'decision', run, answer, key }: Signing & { readonly key: string }): boolean {
  const signature = bytesOf(answer.signature ?? '');
  const publicKey = toPublicKey(key);
  if (!signature || !publicKey) return false;
  return verify(null, Buffer.from(signedText(purpose, run, answer)), publicKey, signature);
}

/** The public half of a private key, as it is written in medic.yaml. */
export const publicKeyOf = (key: KeyObject): string => `${PREFIX}${createPublicKey(key).export({ format: 'jwk' }).x}`;

/** Exactly one spelling of each signature is taken, so that a used one is known again. */
function bytesOf(text: string): Buffer | null {
  if (!SIGNATURE.test(text)) return null;
  const bytes = Buffer.from(text, 'base64url');
  return bytes.toString('base64url') === text ? bytes : null;
}

function toPublicKey(text: string): KeyObject | null {
  if (!PUBLIC_KEY.test(text)) return null;
  const jwk = { kty: 'OKP', crv: 'Ed25519', x: text.slice(PREFIX.length) };
  try {
    return createPublicKey({ key: jwk, format: 'jwk' });
  } catch {
    return null;
  }
}
