import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { withHome } from '../../src/evidence/home.js';
import { createCommandRunner } from './command-runner.js';

const run = createCommandRunner(['identity']);

describe('the line printed by identity create', () => {
  it.each([
    ['roles:\n  dba: { approve: [reversible], services: [all] }\n', ''],
    ['', 'roles:\n  approver: { approve: [reversible, irreversible, unproven], services: [all] }\n'],
  ])('is accepted by medic.yaml with its existing roles or the suggested ones: %j', (roles, expectedText) =>
    withHome(async (home) => {
      const path = join(home, 'medic.yaml');
      writeFileSync(path, `version: 1\n${roles}`);
      const { code, out, err } = await run(
        'identity',
        'create',
        '--name',
        'ana',
        '--file',
        join(home, 'k'),
        '--config',
        path,
      );
      expect(code).toBe(0);
      if (expectedText) expect(err.join('\n')).toContain(expectedText.split('\n')[1]!.trim());
      writeFileSync(path, `version: 1\n${roles}${expectedText}people:\n  ${out[0]}\n`);
      expect((await loadMedicConfig(path)).authority.people).toMatchObject([{ name: 'ana' }]);
    }),
  );
});

it("prints the Slack connector's key for the slack section, and not for people", () =>
  withHome(async (home) => {
    for (const command of [['create', '--name', 'slack'], ['show']]) {
      const { out, err } = await run('identity', ...command, '--file', join(home, 'k'));
      expect(out).toEqual([expect.stringMatching(/^key: ed25519:\S+$/)]);
      expect(err.join()).toContain('`slack:`');
      expect(err.join()).not.toMatch(/people|roles/);
    }
  }));
