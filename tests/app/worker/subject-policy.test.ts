import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { contentFiles } from '../../../app/config/content.js';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { loadSubjectPolicy } from '../../../app/worker/subject-policy.js';
import { withHome } from '../../src/evidence/home.js';

const { policyFile } = contentFiles();
const buildConfigYaml = (autonomy: string, more = '') => `version: 1
subjects:
  - name: prod
    type: tikv
    environment: production
    autonomy: ${autonomy}
    pd: { endpoints: [http://127.0.0.1:1] }
${more}`;

/**
 * Loads the `first` configuration, then each of the `later` versions of the file in turn. Returns the resulting policy
 * or error code for each version.
 */
const loadPolicyAcrossEdits = (first: string, ...later: readonly string[]) =>
  withHome(async (home) => {
    const configFile = join(home, 'medic.yaml');
    writeFileSync(configFile, first);
    const { subjects } = await loadMedicConfig(configFile);
    const seen = [];
    for (const now of [first, ...later]) {
      writeFileSync(configFile, now);
      seen.push(
        await loadSubjectPolicy('prod', { policyFile, configFile, subjects: [...subjects] }).catch(({ code }) => code),
      );
    }
    return seen;
  });

describe('the policy of a service', () => {
  it('is the lab policy for a service that medic.yaml does not list', async () => {
    const policy = await loadSubjectPolicy('tikv', { policyFile, configFile: null, subjects: [] });
    expect(policy).toMatchObject({ environment: 'lab', autonomy: 'playbooks' });
  });

  it('takes its environment from medic.yaml, and its pre-approvals from its own file', async () => {
    const [ask, playbooks] = [
      await loadPolicyAcrossEdits(buildConfigYaml('ask')),
      await loadPolicyAcrossEdits(buildConfigYaml('playbooks', `    policy: ${policyFile}\n`)),
    ].flat();
    expect(ask).toEqual({ version: 1, environment: 'production', autonomy: 'ask', preApproved: [] });
    expect(playbooks).toMatchObject({ environment: 'production', autonomy: 'playbooks' });
    expect((playbooks as { preApproved: object[] }).preApproved.length).toBeGreaterThan(0);
  });

  it.each([
    ['playbooks', 'observe', 'observe'],
    ['playbooks', 'ask', 'ask'],
    ['ask', 'observe', 'observe'],
    ['ask', 'playbooks', 'ask'],
    ['observe', 'playbooks', 'observe'],
  ])('has the stricter autonomy of %s in medic.yaml and %s in its policy file', (configured, inFile, autonomy) =>
    withHome(async (home) => {
      const file = join(home, 'policy.yaml');
      writeFileSync(file, `version: 1\nenvironment: lab\nautonomy: ${inFile}\npreApproved: []\n`);
      const [policy] = await loadPolicyAcrossEdits(buildConfigYaml(configured, `    policy: ${file}\n`));
      expect(policy).toMatchObject({ autonomy, environment: 'production' });
    }),
  );

  it('applies lower autonomy or service removal immediately, but needs a restart to leave `observe`', async () => {
    const autonomy = (seen: unknown[]) => seen.map((policy) => (policy as { autonomy: string }).autonomy);
    expect(
      autonomy(await loadPolicyAcrossEdits(buildConfigYaml('ask'), buildConfigYaml('observe'), 'version: 1\n')),
    ).toEqual(['ask', 'observe', 'observe']);
    expect(autonomy(await loadPolicyAcrossEdits(buildConfigYaml('observe'), buildConfigYaml('ask')))).toEqual([
      'observe',
      'observe',
    ]);
  });

  it('fails to load while the file is invalid, so that no decision is made', async () => {
    expect((await loadPolicyAcrossEdits(buildConfigYaml('ask'), buildConfigYaml('aks')))[1]).toBe(
      'MEDIC_CONFIG_INVALID',
    );
  });
});
