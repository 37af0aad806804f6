import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { withHome } from '../../../src/evidence/home.js';
import { refusingServer } from '../../../support/http-server.js';
import { startRecordedPd } from '../../../support/recorded-pd.js';
import { createCommandRunner } from '../command-runner.js';

const run = createCommandRunner(['doctor']);

/** Returns the finding for each check, and the exit code. */
async function runDoctor(home: string, ...argv: string[]) {
  const { code, out } = await run('doctor', '--json', '--home', join(home, 'home'), ...argv);
  const { value } = JSON.parse(out.join('\n')) as { value: { check: string; state: string; seen: string }[] };
  return { code, found: Object.fromEntries(value.map(({ check, ...rest }) => [check, rest])) };
}

const buildConfigYaml = (endpoint: string, more = '') => `version: 1
anonymous: { approve: [reversible] }
subjects:
  - name: east
    type: tikv
    environment: production
    autonomy: playbooks
    policy: east.yaml
    pd: { endpoints: ["${endpoint}"]${more} }
`;

const POLICY = 'version: 1\nenvironment: production\nautonomy: playbooks\npreApproved: []\n';

describe('medic doctor', () => {
  it('reports that no cluster is configured, without treating it as an error', () =>
    withHome(async (home) => {
      const path = join(home, 'medic.yaml');
      writeFileSync(path, 'version: 1\n');
      expect((await runDoctor(home, '--config', path)).found.subjects).toEqual({
        state: 'absent',
        seen: `${path} defines no service: \`medic up\` will start a practice cluster. To add yours, run \`./medic init\``,
      });
    }));

  it('reads the policies that medic.yaml names', () =>
    withHome(async (home) => {
      const path = join(home, 'medic.yaml');
      writeFileSync(path, buildConfigYaml('http://127.0.0.1:1'));
      const missing = await runDoctor(home, '--offline', '--config', path);
      expect([missing.code, missing.found['medic.yaml']?.state]).toEqual([3, 'fix']);
      expect(missing.found['medic.yaml']?.seen).toContain('`east.yaml` is not a file');
      writeFileSync(join(home, 'east.yaml'), 'version: 2\n');
      expect((await runDoctor(home, '--offline', '--config', path)).found['east policy']).toMatchObject({
        state: 'fix',
        seen: expect.stringContaining(`${join(home, 'east.yaml')}:1:10  `),
      });
      writeFileSync(join(home, 'east.yaml'), POLICY);
      const { found } = await runDoctor(home, '--offline', '--config', path);
      expect(found['east policy']).toEqual({ state: 'ok', seen: expect.stringContaining(join(home, 'east.yaml')) });
      expect(found.policy).toBeUndefined();
    }));

  it('checks only files when offline, accepting missing certificates but not wrong ones', () =>
    withHome(async (home) => {
      const pd = await startRecordedPd();
      const path = join(home, 'medic.yaml');
      writeFileSync(join(home, 'east.yaml'), POLICY);
      const endpoint = pd.members[0]!.clientUrl.replace('http:', 'https:');
      writeFileSync(path, buildConfigYaml(endpoint, ', tls: { ca: { file: ca.pem } }'));
      const { code, found } = await runDoctor(home, '--offline', '--config', path);
      expect(found['east access']).toEqual({
        state: 'absent',
        seen: `the file ${join(home, 'ca.pem')} is missing on this machine, and must be present on the machine that runs Medic`,
      });
      expect([code, found.instance, pd.requestCount()]).toEqual([0, undefined, 0]);
      await pd.close();
      writeFileSync(join(home, 'ca.pem'), '-----BEGIN RSA PRIVATE KEY-----\nx\n-----END RSA PRIVATE KEY-----\n');
      expect(await runDoctor(home, '--offline', '--config', path)).toMatchObject({
        code: 3,
        found: { 'east access': { state: 'fix', seen: expect.stringContaining('contains a private key') } },
      });
    }));

  it('gives the same answer about repairs as `policy repairs`', () =>
    withHome(async (home) => {
      const path = join(home, 'medic.yaml');
      const hosts = 'hosts: [{ name: a, address: 192.0.2.1, access: repair }]';
      writeFileSync(
        path,
        `version: 1\n${hosts}\nalerts: { poll: true }\nservices: [{ name: web, use: nginx, hosts: [a], minUp: 0 }]`,
      );
      const ask = (...argv: string[]) => run('policy', 'repairs', '--offline', '--config', path, ...argv);
      const [web, host] = JSON.parse((await ask('--json')).out.join('\n')).value;
      expect([web, host]).toMatchObject([
        { name: 'web', answer: 'no', gaps: [{ setting: 'autonomy' }, { setting: 'dataDirs' }, { setting: 'roles' }] },
        { name: 'host.a', answer: 'no', gaps: [{ setting: 'autonomy' }, { setting: 'roles' }] },
      ]);
      const details = (await ask('web')).out[0]?.split('\t')[2];
      const { out } = await run('doctor', '--offline', '--home', home, '--config', path);
      expect(out).toContain(`repairs\tabsent\tweb: no. ${details}`);
      expect((await ask('wbe')).err[0]).toContain('MEDIC_SUBJECT_UNKNOWN');
    }));

  it('checks a PD given on the command line without a config file', () =>
    withHome(async (home) => {
      const pd = await startRecordedPd();
      const { found } = await runDoctor(home, '--pd', new URL(pd.members[0]!.clientUrl).host);
      await pd.close();
      expect(found['tikv cluster']).toMatchObject({ state: 'ok', seen: expect.stringContaining('4 stores') });
      expect(found['tikv coverage']).toMatchObject({ state: 'absent', seen: expect.stringContaining('host access') });
      expect(found.subjects).toBeUndefined();
      const { address } = await refusingServer();
      expect((await runDoctor(home, '--pd', address)).code).toBe(4);
    }));
});
