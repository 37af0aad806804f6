import sax from 'sax';
import { toOneLine } from '../../domain/text/plain-text.js';
import type { InputFile } from '../input-file.js';
import { parseTimestamp } from '../series/dates.js';
import { findGitHash, recordTestResult, type TestResult, type TestRun } from './run.js';

/** A parsed JUnit report. `isCut` is true if the file is truncated. */
export type ParsedJunit = TestRun & { readonly isCut: boolean };

const MAX_TEXT_CHARS = 200;
/**
 * Child elements that give a test case an outcome other than a plain pass, across all JUnit variants. A later element
 * never overrides a failure.
 */
const OUTCOME_BY_ELEMENT: Readonly<Record<string, TestResult['outcome'] | 'skipped'>> = {
  failure: 'failed',
  error: 'failed',
  skipped: 'skipped',
  ignored: 'skipped',
  disabled: 'skipped',
  // Maven Surefire uses these elements for a test that passed on a rerun.
  flakyfailure: 'flaky',
  flakyerror: 'flaky',
};
/** Outcomes for the values of the `status` and `result` attributes, which some tools use instead of a child element. */
const OUTCOME_BY_STATUS: Readonly<Record<string, TestResult['outcome'] | 'skipped'>> = {
  failed: 'failed',
  failure: 'failed',
  error: 'failed',
  skipped: 'skipped',
  ignored: 'skipped',
  disabled: 'skipped',
  notrun: 'skipped',
  suppressed: 'skipped',
};
/**
 * Names of the properties in which builds record the commit, author and branch. They are matched in lower case, with
 * non-letters removed.
 */
const COMMIT_PROPERTY = /^(?:.*(?:git)?commit(?:sha|id|hash)?|.*gitsha|githubsha|.*revision|buildvcsnumber|sha)$/;
const AUTHOR_PROPERTY = /^.*(?:commit|git)author(?:name)?$|^author$/;
const BRANCH_PROPERTY = /^.*(?:git)?branch(?:name)?$|^githubrefname$|^cicommitrefname$/;

/**
 * Parses JUnit XML in any dialect, reading malformed XML as far as possible. Returns `null` if it contains no test
 * case.
 */
export function readJunit({ name, text }: InputFile): ParsedJunit | null {
  const report = new ReportBuilder();
  const parser = sax.parser(false, { lowercase: true });
  parser.onopentag = ({ name: tag, attributes }) =>
    report.open(stripNamespace(tag), normaliseAttributes(attributes as Record<string, string>));
  parser.ontext = (text) => report.appendText(text);
  parser.oncdata = (text) => report.appendText(text);
  parser.onclosetag = (tag) => report.close(stripNamespace(tag));
  // Skip malformed XML.
  parser.onerror = () => parser.resume();
  // Builds may concatenate several reports in one file. The wrapper element makes them a single document.
  parser.write('<reports>').write(text);
  const isCut = report.depth > 1;
  parser.close();
  if (report.cases === 0) return null;
  return {
    name,
    results: report.results,
    isCut,
    at: report.begin,
    commit: findGitHash(report.property(COMMIT_PROPERTY) ?? '') ?? findGitHash(name),
    by: report.property(AUTHOR_PROPERTY),
    branch: report.property(BRANCH_PROPERTY),
  };
}

/** Accumulates a report as its elements are parsed. */
class ReportBuilder {
  readonly results = new Map<string, TestResult>();
  cases = 0;
  depth = 0;
  private readonly properties = new Map<string, string>();
  private readonly suites: string[] = [];
  private readonly times: number[] = [];
  private current: TestCase | null = null;
  private words = '';

  open(tag: string, given: Attributes): void {
    this.depth += 1;
    this.words = '';
    if (tag === 'testsuite') this.openSuite(given);
    if (tag === 'property' && given.name) this.properties.set(normaliseName(given.name), given.value ?? '');
    if (tag === 'testcase') this.openCase(given);
    const outcome = OUTCOME_BY_ELEMENT[tag];
    if (this.current && outcome) this.current = applyOutcome(this.current, outcome, given.message ?? given.type ?? '');
  }

