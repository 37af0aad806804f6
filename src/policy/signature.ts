import { createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import { buildTextToSign, type SignaturePurpose, type UserMessage } from '../domain/approval/approval.js';

/** Format of a public key in medic.yaml: `ed25519:` followed by 32 bytes in base64url. */
export const PUBLIC_KEY = /^ed25519:[A-Za-z0-9_-]{43}$/;

const PREFIX = 'ed25519:';
const SIGNATURE = /^[A-Za-z0-9_-]{86}$/;

/** A message to sign, and its context. For an approval, `run` is the ID of the workflow run that asked for it. */
export interface SigningInput<S extends UserMessage = UserMessage> {
  /** The kind of message that is signed. Defaults to `decision`. */
  readonly purpose?: SignaturePurpose;
  readonly run: string;
  readonly answer: S;
}

export function signMessage<S extends UserMessage>(signing: SigningInput<S> & { readonly key: KeyObject }): S {
  const { purpose = 'decision', run, answer, key } = signing;
  const bytes = sign(null, Buffer.from(buildTextToSign(purpose, run, answer)), key);
  return { ...answer, signature: bytes.toString('base64url') };
}

/** The signature must be for this exact message and this exact workflow run. Never throws. */
export function isSignedBy({
  purpose = 'decision',
  run,
  answer,
  key,
}: SigningInput & { readonly key: string }): boolean {
  const signature = decodeSignature(answer.signature ?? '');
  const publicKey = toPublicKey(key);
  if (!signature || !publicKey) return false;
  return verify(null, Buffer.from(buildTextToSign(purpose, run, answer)), publicKey, signature);
}

export const formatPublicKey = (key: KeyObject): string =>
  `${PREFIX}${createPublicKey(key).export({ format: 'jwk' }).x}`;

/** Accepts only the canonical encoding, so that a signature cannot be re-encoded to hide that it was used. */
function decodeSignature(text: string): Buffer | null {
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
