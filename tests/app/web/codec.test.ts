import { describe, expect, it } from '@jest/globals';
import { createPayloadCodec } from '../../../app/client/payload-codec.js';
import { hashSecret } from '../../../app/web/auth/tokens.js';
import { createKey, withKeyFile } from '../../support/payload-keys.js';
import { PUBLIC, type TestWeb, withTestWeb } from './test-web.js';

const createWeb = withTestWeb();
const codec = createPayloadCodec({ known: [] }, withKeyFile(createKey()).keyring);
const PLAIN = { payloads: [{ metadata: { encoding: btoa('json/plain') }, data: btoa('"disk full"') }] };

const post = (web: TestWeb, path: string, body: object | string, headers: Record<string, string> = {}) =>
  web.send(`/codec/${path}`, { method: 'POST', headers, body: typeof body === 'string' ? body : JSON.stringify(body) });

describe('the codec endpoint', () => {
  it.each(['http://127.0.0.1:8233', 'http://localhost:8233'])(
    'encrypts and decrypts for the UI at %s',
    async (origin) => {
      const web = await createWeb({ codec });
      const preflight = await web.send('/codec/decode', { method: 'OPTIONS', headers: { origin } });
      expect(preflight.headers.get('access-control-allow-headers')).toContain('x-namespace');
      const encoded = await post(web, 'encode', PLAIN, { origin });
      expect(encoded.json.payloads[0].metadata.encoding).toBe(btoa('binary/encrypted'));
      const decoded = await post(web, 'decode', encoded.json, { origin });
      expect(decoded.json).toEqual(PLAIN);
      expect(decoded.headers.get('access-control-allow-origin')).toBe(origin);
    },
  );

  it('refuses other sites, and does not open the API to the Temporal UI', async () => {
    const web = await createWeb({ codec });
    const refused = await post(web, 'decode', PLAIN, { origin: 'http://localhost:9999' });
    expect(refused.code).toBe('MEDIC_WEB_ORIGIN');
    expect(refused.headers.get('access-control-allow-origin')).toBeNull();
    const headers = { origin: 'http://127.0.0.1:8233' };
    expect((await web.post('/tickets/tikv/1/hint', { text: 'x' }, { headers })).code).toBe('MEDIC_WEB_ORIGIN');
    expect(web.contacted).toEqual([]);
  });

  it('needs a login, and the `respond` scope to encrypt', async () => {
    const tokens = [{ name: 'cli', sha256: hashSecret('medic_abc'), scopes: ['read' as const] }];
    const web = await createWeb({ codec, settings: PUBLIC, access: () => ({ tokens }) });
    const authorization = 'Bearer medic_abc';
    expect((await post(web, 'decode', PLAIN)).code).toBe('MEDIC_WEB_LOGIN');
    expect((await post(web, 'decode', PLAIN, { authorization })).json).toEqual(PLAIN);
    expect((await post(web, 'encode', PLAIN, { authorization })).code).toBe('MEDIC_WEB_SCOPE');
  });

  it('accepts the empty request that the Temporal CLI sends for a query without arguments', async () => {
    expect((await post(await createWeb({ codec }), 'encode', {})).json).toEqual({ payloads: [] });
  });

  it('says what is wrong with a request', async () => {
    const web = await createWeb({ codec });
    const foreign = { metadata: { encoding: btoa('binary/encrypted'), 'encryption-key-id': btoa('other') }, data: '' };
    expect((await post(web, 'decode', { payloads: [foreign] })).code).toBe('MEDIC_PAYLOAD_UNREADABLE');
    expect((await post(web, 'decode', '{')).code).toBe('MEDIC_WEB_REQUEST');
    const notJson = { payloads: [{ ...PLAIN.payloads[0], data: btoa('{') }] };
    expect((await post(web, 'encode', notJson)).code).toBe('MEDIC_WEB_REQUEST');
    expect((await post(web, 'decode', 'x'.repeat(7e6))).code).toBe('MEDIC_WEB_TOO_LARGE');
  });

  it('does not exist without keys', async () => {
    const json = { 'content-type': 'application/json' };
    expect((await post(await createWeb(), 'decode', PLAIN, json)).status).toBe(404);
  });
});
