import { describe, expect, it } from '@jest/globals';
import { countTests, formatCounts, isGreen, listFailures } from '../../scripts/test/counts.mjs';
import { createFixtureRoot, linkPackages, runNode } from './fixture-root.js';

const REPORT = {
  numPassedTests: 7,
  numFailedTests: 0,
  numPendingTests: 1,
  numTodoTests: 1,
  numRuntimeErrorTestSuites: 0,
};

describe('the list of failures', () => {
  it('has one line for each failed test or file, with its place and reason', () => {
    const diff =
      'Error: expect(received).toEqual(expected)\n\n  Object {\n-   "a": 1,\n+   "a": 2,\n  }\n    at it (/repo/tests/a.test.ts:7:3)';
    const testResults = [
      {
        name: '/repo/tests/a.test.ts',
        status: 'failed',
        assertionResults: [
          { title: 'adds', status: 'failed', failureMessages: [diff] },
          { title: 'subtracts', status: 'passed', failureMessages: [] },
        ],
      },
      {
        name: '/repo/tests/b.test.ts',
        status: 'failed',
        message: '\u001b[1mCannot find\nmodule',
        assertionResults: [],
      },
      { name: '/repo/tests/c.test.ts', status: 'passed', message: '', assertionResults: [] },
    ];
    expect(listFailures({ testResults }, '/repo')).toEqual([
      'FAILED tests/a.test.ts: adds: (a.test.ts:7) - "a": 1, + "a": 2,',
      'FAILED tests/b.test.ts: Cannot find module',
    ]);
  });
});

describe('the last line of a test run', () => {
  it('counts skipped and todo tests together', () => {
    expect(formatCounts(countTests(REPORT))).toBe('7 passed, 0 failed, 2 skipped');
  });

  it('counts a file that could not be loaded as a failure', () => {
    const counts = countTests({ ...REPORT, numRuntimeErrorTestSuites: 1 });
    expect(formatCounts(counts)).toBe('7 passed, 1 failed, 2 skipped');
    expect(isGreen(counts)).toBe(false);
  });

  it('is not green if nothing ran', () => {
    expect(isGreen(countTests({ ...REPORT, numPassedTests: 0 }))).toBe(false);
  });

  it('shows a failure if Jest produced no report', () => {
    expect(formatCounts(countTests(undefined))).toBe('0 passed, 1 failed, 0 skipped');
  });
});

describe('the last line when no test could run', () => {
  const NONE = '0 passed, 1 failed, 0 skipped\n';

  it('shows a failure after setup failed', async () => {
    const root = createFixtureRoot({ '.cache': 'a file where a folder must be' });
    const { code, stdout, stderr } = await runNode(['scripts/test.mjs'], { cwd: root });
    expect({ code, stdout }).toEqual({ code: 1, stdout: NONE });
    expect(stderr).toMatch(/^MEDIC_SETUP_NOT_WRITABLE /);
  });

  it('shows a failure after setup crashed', async () => {
    const root = createFixtureRoot({ 'scripts/setup/main.mjs': 'throw new Error("a bug");\n' });
    const { code, stdout, stderr } = await runNode(['scripts/test.mjs'], { cwd: root });
    expect({ code, stdout }).toEqual({ code: 1, stdout: NONE });
    expect(stderr).toContain('a bug');
  });
});

describe('a test run', () => {
  const PASSING = 'test("passes", () => {});\n';
  const TESTS = {
    'jest.config.mjs': `import { LANES } from './scripts/test/lanes.mjs';
export default {
  projects: Object.keys(LANES).map((name) => ({ displayName: name, testMatch: ['**/*.' + name + '.test.mjs'] })),
};`,
    'tests/good.unit.test.mjs': `${PASSING}test.skip("later", () => {});\n`,
    'tests/bad.workflow.test.mjs': 'test("bad", () => { throw new Error("bad"); });\n',
    'tests/broken.integration.test.mjs': 'import "./nowhere.mjs";\n',
    'tests/slow.e2e.test.mjs': PASSING,
    'tests/deep.lab.test.mjs': PASSING.repeat(2),
  };

  it('runs the default lanes, names the others, and fails if a test or a file failed', async () => {
    const { code, stdout, stderr } = await run();
    const lines = stdout.split('\n');
    expect(lines.slice(0, 2).sort()).toEqual([
      'FAILED tests/bad.workflow.test.mjs: bad: Error: bad',
      expect.stringMatching(/^FAILED tests\/broken.integration.test.mjs: .*Cannot find module/),
    ]);
    expect(lines.slice(2).join('\n')).toBe(
      'Lanes not run: e2e (npm run test:e2e), lab (npm run test:lab).\n1 passed, 2 failed, 1 skipped\n',
    );
    expect(stderr).toContain('● bad');
    expect(code).toBe(1);
  });

  it('runs one lane by name', async () => {
    const { code, stdout } = await run('--lane=lab');
    expect(stdout).toMatch(/\n2 passed, 0 failed, 0 skipped\n$/);
    expect(code).toBe(0);
  });

  it('runs a file by path, whatever its lane', async () => {
    expect(await run('tests/slow')).toMatchObject({ code: 0, stdout: '1 passed, 0 failed, 0 skipped\n' });
  });

  it('fails if there was nothing to run', async () => {
    expect(await run('tests/nothing')).toMatchObject({ code: 1, stdout: '0 passed, 1 failed, 0 skipped\n' });
    expect(await run('--passWithNoTests', 'tests/nothing')).toMatchObject({ code: 1 });
  });

  function run(...args: string[]) {
    const root = createFixtureRoot(TESTS);
    linkPackages(root);
    return runNode(['scripts/test/run.mjs', ...args], { cwd: root });
  }
});
