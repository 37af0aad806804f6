import { describe, expect, it } from '@jest/globals';
import { runAgent } from '../../support/agent-input.js';
import { junit, LOGS } from './inputs.js';

const examine = (files: Readonly<Record<string, string>>) => runAgent('ci-health', files);
const listFindings = (files: Readonly<Record<string, string>>) =>
  examine(files).findings.map(({ kind, about }) => `${kind} ${about}`);
const [PASS, FAIL] = [junit(['Cart.sums']), junit(['Cart.sums!'])];

describe('a test log', () => {
  it.each([
    ['Vitest', '      Tests  2 passed (2)', '      Tests  1 failed | 1 passed (2)'],
    ['Mocha', '  2 passing (5ms)', '  1 passing (5ms)\n  1 failing'],
    [
      'dotnet',
      'Passed!  - Failed:     0, Passed:     2, Total:     2',
      'Failed!  - Failed:     1, Passed:     1, Total:     2',
    ],
    ['PHPUnit', 'OK (2 tests, 3 assertions)', 'Tests: 2, Assertions: 3, Failures: 1.'],
    ['CTest', '100% tests passed, 0 tests failed out of 2', '50% tests passed, 1 tests failed out of 2'],
    ['GoogleTest', '[  PASSED  ] 2 tests.', '[  PASSED  ] 1 test.\n[  FAILED  ] Cart.Sums'],
  ])('from %s is judged by its summary', (_runner, green, red) => {
    expect(examine({ 'build.log': green }).summary).toBe('healthy: 2 tests in 1 report');
    expect(listFindings({ 'build.log': red })).toHaveLength(1);
  });

  it.each(Object.entries(LOGS))('from %s names its failure, and shows a later fix', (_runner, { red, green }) => {
    expect(listFindings({ '1.log': green, '2.log': red, '3.log': red })).toEqual([
      expect.stringMatching(/^broken .*sum/i),
    ]);
    expect(examine({ '1.log': red, '2.log': red, '3.log': green }).verdict).toBe('healthy');
  });

  it.each([
    'FAIL\tshop/price [build failed]',
    'error[E0425]: cannot find value `total`',
    "src/cart.ts(3,1): error TS2304: Cannot find name 'total'.",
    'src/Cart.java:3: error: cannot find symbol',
  ])('is reported as a broken build if it has a compile error, such as `%s`', (line) => {
    expect(examine({ 'build.log': `${line}\n${LOGS.go?.green}` }).summary).toBe(
      'broken: the code does not compile or fails a static check',
    );
  });

  it('counts as failed if an unknown tool reports a failure after the last summary', () => {
    expect(examine({ 'build.log': `${LOGS.go?.green}smoke test: FAILED\n` }).needs).toBe('person');
  });

  it.each([
    ['> Task :app:test\nBUILD SUCCESSFUL in 9s\n', 'healthy'],
    ['> Task :app:test\n> Task :web:compileJava\n', 'cannot tell'],
    ['> Task :testClasses\n> Task :test NO-SOURCE\nBUILD SUCCESSFUL in 1s\n', 'cannot tell'],
    ['> Task :test\n> Task :test FAILED\nBUILD FAILED in 9s\n', 'cannot tell'],
    ['connection error: retrying\n4 passed in 0.10s\n', 'healthy'],
    ['collected 12 items\n4 passed in 0.10s\n', 'cannot tell'],
    ['collected 4 items\ncollected 4 items\n4 passed in 0.10s\n', 'cannot tell'],
    ['collected 12 items / 8 deselected / 4 selected\n4 passed, 8 deselected in 0.10s\n', 'healthy'],
    ['Tests:       4 passed, 9 total\n', 'cannot tell'],
    ['Tests:       1 skipped, 1 todo, 4 passed, 6 total\n', 'healthy'],
    ['3 examples, 0 failures, 3 pending\n', 'cannot tell'],
    ['Ran 2 tests in 0.001s\nOK (skipped=2)\n', 'cannot tell'],
    ['5 tests, 0 failures, 3 invalid\n', 'cannot tell'],
    ['tests-1  | 4 passed in 0.10s\n', 'healthy'],
  ])('that reads %j is %s', (log, verdict) => {
    expect(examine({ 'build.log': log }).verdict).toBe(verdict);
  });

  it.each([
    '  py39: FAIL code 1 (0.5 seconds)',
    'Found 2 errors.',
    '  4 did not run',
    '==12==ERROR: LeakSanitizer: detected memory leaks',
    '//lib:db_test   FAILED in 2.1s',
    'The command "flake8" exited with 1.',
    '!!!! _pytest.outcomes.Exit: no database !!!!',
    'panic: nil map',
    'vet: cart.go:3:2: undefined: total',
    'web:test: Tests:       1 failed, 2 passed, 3 total',
    'ERROR tests/test_price.py - ImportError',
    '  ● Test suite failed to run',
    '  1 failing',
    'make: *** [Makefile:4: test] Error 2',
    '##[error]Process completed with exit code 137.',
    '{"Action":"fail","Package":"shop/price"}',
  ])('counts as failed if it contains `%s`, even though other tests pass', (line) => {
    expect(listFindings({ 'build.log': `${line}\n${LOGS.go?.green}` })).toEqual([expect.stringMatching(/^once /)]);
  });

  it.each(['no tests ran in 0.01s\n', '3 skipped in 0.01s\n', 'ok  \tshop/cart\t0.01s [no tests to run]\n'])(
    'is not healthy if it says %j',
    (log) => {
      expect(examine({ 'build.log': log }).verdict).toBe('cannot tell');
    },
  );
});