  appendText(text: string): void {
    if (this.words.length < MAX_TEXT_CHARS) this.words += text;
  }

  close(tag: string): void {
    this.depth -= 1;
    if (tag === 'testsuite') this.suites.pop();
    if (tag === 'property') this.closeProperty();
    if (tag === 'testcase') this.closeCase();
    if (this.current?.says === '' && OUTCOME_BY_ELEMENT[tag])
      this.current = { ...this.current, says: firstLine(this.words) };
  }

  /** Start time of the earliest suite in epoch milliseconds, or `null` if no suite has a timestamp. */
  get begin(): number | null {
    const at = Math.min(...this.times.filter((time) => !Number.isNaN(time)));
    return Number.isFinite(at) ? at : null;
  }

  property(names: RegExp): string | null {
    return [...this.properties].find(([key, value]) => names.test(key) && value !== '')?.[1] ?? null;
  }

  private openSuite({ name = '', timestamp }: Attributes): void {
    this.suites.push(name);
    // Many tools omit the time zone. The timestamps all come from one machine, so their order is still correct.
    if (timestamp) this.times.push(parseTimestamp(timestamp));
  }

  private openCase(given: Attributes): void {
    this.current = buildTestCase(given, this.suites);
    this.cases += 1;
  }

  /** Handles a value given as element text, as in `<property name="commit">9f2c1ab</property>`. */
  private closeProperty(): void {
    const [last] = [...this.properties].slice(-1);
    if (last?.[1] === '') this.properties.set(last[0], this.words.trim());
  }

  private closeCase(): void {
    if (this.current && this.current.outcome !== 'skipped')
      recordTestResult(this.results, this.current.test, { outcome: this.current.outcome, says: this.current.says });
    this.current = null;
  }
}

interface TestCase {
  readonly test: string;
  readonly outcome: TestResult['outcome'] | 'skipped';
  readonly says: string;
}

/** Builds a test case with its full name. Some tools repeat the class in the name, and others omit it. */
function buildTestCase(
  { classname, class: named, name = '', status, result }: Attributes,
  suites: readonly string[],
): TestCase {
  const within = classname || named || suites.findLast((suite) => suite !== '') || '';
  const test = within === '' || name.startsWith(within) ? name : `${within}.${name}`;
  const state =
    OUTCOME_BY_STATUS[normaliseName(status ?? '')] ?? OUTCOME_BY_STATUS[normaliseName(result ?? '')] ?? 'passed';
  return { test: toOneLine(test, MAX_TEXT_CHARS), outcome: state, says: '' };
}

/**
 * Applies an outcome to a test case. `failed` takes precedence over `flaky`, because it means that the test never
 * passed.
 */
function applyOutcome(open: TestCase, outcome: TestCase['outcome'], message: string): TestCase {
  if (open.outcome !== 'failed') return { ...open, outcome, says: firstLine(message) };
  return open.says === '' ? { ...open, says: firstLine(message) } : open;
}

type Attributes = Readonly<Record<string, string | undefined>>;

const normaliseAttributes = (given: Record<string, string>): Attributes =>
  Object.fromEntries(Object.entries(given).map(([key, value]) => [stripNamespace(key.toLowerCase()), value]));

const stripNamespace = (name: string): string => name.slice(name.lastIndexOf(':') + 1);

const normaliseName = (name: string): string => name.toLowerCase().replaceAll(/[^a-z]/g, '');

const firstLine = (text: string): string =>
  toOneLine(
    text
      .split('\n')
      .find((line) => line.trim() !== '')
      ?.replace(/^(?:[\w$]+\.)+(?=\w+(?:Error|Exception)\b)/, '') ?? '',
    MAX_TEXT_CHARS,
  );
