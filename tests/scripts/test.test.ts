import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { describe, expect, it, jest } from '@jest/globals';
import { execa } from 'execa';
import { countsLine, countTests, isGreen } from '../../scripts/test/counts.mjs';
import { fixtureRoot, linkPackages, node } from './fixture-root.js';

// A tool runs for real in every case, and the machine may be busy.
jest.setTimeout(120_000);

const REPORT = {
  numPassedTests: 7,
  numFailedTests: 0,
  numPendingTests: 1,
  numTodoTests: 1,
  numRuntimeErrorTestSuites: 0,
};

describe('the last line of a test run', () => {
  it('counts tests that were skipped and those still to be written together', () => {
    expect(countsLine(countTests(REPORT))).toBe('7 passed, 0 failed, 2 skipped');
  });

  it('counts a file that could not be loaded as a failure', () => {
    const counts = countTests({ ...REPORT, numRuntimeErrorTestSuites: 1 });
    expect(countsLine(counts)).toBe('7 passed, 1 failed, 2 skipped');
    expect(isGreen(counts)).toBe(false);
  });

  it('is not green if nothing ran', () => {
    expect(isGreen(countTests({ ...REPORT, numPassedTests: 0 }))).toBe(false);
  });

  it('shows a failure if jest left no report', () => {
    expect(countsLine(countTests(undefined))).toBe('0 passed, 1 failed, 0 skipped');
  });
});

describe('the last line when no test could be run', () => {
  const NONE = '0 passed, 1 failed, 0 skipped\n';

  it('says so after a setup that failed', async () => {
    const root = fixtureRoot({ '.cache': 'a file where a folder must be' });
    const { code, stdout, stderr } = await node(['scripts/test.mjs'], { cwd: root });
    expect({ code, stdout }).toEqual({ code: 1, stdout: NONE });
    expect(stderr).toMatch(/^MEDIC_SETUP_NOT_WRITABLE /);
  });

  it('says so after a setup that broke down', async () => {
    const root = fixtureRoot({ 'scripts/setup/main.mjs': 'throw new Error("a bug");\n' });
    const { code, stdout, stderr } = await node(['scripts/test.mjs'], { cwd: root });
    expect({ code, stdout }).toEqual({ code: 1, stdout: NONE });
    expect(stderr).toContain('a bug');
  });

  it('is the last of the whole check of a commit, too', async () => {
    const root = fixtureRoot({
      '.ci/run': readFileSync('.ci/run', 'utf8'),
      'bin/npm': '#!/bin/sh\necho "npm $*"\nexit 7\n',
    });
    const ended = await execa('bash', ['.ci/run'], {
      ...{ cwd: root, reject: false, env: { PATH: `${root}/bin:${process.env.PATH}` } },
    });
    expect(ended).toMatchObject({ exitCode: 1, stdout: `npm run --silent setup\n${NONE.trim()}` });
  });
});

/** Fails unless it and its session, where Linux weighs sessions, run at this priority. */
const modest = (nice: number) => `import { existsSync, readFileSync } from 'node:fs';
import { getPriority } from 'node:os';
const session = '/proc/self/autogroup';
const words = existsSync(session) ? readFileSync(session, 'utf8').trim() : 'nice ${nice}';
test('modest', () => { expect([getPriority(), words]).toEqual([${nice}, expect.stringMatching(/nice ${nice}$/)]); });
`;

describe('a run of the tests', () => {
  const TESTS = {
    'jest.config.mjs': 'export default { testMatch: ["**/*.test.mjs"], testEnvironment: "node" };\n',
    'tests/src/host/good.test.mjs': 'test("good", () => {});\ntest.skip("later", () => {});\n',
    'tests/src/host/bad.test.mjs': 'test("bad", () => { throw new Error("bad"); });\n',
    'tests/src/host/broken.test.mjs': 'import "./nowhere.mjs";\n',
    'tests/e2e/live.test.mjs': 'test("live", () => {});\n',
    'tests/app/cli/waiting.test.mjs': modest(constants.priority.PRIORITY_BELOW_NORMAL),
    'tests/src/domain/computing.test.mjs': modest(constants.priority.PRIORITY_LOW),
  };

  it('runs the live tests by themselves, beside them others at lower priorities, then all the rest, ends with the counts of all alone on the last line, and fails if a test or a file did', async () => {
    const { code, stdout, stderr } = await run();
    expect(stdout).toBe('4 passed, 2 failed, 1 skipped\n');
    expect(stderr).toContain('● bad');
    expect(code).toBe(1);
  });

  it('hands its arguments to jest, and is green if all of those passed', async () => {
    expect(await run('tests/src/host/good')).toMatchObject({ code: 0, stdout: '1 passed, 0 failed, 1 skipped\n' });
  });

  it('fails if there was nothing to run', async () => {
    expect(await run('tests/nothing')).toMatchObject({ code: 1, stdout: '0 passed, 1 failed, 0 skipped\n' });
    expect(await run('--passWithNoTests', 'tests/nothing')).toMatchObject({ code: 1 });
  });

  function run(...args: string[]) {
    const root = fixtureRoot(TESTS);
    linkPackages(root);
    return node(['scripts/test/run.mjs', ...args], { cwd: root });
  }
});
