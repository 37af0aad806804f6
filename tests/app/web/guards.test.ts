import { describe, expect, it } from '@jest/globals';
import { ROUTES } from '../../../app/web/api/openapi.js';
import { MAX_BODY_BYTES, RATE_LIMITS } from '../../../app/web/guards.js';
import { LOCAL, PUBLIC, withTestWeb } from './test-web.js';

const createWeb = withTestWeb();
const WRITES = ROUTES.filter(({ method }) => method === 'post').map(({ path }) =>
  path.replace(':subject', 'tikv').replace(':number', '7'),
);
const FREEZE = ['/subjects/tikv/freeze', { reason: 'x' }] as const;

describe('a write from another site', () => {
  it.each([
    [{ origin: 'https://other.example' }, 'MEDIC_WEB_ORIGIN'],
    [{ origin: 'http://localhost:8233' }, 'MEDIC_WEB_ORIGIN'],
    [{ origin: 'null' }, 'MEDIC_WEB_ORIGIN'],
    [{ 'sec-fetch-site': 'same-site' }, 'MEDIC_WEB_ORIGIN'],
    [{ 'content-type': 'text/plain; application/json' }, 'MEDIC_WEB_REQUEST'],
    [{ 'content-type': 'application/x-www-form-urlencoded' }, 'MEDIC_WEB_REQUEST'],
  ])('is refused on every route: %j', async (headers, code) => {
    const web = await createWeb();
    for (const path of WRITES) {
      const response = await web.post(path, { reason: 'x' }, { headers });
      expect([path, response.code, response.headers.get('access-control-allow-origin')]).toEqual([path, code, null]);
    }
    expect(web.contacted).toEqual([]);
  });

  it('is distinguished from a write by the page itself, which is forwarded', async () => {
    const web = await createWeb();
    await web.post(...FREEZE, { headers: { origin: LOCAL.url, 'sec-fetch-site': 'same-origin' } });
    expect(web.contacted).toEqual(['desk/tikv']);
  });
});

it('lets another site link to a page, but not embed or fetch it', async () => {
  const web = await createWeb();
  const getStatus = async (destination: string) =>
    (await web.get('/', { headers: { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': destination } })).status;
  expect(await Promise.all(['document', 'image', 'iframe', 'empty'].map(getStatus))).toEqual([200, 403, 403, 403]);
});

describe('the host name', () => {
  it.each(['http://rebound.example:8470', 'http://localhost.rebound.example:8470', 'http://localhost:9'])(
    'is refused if it is %s',
    async (base) => {
      const web = await createWeb();
      for (const path of ['/', '/api/v1/tickets', '/assets/page.css'])
        expect((await web.get(path, { base })).status).toBe(421);
      expect((await web.post(...FREEZE, { base })).code).toBe('MEDIC_WEB_HOST');
      expect(web.contacted).toEqual([]);
    },
  );

  it('may be the loopback address, from which a page redirects to localhost', async () => {
    const [web, base] = [await createWeb(), 'http://127.0.0.1:8470'];
    expect((await web.get('/api/v1/tickets', { base })).status).toBe(200);
    expect((await web.get('/archive?page=2', { base })).headers.get('location')).toBe(`${LOCAL.url}/archive?page=2`);
  });
});

it.each(['/', '/enrol', '/no-such-page', '/api/v1/tickets'])('sends a strict CSP header for %s', async (path) => {
  const { headers, text } = await (await createWeb()).get(path);
  const policy = headers.get('content-security-policy');
  expect(policy).toMatch(/default-src 'none'.*script-src 'self';.*frame-ancestors 'none'/);
  expect(policy).not.toMatch(/unsafe|\*|http/);
  expect([headers.get('cache-control'), headers.get('x-content-type-options')]).toEqual(['no-store', 'nosniff']);
  expect(text).not.toMatch(/<script(?![^>]* src="\/)|<style| style=|(src|href)="(https?:)?\/\//);
});

it('refuses a body that is too large, malformed or has unknown fields', async () => {
  const web = await createWeb();
  const [path] = FREEZE;
  const large = JSON.stringify({ reason: 'x'.repeat(MAX_BODY_BYTES) });
  expect((await web.post(path, large)).status).toBe(413);
  expect((await web.post(path, large, { headers: { 'content-length': `${large.length}` } })).status).toBe(413);
  for (const body of ['{', 'null', { reason: 'x'.repeat(2_001) }, { reason: ' ' }, { reason: 'x', by: 'ana' }])
    expect((await web.post(path, body)).code).toBe('MEDIC_WEB_REQUEST');
  expect(web.contacted).toEqual([]);
});

it("shows an unexpected error's details only in the log", async () => {
  const web = await createWeb();
  const { status, text } = await web.post(...FREEZE);
  expect([status, text.includes('no Temporal')]).toEqual([500, false]);
  expect(web.warnings).toEqual([expect.stringContaining('no Temporal')]);
});

describe('the rate limit', () => {
  it('stops writes, says when to try again, and still allows reading', async () => {
    const web = await createWeb();
    for (let count = 0; count < RATE_LIMITS.write; count += 1) await web.post('/logout', {});
    const { status, headers } = await web.post(...FREEZE);
    expect([status, Number(headers.get('retry-after')) > 0, web.contacted]).toEqual([429, true, []]);
    expect((await web.get('/')).status).toBe(200);
  });

  it('allows fewer audit exports than other reads', async () => {
    const [web, path] = [await createWeb(), '/api/v1/audit?from=2026-01-01&to=2026-01-01'];
    for (let count = 0; count < RATE_LIMITS.audit; count += 1) expect((await web.get(path)).status).toBe(200);
    expect((await web.get(path)).status).toBe(429);
  });

  it('counts anonymous callers by address, and trusts X-Forwarded-For only from a listed proxy', async () => {
    const web = await createWeb({ settings: { ...PUBLIC, proxies: ['192.0.2.0/28'] } });
    const getStatus = async (address: string, forwarded: string) =>
      (await web.get('/enrol', { address, headers: { 'x-forwarded-for': forwarded } })).status;
    for (let count = 0; count < RATE_LIMITS.public; count += 1) await getStatus('198.51.100.7', `203.0.113.${count}`);
    expect(await getStatus('198.51.100.7', '203.0.113.99')).toBe(429);
    expect(await getStatus('192.0.2.1', '203.0.113.99, 198.51.100.7')).toBe(429);
    expect(await getStatus('192.0.2.1', '198.51.100.8')).toBe(200);
  });
});
