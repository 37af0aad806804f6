import { expect, it } from '@jest/globals';
import { exportJWK, generateKeyPair, type JWTPayload, SignJWT, UnsecuredJWT } from 'jose';
import { startReceiver } from '../../support/receiver.js';
import { PUBLIC, withTestWeb } from './test-web.js';

const createWeb = withTestWeb();

it("accepts only the identity provider's unexpired tokens for Medic, and trusts no plain header", async () => {
  const [provider, stranger] = await Promise.all([generateKeyPair('ES256'), generateKeyPair('ES256')]);
  const keys = JSON.stringify({ keys: [await exportJWK(provider.publicKey)] });
  const server = await startReceiver((response) => void response.end(keys));
  try {
    const oidc = { issuer: 'https://id.example', audience: 'medic', jwks: server.url, header: 'x-jwt', claim: 'email' };
    const web = await createWeb({ settings: { ...PUBLIC, auth: 'oidc', oidc } });
    const claims = { iss: oidc.issuer, aud: 'medic', email: 'ana@example.com', exp: Date.now() / 1000 + 600 };
    const sign = (part: JWTPayload, key = provider.privateKey) =>
      new SignJWT({ ...claims, ...part }).setProtectedHeader({ alg: 'ES256' }).sign(key);

    const page = await web.get('/', { headers: { 'x-jwt': await sign({}) } });
    expect(page).toMatchObject({ status: 200, text: expect.stringContaining('ana@example.com') });
    const invalid = await Promise.all([
      sign({}, stranger.privateKey),
      sign({ aud: 'other' }),
      sign({ iss: 'https://other.example' }),
      sign({ exp: Date.now() / 1000 - 600 }),
      sign({ exp: undefined }),
      sign({ email: undefined }),
      new UnsecuredJWT(claims).encode(),
      new SignJWT(claims).setProtectedHeader({ alg: 'HS256' }).sign(Buffer.from(keys)),
      'ana@example.com',
    ]);
    for (const token of invalid) {
      const headers = { 'x-jwt': token, 'x-forwarded-user': 'ana' };
      expect((await web.post('/subjects/tikv/freeze', { reason: 'x' }, { headers })).status).toBe(401);
    }
    expect([web.contacted, server.received.length]).toEqual([[], 1]);
  } finally {
    await server.close();
  }
});
