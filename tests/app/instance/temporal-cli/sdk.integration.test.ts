import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { downloadWithSdk } from '../../../../app/instance/temporal-cli/sdk.js';
import { createFixtureRoot } from '../../../scripts/fixture-root.js';

const NO_NETWORK = [
  'throw new Error("failed to download: error sending request for url (U?a=b): error sending request for url (U?a=b): ',
  'client error (Connect): dns error: failed to lookup address information: Name or service not known]")',
].join('');
const DOWNLOADS = `import { writeFileSync } from 'node:fs';
writeFileSync(process.argv[2] + '/temporal-cli', '#!/bin/sh\\necho "temporal version 1.9.5 (Server 1, UI 1)"\\n');`;

describe("the SDK's download of the Temporal CLI", () => {
  it('reports the root cause, not the whole error chain, if the host is unreachable', async () => {
    const { folder, script } = createWorkFolder(NO_NETWORK);
    const result = await downloadWithSdk({ folder, env: process.env, script });
    expect(result).toEqual({
      problem: 'dns error: failed to lookup address information: Name or service not known',
    });
  });

  it('times out if the download does not start', async () => {
    const { folder, script } = createWorkFolder('setInterval(() => {}, 1000)');
    const result = await downloadWithSdk({ folder, env: process.env, script, firstSignMs: 300 });
    expect(result).toEqual({ problem: 'no response within 0.3 s' });
  });

  it('is moved out of the directory that the SDK cleans up', async () => {
    const { folder, script } = createWorkFolder(DOWNLOADS);
    const result = await downloadWithSdk({ folder, env: process.env, script });
    expect(result).toEqual({ cli: { path: join(folder, 'temporal'), version: '1.9.5' } });
    expect(readdirSync(folder)).toEqual(['temporal']);
  });
});

function createWorkFolder(text: string): { folder: string; script: string } {
  const root = createFixtureRoot({ 'download.mjs': text });
  const folder = join(root, 'work');
  mkdirSync(folder);
  return { folder, script: join(root, 'download.mjs') };
}