describe('a JUnit report', () => {
  it('counts an error of a whole suite', () => {
    const report = `<testsuites>${PASS}<testsuite name="Price" errors="1"><error message="no such class"/></testsuite></testsuites>`;
    expect(examine({ 'a.xml': report }).findings).toMatchObject([
      { about: 'suite Price', because: expect.arrayContaining(['message: no such class']) },
    ]);
  });

  it.each([
    [PASS.replace('failures="0"', 'failures="2"'), 'count 2 failures, but it lists 0'],
    [PASS.replace('tests="1"', 'tests="5"'), 'count 5 tests, but it lists 1'],
    [PASS.replace('name="sums"', 'name="sums" status="odd"'), 'unknown status `odd`'],
    [PASS.replace('</testcase>', '<skipped/></testcase>'), 'no tests ran'],
  ])('is inconclusive if it is inconsistent, has an unknown status or ran no tests: %#', (report, reason) => {
    expect(examine({ 'a.xml': report })).toMatchObject({
      verdict: 'cannot tell',
      summary: expect.stringContaining(reason),
    });
  });

  it("accepts pytest's count of subtests, but not an unlisted failure", () => {
    const report = (failures: number) =>
      `<testsuites name="pytest tests"><testsuite tests="5" failures="${failures}" errors="0" hostname="ci"><testcase name="sums"/></testsuite></testsuites>`;
    expect([0, 1].map((count) => examine({ 'a.xml': report(count) }).verdict)).toEqual(['healthy', 'cannot tell']);
  });

  it('gives each step of the plan once', () => {
    expect(examine({ 'a.xml': junit(['Cart.adds!', 'Cart.sums!']) }).plan).toHaveLength(1);
  });
});

describe('a history of builds', () => {
  it.each([
    ['BUILD/JOB.xml', 'linux', 'windows'],
    ['JOB/BUILD.xml', '3.12', '3.9'],
    ['BUILD/JOB/junit.xml', 'node18', 'node20'],
    ['results-BUILD-JOB.xml', '17', '21'],
  ])('keeps the jobs of a matrix apart in %s', (layout, broken, fine) => {
    const files = [101, 102, 103].flatMap((build) =>
      [broken, fine].map((job) => [
        layout.replace('BUILD', `${build}`).replace('JOB', job),
        job === broken && build > 101 ? FAIL : PASS,
      ]),
    );
    expect(listFindings(Object.fromEntries(files))).toEqual([
      expect.stringMatching(new RegExp(`^broken Cart.sums \\(job .*${broken}`)),
    ]);
  });

  it("does not mistake another job's pass for a fix", () => {
    expect(examine({ 'linux.xml': FAIL, 'windows.xml': PASS }).needs).toBe('person');
    expect(examine({ '1/t-18.xml': PASS, '2/t-18.xml': PASS, '2/t-20.xml': FAIL, '2/t-22.xml': PASS }).needs).toBe(
      'person',
    );
    const started = (test: string) => junit([test], 'timestamp="2026-12-07T08:00:00"');
    expect(examine({ 't-18.xml': started('Cart.sums!'), 't-20.xml': started('Cart.sums') }).needs).toBe('person');
  });

  it('keeps the jobs in a merged report apart', () => {
    const merged = `<testsuites>${FAIL.replace('shop', 'linux')}${PASS.replace('shop', 'windows')}</testsuites>`;
    expect(listFindings({ '1.xml': merged, '2.xml': merged })).toEqual(['broken Cart.sums']);
  });

  it('is flaky if a log counts a retry', () => {
    expect(examine({ '1.log': '5 passed, 1 rerun in 1.20s' }).verdict).toBe('flaky');
  });

  it('orders builds with arbitrary names by their timestamps', () => {
    const onDay = (day: number, test: string) => junit([test], `timestamp="2026-12-0${day}T08:00:00"`);
    expect(examine({ 'monday.xml': onDay(7, 'Cart.sums!'), 'tuesday.xml': onDay(8, 'Cart.sums') }).verdict).toBe(
      'healthy',
    );
  });

  it('does not guess the order of commits', () => {
    expect(examine({ '1a2b3c4.xml': FAIL, 'f00ba12.xml': PASS }).summary).toContain('the order of the runs is unknown');
  });

  it("clears a file's load error once its own tests run, but not when only other tests run", () => {
    const unloadable = '<testsuite name="pytest"><testcase classname="" name="Cart"><error/></testcase></testsuite>';
    expect(examine({ '1.xml': unloadable, '2.xml': PASS })).toMatchObject({
      verdict: 'healthy',
      notes: [expect.stringContaining('1.xml')],
    });
    expect(examine({ '1.xml': unloadable, '2.xml': junit(['Price.rounds']) }).needs).toBe('person');
    expect(examine({ '1.xml': FAIL, '2.xml': junit(['Cart.adds']) }).needs).toBe('person');
  });
});
