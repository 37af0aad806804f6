import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { resolveValidatedConfig } from '../../../../app/cli/config-file.js';
import { doctor } from '../../../../app/cli/doctor.js';
import type { Finding } from '../../../../src/domain/finding.js';
import { withHome } from '../../../src/evidence/home.js';
import { createCommandRunner } from '../command-runner.js';
import { createMockScreen } from '../mock-screen.js';

const run = createCommandRunner(['doctor']);

const KEYS = ['iUKcNW7QOGQVXnFcIOD6xYP7OGVyAbV47aWqxdvThKo', '0mQYyBzXKnVFBVmJ1gKpRBmmPaErdvZdgOEL7nPvhA8'];

const KEY = /key: ".*?",/;

const subject = (name: string, autonomy: string) =>
  `  - { name: ${name}, type: tikv, environment: production, autonomy: ${autonomy}, pd: { endpoints: ["http://127.0.0.1:1"] } }\n`;
const EAST = `subjects:\n${subject('east', 'ask')}${subject('west', 'observe')}`;

/** Builds the medic.yaml settings for `count` people who share one role. */
function buildTeamYaml(count: number, approve: string, subjects = 'all'): string {
  const people = KEYS.slice(0, count).map((key, at) => `{ name: p${at}, key: "ed25519:${key}", roles: [oncall] }`);
  return `people: [${people.join(', ')}]\nroles: { oncall: { approve: [${approve}], subjects: [${subjects}] } }\n`;
}

/** Returns the exit code and approval findings of `doctor`, and the number of warnings at start-up. */
async function runDoctor(home: string, yaml: string) {
  const path = join(home, 'medic.yaml');
  writeFileSync(path, `version: 1\n${yaml}`);
  const { code, out } = await run('doctor', '--json', '--offline', '--home', join(home, 'home'), '--config', path);
  const findings = (JSON.parse(out.join('\n')) as { value: Finding[] }).value;
  const { screen, err } = createMockScreen();
  await resolveValidatedConfig(path, screen);
  const states = findings.filter(({ check }) => check.endsWith('approvals')).map(({ state }) => state);
  return { code, states, warnings: err().length };
}

describe('an approval that can never be given', () => {
  it.each([
    ['no people are listed', EAST],
    ['the approver has neither a key nor a passkey', EAST + buildTeamYaml(1, 'reversible').replace(KEY, '')],
    [
      'the approver is only on Slack, which is not set up',
      EAST + buildTeamYaml(1, 'reversible').replace(KEY, 'slack: U012AB3CD,'),
    ],
    ['one of the two approvers cannot sign', EAST + buildTeamYaml(2, 'reversible, irreversible').replace(KEY, '')],
    ['no person has the role', EAST + buildTeamYaml(0, 'reversible')],
    ['the role is for another subject', EAST + buildTeamYaml(2, 'reversible', 'west')],
    ['the role covers only irreversible steps', EAST + buildTeamYaml(2, 'irreversible')],
    ['only one person may approve irreversible steps', EAST + buildTeamYaml(1, 'reversible, irreversible')],
    ['only one person may approve unverified plans', EAST + buildTeamYaml(1, 'reversible, unproven')],
    ['unsigned approvals are turned off in the lab', 'anonymous: { approve: [] }\n'],
  ])('fails doctor and warns at start-up when %s', (_, yaml) =>
    withHome(async (home) => {
      expect(await runDoctor(home, yaml)).toEqual({ code: 3, states: ['fix'], warnings: 1 });
    }),
  );

  it('is named, without calling approvals absent, if it concerns only some kinds of plan', () =>
    withHome(async (home) => {
      await runDoctor(home, EAST + buildTeamYaml(1, 'reversible'));
      const { screen, out } = createMockScreen({ columns: 200 });
      await doctor({ offline: true, all: true, home, config: join(home, 'medic.yaml') }, screen);
      expect(out()).toContainEqual(expect.stringMatching(/^east approvals +ok .*irreversible steps: no eligible/));
      expect(out()).toContainEqual(expect.stringMatching(/^repairs +note +west: no/));
    }));

  it.each([
    ['two people may approve everything', EAST + buildTeamYaml(2, 'reversible, irreversible, unproven'), ['ok']],
    ['one person may approve reversible steps', EAST + buildTeamYaml(1, 'reversible'), ['ok']],
    ['only one of two people can sign', EAST + buildTeamYaml(2, 'reversible').replace(KEY, ''), ['ok']],
    ['a role is limited to one action', EAST + buildTeamYaml(1, 'start-store'), ['ok']],
    ['unsigned approvals are allowed', `${EAST}anonymous: { approve: [reversible] }\n`, ['ok']],
    ['autonomy is lowered to observe', `${EAST}autonomy: { east: observe }\n`, []],
    ['only the lab is configured', '', []],
  ])('is not reported as a problem when %s', (_, yaml, states) =>
    withHome(async (home) => {
      expect(await runDoctor(home, yaml)).toEqual({ code: 0, states, warnings: 0 });
    }),
  );
});
