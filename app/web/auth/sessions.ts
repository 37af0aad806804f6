import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { deleteCookie, getSignedCookie, setSignedCookie } from 'hono/cookie';
import { MedicError } from '../../../src/domain/errors.js';
import type { ObjectStore } from '../../../src/evidence/object-store.js';
import { isValidAssertion, type PasskeyAssertion } from '../../../src/policy/passkey.js';
import type { WebContext, WebDeps } from '../deps.js';
import { createSecret, hashSecret } from './tokens.js';

const SESSION_MS = 12 * 3_600_000;
const CHALLENGE_MS = 5 * 60_000;
const KEY_OBJECT = 'web/session-key';

/** Passkey login. A session is a signed cookie, so it is valid on every worker and across restarts. */
export interface Sessions {
  /** The challenge holds its own expiry and signature, so nothing is stored for unauthenticated clients. */
  createChallenge(): Promise<string>;
  /** Sets the session cookie and returns the person's name. Throws `MEDIC_WEB_LOGIN`. */
  logIn(c: WebContext, login: { readonly challenge: string; readonly assertion: PasskeyAssertion }): Promise<string>;
  logOut(c: WebContext): void;
  /** Returns the name of the person who is logged in. Removing their passkey from medic.yaml ends the session. */
  identify(c: WebContext): Promise<string | null>;
}

export function createSessions(deps: Pick<WebDeps, 'settings' | 'objects' | 'readAccess' | 'now'>): Sessions {
  const { settings, objects, now } = deps;
  const { protocol, port } = new URL(settings.url);
  // Put the port in the cookie's name, because browsers share cookies across ports and a host may run several Medic
  // instances.
  const cookie = protocol === 'https:' ? `__Host-medic${port}` : `medic${port}`;
  // Use `SameSite=Lax`, so that the browser sends the cookie when the user follows a link in a notification.
  const attributes = { path: '/', httpOnly: true, sameSite: 'Lax', secure: protocol === 'https:' } as const;
  let key: string | undefined;
  const getKey = async () => (key ??= await loadKey(objects));

  const signChallenge = async (body: string) =>
    `${body}.${createHmac('sha256', await getKey())
      .update(`login ${body}`)
      .digest('hex')}`;

  async function isOwnChallenge(challenge: string): Promise<boolean> {
    const given = Buffer.from(challenge, 'base64url');
    const [body = ''] = given.toString().split('.');
    const expected = Buffer.from(await signChallenge(body));
    return given.length === expected.length && timingSafeEqual(given, expected) && Number.parseInt(body, 10) > now();
  }

  async function findOwner(isWanted: (passkeyId: string) => boolean) {
    const owners = (await deps.readAccess()).people.flatMap(({ name, passkeys = [] }) =>
      passkeys.map((passkey) => ({ name, passkey })),
    );
    return owners.find(({ passkey }) => passkey.origin === settings.url && isWanted(passkey.id));
  }

  return {
    async createChallenge() {
      const body = `${now() + CHALLENGE_MS}-${randomBytes(16).toString('hex')}`;
      return Buffer.from(await signChallenge(body)).toString('base64url');
    },
    async logIn(c, { challenge, assertion }) {
      if (!(await isOwnChallenge(challenge))) throw refuse('the login has expired');
      const owner = await findOwner((id) => id === assertion.id);
      if (!owner || !(await isValidAssertion(assertion, { passkey: owner.passkey, challenge })))
        throw refuse('this passkey is not listed in medic.yaml, or its signature is not valid');
      if (!(await objects.create(`web/logins/${hashSecret(challenge)}`, owner.name)))
        throw refuse('this login challenge has already been used');
      const session = `${now() + SESSION_MS} ${hashSecret(owner.passkey.id)}`;
      await setSignedCookie(c, cookie, session, await getKey(), { ...attributes, maxAge: SESSION_MS / 1000 });
      return owner.name;
    },
    logOut: (c) => void deleteCookie(c, cookie, attributes),
    async identify(c) {
      const [expiresAt, passkeyHash] = ((await getSignedCookie(c, await getKey(), cookie)) || '').split(' ');
      if (!(Number(expiresAt) > now())) return null;
      return (await findOwner((id) => hashSecret(id) === passkeyHash))?.name ?? null;
    },
  };
}

const refuse = (why: string) => new MedicError('MEDIC_WEB_LOGIN', why, 'Try again, or enrol a passkey first.');

async function loadKey(objects: ObjectStore): Promise<string> {
  if (!(await objects.has(KEY_OBJECT))) await objects.create(KEY_OBJECT, createSecret());
  const key = (await objects.read(KEY_OBJECT))?.toString();
  if (!key) throw new MedicError('MEDIC_STORE_UNREACHABLE', `${objects.getLocation(KEY_OBJECT)} is empty`);
  return key;
}
