import { suggestName } from '../../../src/checks/expression/translation.js';
import { isTestFile, listFiles } from '../../../src/checks/load/files.js';
import { createRedactor } from '../../../src/checks/redactor.js';
import { runCheckTest } from '../../../src/checks/run-test.js';
import { CheckTestsSchema } from '../../../src/checks/samples.js';
import { buildConfigError } from '../../../src/config/config-issue.js';
import { readConfigText, validateYaml } from '../../../src/config/yaml-file.js';
import { parseYamlSource } from '../../../src/config/yaml-source.js';
import { MedicError } from '../../../src/domain/errors.js';
import { EXIT } from '../exit-codes.js';
import { printJson, type Screen } from '../screen.js';
import { type CheckOptions, listMistakes, loadChosenChecks, type SubjectChecks } from './load.js';

/** Implements `medic check test`. Exits with 3 if a test fails or a check definition is invalid. */
export async function testChecks(paths: readonly string[], options: CheckOptions, screen: Screen): Promise<number> {
  const loaded = await loadChosenChecks(options, screen, { allowsTypes: true });
  const files = (await Promise.all(paths.map(findTestFiles))).flat();
  const tests = (await Promise.all(files.map((file) => runFile(file, loaded, options)))).flat();
  if (tests.length === 0) throw new MedicError('MEDIC_USAGE', `there are no tests for the service ${options.subject}`);
  const failed = tests.filter(({ passed }) => !passed).length;
  const mistakes = listMistakes(loaded);
  if (options.json) printJson(screen, 'check-test', { tests, mistakes });
  else {
    for (const { name, file, passed, failures } of tests) {
      screen.out(`${passed ? 'PASS' : 'FAIL'}  ${name}`);
      for (const { line, column, message } of failures) screen.out(`      ${file}:${line}:${column}  ${message}`);
    }
    screen.out(`${tests.length - failed} passed, ${failed} failed`);
  }
  return failed + mistakes.length > 0 ? EXIT.findings : EXIT.ok;
}

async function findTestFiles(path: string): Promise<readonly string[]> {
  const files = await listFiles(path, isTestFile).catch((error: Error) => {
    throw new MedicError('MEDIC_CONFIG_UNREADABLE', `${path}  ${error.message}`);
  });
  if (files.length === 0) throw new MedicError('MEDIC_USAGE', `${path} contains no *.test.yaml files`);
  return files;
}

async function runFile(file: string, loaded: readonly SubjectChecks[], options: CheckOptions) {
  const yaml = parseYamlSource({ path: file, text: (await readConfigText(file)).text });
  const parsed = validateYaml(yaml, CheckTestsSchema);
  if ('issues' in parsed) throw buildConfigError(file, parsed.issues);
  const names = loaded.map(({ name }) => name);
  const redactor = createRedactor([], process.env, Date.now);
  return parsed.data.tests.flatMap((test, index) => {
    const { name, subject = names.length === 1 ? names[0] : undefined } = test;
    if (options.subject !== undefined && subject !== options.subject) return [];
    const set = loaded.find((one) => one.name === subject)?.set;
    const unknown = () =>
      `\`subject\` must name a service that is defined in medic.yaml. ${suggestName(subject ?? '', names)}`;
    const found = set ? runCheckTest(test, set, redactor) : [{ path: ['subject'], message: unknown() }];
    const failures = found.map(({ path, message }) => ({ ...yaml.getPosition(['tests', index, ...path]), message }));
    return [{ name, file, subject: subject ?? null, passed: failures.length === 0, failures }];
  });
}
