import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { resolveValidatedConfig } from '../../../app/cli/config-file.js';
import { contentFiles } from '../../../app/config/content.js';
import { knownNames } from '../../../app/config/known-names.js';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { loadSubjectPolicy } from '../../../app/worker/subject-policy.js';
import { loadAgent } from '../../../src/config/agent.js';
import { loadBudget } from '../../../src/config/budget.js';
import { loadPolicy } from '../../../src/config/policy.js';
import { createMockScreen } from '../../app/cli/mock-screen.js';
import { createTemporaryFolder } from '../../app/instance/process/temporary.js';

let folder: string;
beforeEach(() => {
  folder = createTemporaryFolder();
});

const write = (name: string, text: string): string => {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
};

/** Configuration with two clusters, the second of which has a policy file. */
const FLEET = `version: 1
subjects:
  - { name: kv-paris, type: tikv, environment: live, autonomy: ask, pd: { endpoints: ['http://127.0.0.1:1'] } }
  - name: kv-rome
    type: tikv
    environment: live
    autonomy: playbooks
    policy: rome.yaml
    pd: { endpoints: ['http://127.0.0.1:1'] }
`;
const POLICY = `version: 1
environment: live
autonomy: playbooks
preApproved:
  - { action: start-store, agent: on-call-triage, max: 1 per target per 1h }
`;

const captureLoadError = (loading: Promise<unknown>): Promise<string> =>
  loading.then(
    () => 'it was read',
    (error: { code: string; message: string }) => `${error.code} ${error.message.replaceAll(`${folder}/`, '')}`,
  );

describe('a misspelling of a known name', () => {
  const slips: [string, string, string][] = [
    [
      'a service in the lab',
      'version: 1\nautonomy: { tikf: observe }\n',
      '`autonomy.tikf` must be the name of a service (did you mean `tikv`?), not `tikf`.',
    ],
    [
      'a service in the file',
      `${FLEET}autonomy: { kv-pariss: observe }\n`,
      '`autonomy.kv-pariss` must be the name of a service (did you mean `kv-paris`?), not `kv-pariss`.',
    ],
    [
      'a service in a role',
      `${FLEET}roles: { dba: { approve: [reversible], subjects: [kv-rom] } }\n`,
      '`roles.dba.subjects[0]` must be the name of a service (did you mean `kv-rome`?), not `kv-rom`.',
    ],
    [
      'an action of a role',
      `${FLEET}roles: { dba: { approve: [start-stores], subjects: [all] } }\n`,
      '`roles.dba.approve[0]` must be an action name or an action kind (did you mean `start-store`?), not `start-stores`.',
    ],
    ['a policy', FLEET.replace('rome.yaml', 'rome.yml'), 'must be a file in'],
  ];

  it.each(slips)(
    'is rejected in medic.yaml, at startup and before each policy decision: %s',
    async (_, text, expectedText) => {
      write('rome.yaml', POLICY);
      const path = write('medic.yaml', text);
      const { screen } = createMockScreen();
      const known = await knownNames();
      for (const read of [() => loadMedicConfig(path, known), () => resolveValidatedConfig(path, screen)]) {
        const refused = await captureLoadError(read());
        expect(refused).toMatch(/^MEDIC_CONFIG_INVALID medic\.yaml:\d+:\d+ {2}/);
        expect(refused).toContain(expectedText);
      }
    },
  );

  it('is rejected in a policy, so that no decision uses that policy', async () => {
    const path = write('rome.yaml', POLICY.replace('start-store', 'start_store').replace('on-call-', 'oncall-'));
    const settings = { policyFile: path, configFile: null, subjects: [] };
    expect(await captureLoadError(loadSubjectPolicy('tikv', settings))).toBe(
      'MEDIC_CONFIG_INVALID ' +
        'rome.yaml:5:15  `preApproved[0].action` must be the name of an action (did you mean `start-store`?), not `start_store`.\n' +
        'rome.yaml:5:35  `preApproved[0].agent` must be the name of an agent (did you mean `on-call-triage`?), not `oncall-triage`.',
    );
  });

  it('is rejected in a budget, where it would leave an agent without a spending limit', async () => {
    const path = write('budget.yaml', 'version: 1\nmonth: 9\nagents: { on-call-triag: 3 }\nticket: 1\nwarnAt: 80%\n');
    expect(await captureLoadError(loadBudget(path, await knownNames()))).toBe(
      'MEDIC_CONFIG_INVALID budget.yaml:3:11  `agents.on-call-triag` must be the name of an agent (did you mean `on-call-triage`?), not `on-call-triag`.',
    );
  });

  it('is rejected in the front matter of an agent file', async () => {
    const head =
      '---\nname: helper\nversion: 1\nsubject: tikv\nactions: [start-stor]\nlooks: { apis: [], programs: [] }\n';
    const limits = 'limits: { turns: 1, looks: 1, acts: 1, tokens: 1, usd: 1, wall: 1h }\n---\nhelp\n';
    expect(await captureLoadError(loadAgent(write('helper.md', head + limits), await knownNames()))).toBe(
      'MEDIC_CONFIG_INVALID helper.md:5:11  `actions[0]` must be the name of an action (did you mean `start-store`?), not `start-stor`.',
    );
  });
});

