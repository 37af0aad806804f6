import { createHash, generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { isoCBOR } from '@simplewebauthn/server/helpers';
import type { Passkey, PasskeyAssertion } from '../../src/policy/passkey.js';

const USER_PRESENT = 0x01;
const USER_VERIFIED = 0x04;
const HAS_CREDENTIAL = 0x40;

const sha256 = (data: string | Buffer) => createHash('sha256').update(data).digest();

/** Creates an ES256 passkey in software, for tests that need no browser. */
export function createSoftwarePasskey(enrolledOn = 'https://medic.example.com') {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const { x = '', y = '' } = publicKey.export({ format: 'jwk' });
  const toBytes = (text: string) => new Uint8Array(Buffer.from(text, 'base64url'));
  // The public key in COSE format: key type EC2, algorithm ES256, curve P-256, and the x and y coordinates.
  const cose = new Map<number, number | Uint8Array>([
    [1, 2],
    [3, -7],
    [-1, 1],
    [-2, toBytes(x)],
    [-3, toBytes(y)],
  ]);
  const passkey: Passkey = {
    id: randomBytes(16).toString('base64url'),
    key: Buffer.from(isoCBOR.encode(cose)).toString('base64url'),
    origin: enrolledOn,
  };

  function assert(challenge: string, { origin = enrolledOn, isVerified = true } = {}): PasskeyAssertion {
    const clientData = Buffer.from(JSON.stringify({ type: 'webauthn.get', challenge, origin }));
    const flags = USER_PRESENT | (isVerified ? USER_VERIFIED : 0);
    const data = Buffer.concat([sha256(new URL(origin).hostname), Buffer.from([flags, 0, 0, 0, 0])]);
    return {
      id: passkey.id,
      authenticatorData: data.toString('base64url'),
      clientDataJSON: clientData.toString('base64url'),
      signature: sign('sha256', Buffer.concat([data, sha256(clientData)]), privateKey).toString('base64url'),
    };
  }

  /** Returns the result of a WebAuthn `create`, without attestation. */
  function register(challenge: string) {
    const id = Buffer.from(passkey.id, 'base64url');
    const authData = Buffer.concat([
      sha256(new URL(enrolledOn).hostname),
      Buffer.from([USER_PRESENT | USER_VERIFIED | HAS_CREDENTIAL, 0, 0, 0, 0]),
      Buffer.alloc(16),
      Buffer.from([0, id.length]),
      id,
      Buffer.from(passkey.key, 'base64url'),
    ]);
    const attestation = new Map<string, string | Uint8Array | Map<string, never>>([
      ['fmt', 'none'],
      ['attStmt', new Map()],
      ['authData', new Uint8Array(authData)],
    ]);
    const clientData = JSON.stringify({ type: 'webauthn.create', challenge, origin: enrolledOn });
    const response = {
      clientDataJSON: Buffer.from(clientData).toString('base64url'),
      attestationObject: Buffer.from(isoCBOR.encode(attestation)).toString('base64url'),
    };
    return { id: passkey.id, rawId: passkey.id, type: 'public-key', clientExtensionResults: {}, response };
  }
  return { passkey, assert, register };
}
