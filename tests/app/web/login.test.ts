import { describe, expect, it } from '@jest/globals';
import { ROUTES } from '../../../app/web/api/openapi.js';
import { createInvitation, readEnrolledPasskey } from '../../../app/web/auth/enrolment.js';
import { hashSecret } from '../../../app/web/auth/tokens.js';
import { type ApiToken, TOKEN_SCOPES } from '../../../src/config/web.js';
import { createSoftwarePasskey } from '../../support/passkey.js';
import { PUBLIC, type TestWeb, withTestWeb } from './test-web.js';

const createWeb = withTestWeb();
const ANA = createSoftwarePasskey(PUBLIC.url);
const PEOPLE = [{ name: 'ana', roles: ['oncall'], passkeys: [ANA.passkey] }];
const PROTECTED = ROUTES.filter(({ scope }) => scope !== 'public');

function call(web: TestWeb, { method, path }: (typeof ROUTES)[number], headers: Record<string, string> = {}) {
  const filled = path.replace(':subject', 'tikv').replace(/:\w+/g, '7');
  return method === 'get' ? web.get(`/api/v1${filled}`, { headers }) : web.post(filled, {}, { headers });
}

const getChallenge = async (web: TestWeb): Promise<string> =>
  (await web.post('/login/challenge', {})).json.options.challenge;

async function logIn(web: TestWeb) {
  const challenge = await getChallenge(web);
  const body = { challenge, assertion: ANA.assert(challenge) };
  const setCookie = (await web.post('/login', body)).headers.get('set-cookie') ?? '';
  return { body, setCookie, headers: { cookie: setCookie.split(';')[0]! } };
}

describe('passkey login', () => {
  it('is needed on every route and page', async () => {
    const web = await createWeb({ settings: PUBLIC });
    for (const route of PROTECTED) expect([route.id, (await call(web, route)).status]).toEqual([route.id, 401]);
    const ticket = '/tickets/tikv/7';
    for (const path of [
      '/',
      '/archive',
      '/audit',
      '/passkey',
      '/subjects/tikv',
      ticket,
      `${ticket}/turns/1`,
      `${ticket}/evidence/e1`,
    ])
      expect(await web.get(path)).toMatchObject({
        status: 401,
        text: expect.stringContaining('Log in with a passkey'),
      });
    expect(web.contacted).toEqual([]);
  });

  it('lasts for 12 hours, or until the passkey is removed', async () => {
    let people = PEOPLE;
    const web = await createWeb({ settings: PUBLIC, access: () => ({ people }) });
    const { setCookie, headers } = await logIn(web);
    expect(setCookie).toMatch(/^__Host-medic=.*HttpOnly; Secure; SameSite=Lax/);
    expect((await web.get('/', { headers })).status).toBe(200);
    const extended = { cookie: headers.cookie.replace(/=\d/, '=9') };
    expect((await web.get('/', { headers: extended })).status).toBe(401);
    people = [];
    expect((await web.get('/', { headers })).status).toBe(401);
    people = PEOPLE;
    web.clock.aheadMs = 12 * 3_600_000;
    expect((await web.get('/', { headers })).status).toBe(401);
  });

  it('refuses a forged, replayed or expired login', async () => {
    const web = await createWeb({ settings: PUBLIC, access: () => ({ people: PEOPLE }) });
    const challenge = await getChallenge(web);
    const stranger = createSoftwarePasskey(PUBLIC.url).assert(challenge);
    const invented = Buffer.from(`${Date.now() + 60_000}-0.0`).toString('base64url');
    const expectRefusal = async (body: object) => {
      const { code, headers } = await web.post('/login', body);
      expect([code, headers.get('set-cookie')]).toEqual(['MEDIC_WEB_LOGIN', null]);
    };
    await expectRefusal({ challenge, assertion: stranger });
    await expectRefusal({ challenge, assertion: { ...stranger, id: ANA.passkey.id } });
    await expectRefusal({ challenge, assertion: ANA.assert(challenge, { origin: 'https://other.example' }) });
    await expectRefusal({ challenge, assertion: ANA.assert(challenge, { isVerified: false }) });
    await expectRefusal({ challenge: invented, assertion: ANA.assert(invented) });
    await expectRefusal((await logIn(web)).body);
    web.clock.aheadMs = 5 * 60_000;
    await expectRefusal({ challenge, assertion: ANA.assert(challenge) });
  });
});

