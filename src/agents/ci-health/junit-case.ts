import { toOneLine } from '../../domain/text/plain-text.js';
import type { TestResult } from './run.js';

export const MAX_TEXT_CHARS = 200;

export type Attributes = Readonly<Record<string, string | undefined>>;

/** One `testcase` element. If the outcome is `unknown`, `says` is the status that was not recognised. */
export interface TestCase extends Omit<TestResult, 'outcome'> {
  readonly test: string;
  readonly outcome: TestResult['outcome'] | 'skipped' | 'unknown';
}

/** Child elements that give a test case an outcome other than a plain pass, across all JUnit variants. */
export const OUTCOME_BY_ELEMENT: ReadonlyMap<string, TestCase['outcome']> = new Map([
  ['failure', 'failed'],
  ['error', 'failed'],
  ['skipped', 'skipped'],
  ['ignored', 'skipped'],
  ['disabled', 'skipped'],
  // Maven Surefire uses these elements for the attempts of a test that was rerun.
  ['flakyfailure', 'flaky'],
  ['flakyerror', 'flaky'],
  ['rerunfailure', 'flaky'],
  ['rerunerror', 'flaky'],
]);

/** Matches the child elements of a test case that say nothing about its outcome. */
export const CASE_DETAIL_ELEMENT = /^(?:system-(?:out|err)|propert(?:y|ies)|attachments?|warning|success|passed|tags)$/;

/** Outcomes for the values of the `status` and `result` attributes, which some tools use instead of a child element. */
const OUTCOME_BY_STATUS: readonly (readonly [RegExp, TestCase['outcome']])[] = [
  [/^(?:fail|error|broken|crash|abort|timed?out)/, 'failed'],
  [/^(?:skip|ignore|disable|notrun|suppress|pending|todo|untested)/, 'skipped'],
  [/^(?:|run|ok|pass(?:ed)?|success(?:ful)?|completed)$/, 'passed'],
];

/** Matches the test names that runners make up for a class or file that failed before its tests could run. */
const SETUP_NAME =
  /^(?:|initializationError|classMethod|executionError|TestMain|setUp(?:Class|Module)|\[(?:build|setup) failed\])$|Test suite failed to run|"before all" hook/;

/** Builds a test case with its full name. Some tools repeat the class in the name, and others omit it. */
export function buildTestCase(
  { classname, class: named, name = '', status, result }: Attributes,
  suite: string,
): TestCase {
  const within = classname || named || suite;
  const test = toOneLine(within === '' || name.startsWith(within) ? name : `${within}.${name}`, MAX_TEXT_CHARS);
  // If pytest cannot import a file, it reports the failure as a test case that has no class name.
  const scope = classname === '' ? name : SETUP_NAME.test(name) || name === within ? within : undefined;
  const outcomes = [status, result].map(
    (value = '') => OUTCOME_BY_STATUS.find(([pattern]) => pattern.test(normaliseName(value)))?.[1] ?? 'unknown',
  );
  const outcome = outcomes.includes('failed') ? 'failed' : (outcomes.find((one) => one !== 'passed') ?? 'passed');
  return { test, scope, outcome, says: outcome === 'unknown' ? firstLine(`${status ?? ''} ${result ?? ''}`) : '' };
}

/** Sets a test case's outcome and message. A case that is already marked `failed` stays failed. */
export function applyOutcome(open: TestCase, outcome: TestCase['outcome'], message: string): TestCase {
  if (open.outcome !== 'failed') return { ...open, outcome, says: firstLine(message) };
  return open.says === '' ? { ...open, says: firstLine(message) } : open;
}

export const normaliseName = (name: string): string => name.toLowerCase().replaceAll(/[^a-z]/g, '');

export const firstLine = (text: string): string =>
  toOneLine(/\S.*/.exec(text)?.[0].replace(/^(?:[\w$]+\.)+(?=\w+(?:Error|Exception)\b)/, '') ?? '', MAX_TEXT_CHARS);
