import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { checkPlaybooks } from '../../../app/cli/playbook.js';
import { buildPlaybookYaml, withFiles } from '../../src/playbooks/folder.js';
import { createMockScreen } from './mock-screen.js';

const CONFIG = `version: 1
subjects:
  - { name: east, type: tikv, environment: production, playbooks: ./playbooks, pd: { endpoints: [127.0.0.1:2379] } }
`;

const check = (files: Readonly<Record<string, string>>) =>
  withFiles({ 'medic.yaml': CONFIG, ...files }, async (folder) => {
    const { screen, out } = createMockScreen();
    const exitCode = await checkPlaybooks('tidy', { config: join(folder, 'medic.yaml'), json: true }, screen);
    return { exitCode, findings: JSON.parse(out().join('\n')).value };
  });

describe('medic playbook check', () => {
  it('reports a refused play as a finding, with its name and line', async () => {
    const files = {
      'playbooks/tidy.yaml': buildPlaybookYaml('- {play: a/site.yml, describe: tidy, undo: {needless: harmless}}'),
      'playbooks/a/site.yml': '- hosts: all\n- name: greet\n  hosts: localhost\n',
    };
    expect(await check(files)).toEqual({
      exitCode: 3,
      findings: [{ check: 'tidy', state: 'fix', seen: expect.stringContaining('site.yml:2:3  the play "greet" ') }],
    });
  });

  it('fails if medic.yaml itself is invalid', async () => {
    await expect(check({ 'medic.yaml': 'version: 1\nsubject: []\n' })).rejects.toMatchObject({
      code: 'MEDIC_CONFIG_UNKNOWN_KEY',
    });
  });
});