describe('an API token', () => {
  const createToken = (scopes: ApiToken['scopes']): ApiToken => ({
    name: 'ci',
    sha256: hashSecret('medic_abc'),
    scopes,
    expires: new Date(Date.now() + 3_600_000).toISOString(),
  });
  const headers = { authorization: 'Bearer medic_abc' };

  it.each(TOKEN_SCOPES)('is refused on every route that needs `%s`, if it lacks that scope', async (missing) => {
    const tokens = [createToken(TOKEN_SCOPES.filter((scope) => scope !== missing))];
    const web = await createWeb({ settings: PUBLIC, access: () => ({ tokens }) });
    for (const route of PROTECTED.filter(({ scope }) => scope === missing))
      expect([route.id, (await call(web, route, headers)).code]).toEqual([route.id, 'MEDIC_WEB_SCOPE']);
    expect(web.contacted).toEqual([]);
  });

  it('works until it expires, and its hash is not accepted in its place', async () => {
    const tokens = [createToken(['read'])];
    const web = await createWeb({ settings: PUBLIC, access: () => ({ tokens }) });
    expect((await web.get('/api/v1/tickets', { headers })).status).toBe(200);
    for (const value of ['medic_abd', tokens[0]!.sha256])
      expect((await web.get('/api/v1/tickets', { headers: { authorization: `Bearer ${value}` } })).status).toBe(401);
    web.clock.aheadMs = 3_600_000;
    expect((await web.get('/api/v1/tickets', { headers })).status).toBe(401);
  });
});

it('shows a first-time approver the command for their name, and the way back only to a ticket', async () => {
  const web = await createWeb({ access: () => ({ people: [{ name: 'ben', roles: ['oncall'] }] }) });
  const { text } = await web.get('/passkey?ticket=tikv/7');
  expect(text).toMatch(/auth enrol-passkey ben<.*href="\/tickets\/tikv\/7"/s);
  for (const other of ['../audit', 'a;id/7', 'a b/7'])
    expect((await web.get(`/passkey?ticket=${other}`)).text).not.toContain(other);
});

describe('an enrolment link', () => {
  async function invite() {
    const web = await createWeb({ settings: PUBLIC });
    const code = await createInvitation(web.objects, { name: 'ana', expiresAt: Date.now() + 60_000 });
    const { challenge } = (await web.post('/enrolment/challenge', { code })).json.options;
    const readPasskey = () => readEnrolledPasskey(web.objects, { code, origin: PUBLIC.url });
    return { web, code, challenge, readPasskey };
  }

  it('works once, and by itself lets no one log in', async () => {
    const { web, code, challenge, readPasskey } = await invite();
    expect((await web.post('/enrolment', { code, response: ANA.register(challenge) })).status).toBe(200);
    const response = createSoftwarePasskey(PUBLIC.url).register(challenge);
    expect((await web.post('/enrolment', { code, response })).code).toBe('MEDIC_WEB_ENROLMENT');
    expect(await readPasskey()).toEqual(ANA.passkey);
    expect((await logIn(web)).setCookie).toBe('');
  });

  it('refuses another code, challenge or origin, and expires', async () => {
    const { web, code, challenge, readPasskey } = await invite();
    const expectRefusal = async (body: object) =>
      expect((await web.post('/enrolment', body)).code).toBe('MEDIC_WEB_ENROLMENT');
    await expectRefusal({ code: '../guess', response: ANA.register(challenge) });
    await expectRefusal({ code, response: ANA.register('other') });
    await expectRefusal({ code, response: createSoftwarePasskey('https://other.example').register(challenge) });
    await expectRefusal({ code, response: {} });
    web.clock.aheadMs = 60_000;
    await expectRefusal({ code, response: ANA.register(challenge) });
    expect(await readPasskey()).toBeNull();
  });
});
