import { createHash } from 'node:crypto';
import { buildTextToSign, PASSKEY_SIGNATURE_PREFIX } from '../domain/approval/approval.js';
import type { SigningInput } from './signature.js';

export interface Passkey {
  /** The credential ID, in base64url. */
  readonly id: string;
  /** The COSE public key, in base64url. */
  readonly key: string;
  /** The web origin on which the passkey was enrolled, such as `https://medic.example.com`. */
  readonly origin: string;
}

/** What an authenticator returns for a challenge. Every field is in base64url. */
export interface PasskeyAssertion {
  readonly id: string;
  readonly authenticatorData: string;
  readonly clientDataJSON: string;
  readonly signature: string;
}

/** The challenge is the message's hash, so an assertion is valid only for that message. */
export const getPasskeyChallenge = ({ purpose = 'decision', run, answer }: SigningInput): string =>
  createHash('sha256')
    .update(buildTextToSign(purpose, run, answer))
    .digest('base64url');

export const formatPasskeySignature = ({
  id,
  authenticatorData,
  clientDataJSON,
  signature,
}: PasskeyAssertion): string =>
  // Encode as hexadecimal, because the redaction of Temporal payloads could mistake base64 for a secret.
  `${PASSKEY_SIGNATURE_PREFIX}${[id, authenticatorData, clientDataJSON, signature].map(toHex).join('/')}`;

/** Checks whether one of the passkeys signed this exact message with WebAuthn user verification. Never throws. */
export async function isSignedByPasskey(signing: SigningInput, passkeys: readonly Passkey[]): Promise<boolean> {
  const parts = (signing.answer.signature ?? '').slice(PASSKEY_SIGNATURE_PREFIX.length).split('/');
  const [id, authenticatorData = '', clientDataJSON = '', signature = ''] = parts.map(fromHex);
  const passkey = passkeys.find((each) => each.id === id);
  if (!passkey) return false;
  const response = { authenticatorData, clientDataJSON, signature };
  return isValidAssertion(response, { passkey, challenge: getPasskeyChallenge(signing) });
}

/** Checks whether a passkey signed a challenge on its enrolled origin, with user verification. Never throws. */
export async function isValidAssertion(
  response: Omit<PasskeyAssertion, 'id'>,
  { passkey, challenge }: { readonly passkey: Passkey; readonly challenge: string },
): Promise<boolean> {
  // Imported lazily, because it takes half a second to load and most workers never see a passkey.
  const { verifyAuthenticationResponse } = await import('@simplewebauthn/server');
  return verifyAuthenticationResponse({
    response: { id: passkey.id, rawId: passkey.id, type: 'public-key', clientExtensionResults: {}, response },
    expectedChallenge: challenge,
    expectedOrigin: passkey.origin,
    expectedRPID: new URL(passkey.origin).hostname,
    // `counter: 0` disables WebAuthn's signature counter check. Medic verifies the same signed approval before each
    // repair step, and that check would reject the repeats as replays.
    credential: { id: passkey.id, publicKey: new Uint8Array(Buffer.from(passkey.key, 'base64url')), counter: 0 },
    requireUserVerification: true,
  }).then(
    ({ verified }) => verified,
    () => false,
  );
}

const toHex = (base64url: string): string => Buffer.from(base64url, 'base64url').toString('hex');
const fromHex = (hex: string): string => Buffer.from(hex, 'hex').toString('base64url');
