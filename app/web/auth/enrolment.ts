import { createHash } from 'node:crypto';
import type { RegistrationResponseJSON } from '@simplewebauthn/server';
import { MedicError } from '../../../src/domain/errors.js';
import type { ObjectStore } from '../../../src/evidence/object-store.js';
import type { Passkey } from '../../../src/policy/passkey.js';
import { createSecret, hashSecret } from './tokens.js';

/*
 * An invitation to enrol a passkey through a one-time link. The web server stores the browser's response but never
 * writes to medic.yaml. The CLI command that printed the link verifies the stored response and adds the passkey to that
 * file.
 */

interface Invitation {
  readonly name: string;
  /** Expiry time, in epoch ms. */
  readonly expiresAt: number;
}

/** The secret in an enrolment link, and the origin on which the link is opened. */
export interface EnrolmentLink {
  readonly code: string;
  readonly origin: string;
}

const getInvitationName = (code: string) => `web/enrolments/${hashSecret(code)}.json`;
const getResponseName = (code: string) => `web/enrolments/${hashSecret(code)}.response.json`;
const sha256 = (text: string) => new Uint8Array(createHash('sha256').update(text).digest());
const getChallenge = (code: string) => sha256(`medic enrolment ${code}`);

/** Stores an invitation, and returns the secret code for its link. */
export async function createInvitation(objects: ObjectStore, invitation: Invitation): Promise<string> {
  const code = createSecret();
  await objects.write(getInvitationName(code), JSON.stringify(invitation));
  return code;
}

const refuseLink = () => new MedicError('MEDIC_WEB_ENROLMENT', 'this link is unknown, has expired or was already used');

async function readOpenInvitation(objects: ObjectStore, code: string, now: number): Promise<Invitation> {
  const stored = await objects.read(getInvitationName(code));
  const invitation = stored && (JSON.parse(stored.toString()) as Invitation);
  if (!invitation || invitation.expiresAt <= now || (await objects.has(getResponseName(code)))) throw refuseLink();
  return invitation;
}

/** Returns the options with which the browser creates the passkey. Throws `MEDIC_WEB_ENROLMENT`. */
export async function getEnrolmentOptions(objects: ObjectStore, { code, origin }: EnrolmentLink, now: number) {
  const { name } = await readOpenInvitation(objects, code, now);
  const { generateRegistrationOptions } = await import('@simplewebauthn/server');
  const options = await generateRegistrationOptions({
    rpName: 'Medic',
    rpID: new URL(origin).hostname,
    userName: name,
    userDisplayName: name,
    challenge: getChallenge(code),
    authenticatorSelection: { residentKey: 'required', userVerification: 'required' },
  });
  return { name, options };
}

/** The link cannot be used again afterwards. Returns the person's name, or throws `MEDIC_WEB_ENROLMENT`. */
export async function submitEnrolment(
  objects: ObjectStore,
  { response, ...link }: EnrolmentLink & { readonly response: unknown },
  now: number,
): Promise<string> {
  const { name } = await readOpenInvitation(objects, link.code, now);
  await verifyResponse(response, link);
  if (!(await objects.create(getResponseName(link.code), JSON.stringify(response)))) throw refuseLink();
  return name;
}

/** Returns the passkey that was created from a link, or `null` if there is none yet. Throws `MEDIC_WEB_ENROLMENT`. */
export async function readEnrolledPasskey(objects: ObjectStore, link: EnrolmentLink): Promise<Passkey | null> {
  const stored = await objects.read(getResponseName(link.code));
  return stored && verifyResponse(JSON.parse(stored.toString()), link);
}

async function verifyResponse(response: unknown, { code, origin }: EnrolmentLink): Promise<Passkey> {
  const { verifyRegistrationResponse } = await import('@simplewebauthn/server');
  const result = await verifyRegistrationResponse({
    response: response as RegistrationResponseJSON,
    expectedChallenge: Buffer.from(getChallenge(code)).toString('base64url'),
    expectedOrigin: origin,
    expectedRPID: new URL(origin).hostname,
    requireUserVerification: true,
  }).catch(() => null);
  if (!result?.verified) throw new MedicError('MEDIC_WEB_ENROLMENT', 'the new passkey could not be verified');
  const { id, publicKey } = result.registrationInfo.credential;
  return { id, key: Buffer.from(publicKey).toString('base64url'), origin };
}
