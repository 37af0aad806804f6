import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { execa } from 'execa';
import { compiledFile } from '../../src/util/package-root.js';

it('repairs a mistyped option by comparison, with one approval and no model, as `npm start` does', async () => {
  const home = mkdtempSync(join(tmpdir(), 'medic-unlisted-'));
  try {
    const file = join(home, 'summary.json');
    // Use production timeouts. With the `fast` profile, PD times out on a busy machine and verification fails.
    const args = ['demo', '--unlisted', '--profile', 'real', '--reasoner', 'rules', '--home', home, '--summary', file];
    const { stdout } = await execa(process.execPath, [compiledFile('app/cli/main.ts'), ...args], { stdin: 'ignore' });
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({
      fault: 'bad_option',
      end: 'repaired',
      faultTruth: 'gone',
      reasoner: 'rules',
      acts: 1,
    });
    expect(stdout).toMatch(/ web +http:\/\/localhost:\d+\n/);
    expect(stdout).toMatch(/file-changed\/tikv-\d/);
    expect(stdout.match(/approve by demo/g)).toHaveLength(1);
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}, 300_000);
