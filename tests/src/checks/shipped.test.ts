import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { loadSubjectChecks } from '../../../app/config/checks.js';
import { parseMedicConfig } from '../../../app/config/medic.js';
import { listPacks } from '../../../app/config/packs.js';
import { isTestFile } from '../../../src/checks/load/files.js';
import { describeAdvice, describeCheck, recordCheck } from '../../../src/checks/record.js';
import { evaluateSamples, runCheckTest } from '../../../src/checks/run-test.js';
import { CheckTestsSchema } from '../../../src/checks/samples.js';
import { parseYamlSource } from '../../../src/config/yaml-source.js';
import { contributePlaybooks } from '../../../src/playbooks/actions.js';
import { classify } from '../../../src/policy/classify.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { getSubjectType } from '../../../subjects/registry.js';
import { RULES } from '../policy/rules.js';
import { REDACTOR } from './fixtures.js';
import { listDisturbedVerdicts } from './standing-fault.js';

function readTests(path: string) {
  const folder = join(packageRoot(), path);
  return (existsSync(folder) ? readdirSync(folder) : []).filter(isTestFile).flatMap((file) => {
    const { value } = parseYamlSource({ path: file, text: readFileSync(join(folder, file), 'utf8') });
    return CheckTestsSchema.parse(value).tests.map((test) => ({ file, name: test.name, test }));
  });
}

function listOwners() {
  const types = ['tikv', 'redis'].map((name) => ({
    name,
    owner: { type: getSubjectType(name) },
    folders: [`checks/${name}`],
  }));
  const packs = listPacks().map((name) => {
    const path = join(packageRoot(), 'templates', name, 'medic.yaml');
    const [subject] = parseMedicConfig({ path, text: readFileSync(path, 'utf8') }).subjects;
    return { name, owner: { type: getSubjectType('service'), subject }, folders: [`packs/${name}/checks`] };
  });
  return [...types, ...packs];
}

describe.each(listOwners())('the checks that ship with $name', ({ owner, folders }) => {
  const loading = loadSubjectChecks(owner, null);
  const tests = [...folders, ...('subject' in owner ? [] : ['checks/shared'])].flatMap(readTests);
  // The checks that a pack inherits are tested where they are defined.
  const isOwn = (id: string) => !('subject' in owner) || existsSync(join(packageRoot(), folders[0], `${id}.yaml`));

  it('load without mistakes', async () => {
    expect((await loading).mistakes).toEqual([]);
  });

  it('have no repair or operation that the policy forbids', async () => {
    const steps = (await loading).checks.flatMap(({ playbook }) => playbook?.steps ?? []);
    const operations = 'subject' in owner ? Object.values(owner.subject.operations ?? {}) : [];
    const commands = [...steps, ...operations].flatMap(({ run }) => run?.replace(/\{\{\w+\}\}/g, 'a') ?? []);
    const getClass = (command: string) => classify({ kind: 'shell', host: 'a', command }, RULES).worst.kind;
    expect(commands.filter((command) => getClass(command) === 'forbidden')).toEqual([]);
  });

  it('each have a sample on which they fail', async () => {
    const failing = tests
      .flatMap(({ test }) => test.samples.flatMap((sample) => Object.entries(sample.expect)))
      .filter(([, verdict]) => (typeof verdict === 'string' ? [verdict] : Object.values(verdict)).includes('failing'))
      .map(([id]) => id);
    expect((await loading).checks.map(({ id }) => id).filter((id) => isOwn(id) && !failing.includes(id))).toEqual([]);
  });

  it('do not pass after a verification or a restart while their input stays bad', async () => {
    const set = await loading;
    const wrong = set.checks
      .filter(({ id }) => isOwn(id))
      .flatMap((check) => {
        const trials = tests.flatMap(({ test }) => listDisturbedVerdicts(test, { ...set, checks: [check] }));
        if (trials.length === 0) return `${check.id}: no sample keeps it failing`;
        return trials.flatMap(({ name, verdicts }) =>
          verdicts.includes('passing') ? `${check.id}: ${name}: ${verdicts}` : [],
        );
      });
    expect(wrong).toEqual([]);
  });

  it('leave no placeholder in a text for people, with or without values', async () => {
    const set = await loading;
    const context = { redactor: REDACTOR, known: { has: () => true, hasPassed: () => true } };
    const samples = tests.flatMap(({ test }) => [...evaluateSamples(test, set)]);
    const texts = set.checks.flatMap((check) => {
      const failing = samples
        .flatMap(({ results }) => results.get(check.id))
        .filter(({ verdict }) => verdict === 'failing');
      const { playbook } = check;
      const own = playbook
        ? [{ playbook: { ...playbook, steps: playbook.steps.filter(({ action }) => !action) } }]
        : [];
      const { playbooks, actions } = contributePlaybooks(own, { modes: [] });
      return [
        describeCheck(check),
        describeAdvice(check, [], REDACTOR),
        describeAdvice(check, failing, REDACTOR),
        JSON.stringify([recordCheck(check, failing, context).failing, playbooks]),
        ...actions.map((action) => action.describe?.('node-1')),
      ];
    });
    expect(texts.filter((text) => text?.includes('{{'))).toEqual([]);
  });

  for (const { file, name, test } of tests)
    it(`${file}: ${name}`, async () => {
      expect(runCheckTest(test, await loading, REDACTOR)).toEqual([]);
    });
});
