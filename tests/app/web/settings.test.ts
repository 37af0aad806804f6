import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { createToken } from '../../../app/cli/token.js';
import { parseMedicConfig } from '../../../app/config/medic.js';
import { claimWebSettings } from '../../../app/instance/web-settings.js';
import { findToken } from '../../../app/web/auth/tokens.js';
import { createAccessReader } from '../../../app/web/server.js';
import { buildSelfScope } from '../../../app/worker/self-scope.js';
import { DEFAULT_WEB_CONFIG } from '../../../src/config/web.js';
import { createMockScreen } from '../cli/mock-screen.js';
import { createTemporaryFolder } from '../instance/process/temporary.js';
import { LOCAL } from './test-web.js';

const parse = (web: string) => parseMedicConfig({ path: 'medic.yaml', text: `version: 1\nweb: ${web}\n` }).web!;

describe('the web section', () => {
  it.each([
    ['{ listen: "0.0.0.0:8470" }', /other machines/],
    ['{ listen: "[::]:8470", url: "http://localhost:8470" }', /other machines/],
    ['{ listen: "127.0.0.1.example.com:8470" }', /other machines/],
    ['{ url: "https://medic.example.com" }', /other machines/],
    ['{ listen: "10.0.0.1:8470", auth: passkey }', /web\.url/],
    ['{ url: "http://medic.example.com", auth: passkey }', /https/],
    ['{ url: "https://10.0.0.1", auth: passkey }', /host name/],
    ['{ auth: oidc }', /web\.oidc/],
    ['{ auth: oidc, oidc: { issuer: a, audience: b, jwks: "http://id.example/keys" } }', /https/],
    ['{ proxies: [10.0.0.0/33] }', /range/],
  ])('is refused if it is %s', (web, reason) => expect(() => parse(web)).toThrow(reason));

  it('sets the address, or turns the page off', async () => {
    const handle = { home: createTemporaryFolder(), port: async (_: string, preferred: number) => preferred };
    const open = parse('{ listen: "0.0.0.0:9000", url: "https://medic.example.com/", auth: passkey }');
    expect(await claimWebSettings(open, handle, null)).toMatchObject({
      listen: { host: '0.0.0.0', port: 9000 },
      url: 'https://medic.example.com',
    });
    expect(await claimWebSettings(parse('{ enabled: false }'), handle, null)).toBeUndefined();
  });
});

it('listens on loopback by default, and returns to the port that it had first', async () => {
  const home = createTemporaryFolder();
  const claim = (taken: readonly number[]) => {
    const port = async (_: string, preferred: number) => preferred + Number(taken.includes(preferred));
    return claimWebSettings(DEFAULT_WEB_CONFIG, { home, port }, null);
  };
  expect(await claim([8470])).toMatchObject({ listen: { host: '127.0.0.1' }, url: 'http://localhost:8471' });
  expect((await claim([8471]))?.url).toBe('http://localhost:8472');
  expect((await claim([]))?.url).toBe('http://localhost:8471');
});

it('counts the page among the ports that no command may touch', () => {
  const scope = buildSelfScope({ ownPaths: [], address: '127.0.0.1:7233', metricsPort: 9464, web: LOCAL });
  expect(scope.endpoints).toContain('127.0.0.1:8470');
});

it('stores only the hash of a new token, keeps comments, and applies changes without a restart', async () => {
  const config = join(createTemporaryFolder(), 'medic.yaml');
  const original = '# ours\nversion: 1\n';
  writeFileSync(config, original);
  const readAccess = createAccessReader(config);
  expect((await readAccess()).tokens).toEqual([]);
  const { screen, out } = createMockScreen();
  const create = () => createToken('ci', { config, scope: ['audit'], for: 60_000 }, screen);
  await create();
  const [token = ''] = out();
  expect(findToken((await readAccess()).tokens, token, Date.now())).toMatchObject({ name: 'ci', scopes: ['audit'] });
  expect(readFileSync(config, 'utf8')).toContain(original);
  expect(readFileSync(config, 'utf8')).not.toContain(token);
  await expect(create()).rejects.toMatchObject({ code: 'MEDIC_USAGE' });
  writeFileSync(config, 'version: [');
  await expect(readAccess()).rejects.toMatchObject({ code: 'MEDIC_CONFIG_SYNTAX' });
  writeFileSync(config, original);
  expect((await readAccess()).tokens).toEqual([]);
});