describe('a name that refers to something that no longer exists', () => {
  it('produces a warning at every startup without blocking it', async () => {
    const gone =
      'autonomy: { kv-berlin: observe, kv-rome-2: ask }\n' +
      'roles: { dba: { approve: [defragment], subjects: [kv-berlin, kv-paris] } }\n';
    const path = write('medic.yaml', FLEET + gone);
    for (const start of [1, 2]) {
      const { screen, err } = createMockScreen();
      expect([start, await resolveValidatedConfig(path, screen)]).toEqual([start, path]);
      expect(err().map((line) => line.replaceAll(folder, ''))).toEqual([
        'warning: /medic.yaml:10:13  `autonomy.kv-berlin`: `kv-berlin` is not the name of a service (kv-paris, kv-rome), so the setting has no effect',
        'warning: /medic.yaml:10:33  `autonomy.kv-rome-2`: `kv-rome-2` is not the name of a service (kv-paris, kv-rome), so the setting has no effect',
        expect.stringMatching(
          /^warning: \/medic.yaml:11:27 {2}`roles.dba.approve\[0\]`: `defragment` is not an action name or an action kind \(/,
        ),
        'warning: /medic.yaml:11:51  `roles.dba.subjects[0]`: `kv-berlin` is not the name of a service (all, kv-paris, kv-rome), so the setting has no effect',
        expect.stringMatching(
          /^warning: \/medic.yaml:8:13 {2}`subjects\[1\].policy`: `rome.yaml` is not a file in .*, so no actions can run on kv-rome$/,
        ),
        expect.stringMatching(/^warning: kv-paris approvals: kv-paris has .* no one is allowed to approve/),
        expect.stringMatching(/^warning: kv-rome approvals: kv-rome has .* no one is allowed to approve/),
      ]);
    }
  });

  it('is not treated as a misspelling of a name that differs by a number or a word', async () => {
    const names = ['kv-pisa', 'kv-rome-2', 'db-rome', 'kv-nice'];
    const path = write('medic.yaml', `${FLEET}autonomy: { ${names.map((name) => `${name}: ask`).join(', ')} }\n`);
    const { warnings = [] } = await loadMedicConfig(path, await knownNames());
    for (const name of names) expect(warnings.join('\n')).toContain(`\`${name}\` is not the name of a service`);
  });
});

describe('the bundled configuration files', () => {
  it('contain no unknown names', async () => {
    const { policyFile, budgetFile, agentFile } = contentFiles();
    const known = await knownNames();
    expect(await loadPolicy(policyFile, known)).toMatchObject({ warnings: [] });
    expect(await loadBudget(budgetFile, known)).toMatchObject({ warnings: [] });
    expect((await loadAgent(agentFile, known)).warnings).toBeUndefined();
    const { screen, err } = createMockScreen();
    await resolveValidatedConfig(write('medic.yaml', 'version: 1\nautonomy: { tikv: ask }\n'), screen);
    expect(err()).toEqual([]);
  });
});
