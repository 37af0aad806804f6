import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { describeModelEndpoint, identifyBinaries } from '../../../app/eval/provenance.js';

const folder = mkdtempSync(join(tmpdir(), 'medic-provenance-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it.each([
  ['echo TiKV; echo "Release Version:   8.5.5"; echo "Rust Version: 1.77"', '8.5.5'],
  ['exit 1', null],
])('identifies the binary `%s` by version and hash', async (script, version) => {
  const file = join(folder, String(version));
  writeFileSync(file, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const sha256 = createHash('sha256').update(readFileSync(file)).digest('hex');
  expect(await identifyBinaries({ server: file })).toEqual([{ name: 'server', version, sha256 }]);
});

it.each([
  [undefined, {}, 'the Anthropic API'],
  [undefined, { ANTHROPIC_BASE_URL: 'http://127.0.0.1:1' }, 'a custom endpoint'],
  [{ type: 'bedrock' }, {}, 'Amazon Bedrock'],
  [{ type: 'bedrock', url: 'http://127.0.0.1:1' }, {}, 'a custom endpoint'],
])('names a hosted API only if no custom URL is set: %j %j', (platform, env, endpoint) => {
  expect(describeModelEndpoint({ platform }, env)).toBe(endpoint);
});
