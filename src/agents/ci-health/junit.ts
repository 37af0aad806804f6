import sax from 'sax';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { toOneLine } from '../../domain/text/plain-text.js';
import type { InputFile } from '../input-file.js';
import { parseTimestamp } from '../series/dates.js';
import { BUILD_TEST_NAME, findGitHash, recordTestResult, type TestResult, type TestRun } from './run.js';

const MAX_TEXT_CHARS = 200;

type Attributes = Readonly<Record<string, string | undefined>>;

/** One `testcase` element. If the outcome is `unknown`, `says` is the status that was not recognised. */
interface TestCase extends Omit<TestResult, 'outcome'> {
  readonly test: string;
  readonly outcome: TestResult['outcome'] | 'skipped' | 'unknown';
}

/** Child elements that give a test case an outcome other than a plain pass, across all JUnit variants. */
const OUTCOME_BY_ELEMENT: ReadonlyMap<string, TestCase['outcome']> = new Map([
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
const CASE_DETAIL_ELEMENT = /^(?:system-(?:out|err)|propert(?:y|ies)|attachments?|warning|success|passed|tags)$/;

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
function buildTestCase({ classname, class: named, name = '', status, result }: Attributes, suite: string): TestCase {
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

function applyOutcome(open: TestCase, outcome: TestCase['outcome'], message: string): TestCase {
  if (open.outcome !== 'failed') return { ...open, outcome, says: firstLine(message) };
  return open.says === '' ? { ...open, says: firstLine(message) } : open;
}

const normaliseName = (name: string): string => name.toLowerCase().replaceAll(/[^a-z]/g, '');

const firstLine = (text: string): string =>
  toOneLine(/\S.*/.exec(text)?.[0].replace(/^(?:[\w$]+\.)+(?=\w+(?:Error|Exception)\b)/, '') ?? '', MAX_TEXT_CHARS);

/** These property names are matched in lower case, with non-letters removed. */
const COMMIT_PROPERTY = /^(?:.*(?:git)?commit(?:sha|id|hash)?|.*gitsha|githubsha|.*revision|buildvcsnumber|sha)$/;
const AUTHOR_PROPERTY = /^.*(?:commit|git)author(?:name)?$|^author$/;
const BRANCH_PROPERTY = /^.*(?:git)?branch(?:name)?$|^githubrefname$|^cicommitrefname$/;
const SUITE_ELEMENT = /^testsuites?$/;

/** Reads malformed XML as far as possible. Returns `null` if there is no test suite or test case. */
export function readJunit({ name, text }: InputFile): TestRun | null {
  const report = new ReportBuilder();
  const parser = sax.parser(false, { lowercase: true });
  parser.onopentag = ({ name: tag, attributes }) =>
    report.open(stripNamespace(tag), normaliseAttributes(attributes as Record<string, string>));
  parser.ontext = (words) => report.appendText(words);
  parser.oncdata = (words) => report.appendText(words);
  parser.onclosetag = () => report.close();
  parser.onerror = () => parser.resume();
  // Builds may concatenate several reports in one file. The wrapper element makes them a single document.
  parser.write('<reports>').write(text);
  const isCut = report.elements.length > 1 || !text.trimEnd().endsWith('>');
  parser.close();
  report.closeCase();
  if (!report.isJunit) return null;
  return {
    name,
    source: 'junit',
    results: report.results,
    gaps: isCut
      ? [`${name} is truncated: its last tests are missing`]
      : [...report.problems].slice(0, 1).map((problem) => `${name}: ${problem}`),
    at: Number.isFinite(report.begin) ? report.begin : null,
    commit: findGitHash(report.property(COMMIT_PROPERTY) ?? '') ?? findGitHash(name),
    by: report.property(AUTHOR_PROPERTY),
    branch: report.property(BRANCH_PROPERTY),
  };
}

/** The numbers of test cases and failures are those that had been counted when the element opened. */
interface OpenElement {
  readonly tag: string;
  readonly given: Attributes;
  readonly cases: number;
  readonly failures: number;
}

class ReportBuilder {
  readonly results = new Map<string, TestResult>();
  readonly elements: OpenElement[] = [];
  /** Signs that the report contains failures that the parser missed. */
  readonly problems = new Set<string>();
  isJunit = false;
  /** Start time of the earliest suite, in epoch milliseconds. */
  begin = Infinity;
  private readonly properties = new Map<string, string>();
  private readonly suites: string[] = [];
  private readonly firstSuites = new Map<string, string>();
  private cases = 0;
  private failures = 0;
  private current: TestCase | null = null;
  private words = '';

  open(tag: string, given: Attributes): void {
    const parent = this.elements.at(-1)?.tag ?? '';
    this.elements.push({ tag, given, cases: this.cases, failures: this.failures });
    this.words = '';
    if (SUITE_ELEMENT.test(tag)) this.openSuite(given);
    else if (tag === 'testcase') this.openCase(given);
    else if (OUTCOME_BY_ELEMENT.has(tag)) this.openOutcome(tag, given, parent);
    else if (parent === 'testcase' && !CASE_DETAIL_ELEMENT.test(tag))
      this.problems.add(`a test case has the unknown element \`${toOneLine(tag, 40)}\``);
  }

  appendText(text: string): void {
    if (this.words.length < MAX_TEXT_CHARS) this.words += text;
    const isBetweenElements = /^test(?:case|suites?)$/.test(this.elements.at(-1)?.tag ?? '');
    if (isBetweenElements && /[<>]/.test(text)) this.problems.add('the XML is malformed');
  }

  close(): void {
    const element = this.elements.pop();
    if (!element) return;
    const { tag, given } = element;
    if (SUITE_ELEMENT.test(tag)) this.closeSuite(element);
    // A value may also be given as text, as in `<property name="commit">9f2c1ab</property>`.
    if (tag === 'property' && given.name)
      this.properties.set(normaliseName(given.name), given.value || this.words.trim());
    if (this.current?.says === '' && OUTCOME_BY_ELEMENT.has(tag))
      this.current = { ...this.current, says: firstLine(this.words) };
    if (tag === 'testcase' || SUITE_ELEMENT.test(this.elements.at(-1)?.tag ?? '')) this.closeCase();
  }

  closeCase(): void {
    if (!this.current) return;
    const { test, outcome, says, scope } = this.current;
    this.current = null;
    if (outcome === 'unknown') this.problems.add(`${test} has the unknown status \`${says}\``);
    else if (outcome !== 'skipped') recordTestResult(this.results, this.qualify(test), { outcome, says, scope });
  }

  /** Appends the suite's name to a repeated test, because a merged report lists a test once for each job. */
  private qualify(test: string): string {
    const suite = this.suites.at(-1) ?? '';
    const first = this.firstSuites.get(test) ?? suite;
    this.firstSuites.set(test, first);
    return first === suite ? test : `${test} (${toOneLine(suite, MAX_TEXT_CHARS)})`;
  }

  property(names: RegExp): string | null {
    return [...this.properties].find(([key, value]) => names.test(key) && value !== '')?.[1] ?? null;
  }

  private openSuite({ name, timestamp }: Attributes): void {
    this.isJunit = true;
    this.suites.push(name || (this.suites.at(-1) ?? ''));
    // Many tools omit the time zone. That does not affect the order of the timestamps, because they all come from one
    // machine.
    const at = parseTimestamp(timestamp ?? '');
    if (at < this.begin) this.begin = at;
  }

  /** Checks the totals in a suite's attributes against the test cases and failures found inside it. */
  private closeSuite({ given, cases, failures }: OpenElement): void {
    this.suites.pop();
    const count = (attribute: string) => Number(given[attribute]) || 0;
    const [stated, listed] = [count('failures') + count('errors'), this.failures - failures];
    if (stated > listed)
      this.problems.add(`its totals count ${formatCountWithNoun(stated, 'failure')}, but it lists ${listed}`);
    // pytest's totals include passing subtests that it does not list. Its reports are recognised by the root element's
    // name and these attributes.
    const mayHaveSubtests =
      this.elements.at(-1)?.given.name === 'pytest tests' &&
      ['hostname', 'failures', 'errors'].every((attribute) => attribute in given) &&
      this.cases > cases;
    // Some runners count skipped tests without listing them.
    if (!mayHaveSubtests && count('tests') - count('skipped') - count('disabled') > this.cases - cases)
      this.problems.add(
        `its totals count ${formatCountWithNoun(count('tests'), 'test')}, but it lists ${this.cases - cases}`,
      );
  }

  private openCase(given: Attributes): void {
    this.closeCase();
    this.isJunit = true;
    this.current = buildTestCase(given, this.suites.at(-1) ?? '');
    this.cases += 1;
    if (this.current.outcome === 'failed') this.failures += 1;
  }

  private openOutcome(tag: string, given: Attributes, parent: string): void {
    const outcome = OUTCOME_BY_ELEMENT.get(tag) ?? 'failed';
    if (outcome !== 'skipped') this.failures += 1;
    if (!this.current && outcome === 'failed') {
      if (!SUITE_ELEMENT.test(parent)) this.problems.add('a failure is outside any test case or suite');
      const scope = toOneLine(this.suites.at(-1) ?? '', MAX_TEXT_CHARS);
      this.current = { test: scope ? `suite ${scope}` : BUILD_TEST_NAME, outcome, says: '', scope };
      this.cases += 1;
    }
    if (this.current) this.current = applyOutcome(this.current, outcome, given.message ?? given.type ?? '');
  }
}

const normaliseAttributes = (given: Record<string, string>): Attributes =>
  Object.fromEntries(Object.entries(given).map(([key, value]) => [stripNamespace(key.toLowerCase()), value]));

const stripNamespace = (name: string): string => name.slice(name.lastIndexOf(':') + 1);
