/* Builders for small agent input files, such as JUnit reports, bills and vulnerability scans. */

/** Builds a JUnit report from test names. A name that ends with `!` fails. */
export function junit(tests: readonly string[], attributes = ''): string {
  const failures = tests.filter((test) => test.endsWith('!')).length;
  const cases = tests.map((test) => {
    const [classname, name] = test.replace('!', '').split('.');
    const failure = test.endsWith('!') ? `<failure message="${name} went wrong"/>` : '';
    return `  <testcase classname="${classname}" name="${name}">${failure}</testcase>\n`;
  });
  return `<testsuite name="shop" tests="${tests.length}" failures="${failures}" ${attributes}>\n${cases.join('')}</testsuite>\n`;
}

const DEPLOYED_AT = Date.parse('2026-12-24T10:00:00Z');

export const deployFile = (...objectives: readonly string[]): string =>
  `at: 2026-12-24T10:00:00Z\nrevision: 9f2c1ab\nobjectives: [${objectives.join(', ')}]\n`;

/** Returns a value for each 30 s step. Steps -29 to 0 are before the deploy, and steps 1 to 30 after it. */
type Curve = (step: number) => number | string | undefined;

const sample = (curve: Curve) =>
  Array.from({ length: 60 }, (_, at) => ({ at: DEPLOYED_AT + (at - 29) * 30_000, value: curve(at - 29) }));

/** Varies a value by up to 4%. */
export const noisy = (value: number, step: number): number =>
  Number((value * (1 + (((step + 30) * 7) % 5) / 100)).toPrecision(4));

export function rangeQuery(metric: Record<string, string>, curve: Curve, extra: object = {}): string {
  const values = sample(curve).flatMap(({ at, value }) => (value === undefined ? [] : [[at / 1000, `${value}`]]));
  return JSON.stringify({ status: 'success', data: { resultType: 'matrix', result: [{ metric, values }] }, ...extra });
}

export const panel = (head: string, curve: Curve): string =>
  `"Time","${head}"\n${sample(curve)
    .map(({ at, value = '' }) => `${new Date(at).toISOString().slice(0, 19).replace('T', ' ')},${value}\n`)
    .join('')}`;

/** Returns the date of a day in November 2026. Days outside 1 to 30 roll over into the adjacent months. */
export const november = (day: number): string => new Date(Date.UTC(2026, 10, day)).toISOString().slice(0, 10);

/** Builds a CSV bill with the rows for each day of November from `first` to `last`. */
export const bill = (
  head: string,
  rows: (date: string, day: number) => string | readonly string[],
  [first, last] = [1, 20],
): string =>
  `${[head, ...Array.from({ length: last - first + 1 }, (_, at) => rows(november(first + at), first + at)).flat()].join('\n')}\n`;

/** Builds an `npm audit` report in which each package is vulnerable below 2.1.0. */
export const npmAudit = (...names: readonly string[]): string =>
  JSON.stringify({
    auditReportVersion: 2,
    vulnerabilities: Object.fromEntries(
      names.map((name) => [
        name,
        {
          name,
          severity: 'high',
          fixAvailable: true,
          via: [{ source: 1, name, title: 'Path traversal', severity: 'high', range: '<2.1.0' }],
        },
      ]),
    ),
    metadata: { vulnerabilities: { high: names.length, total: names.length } },
  });

export const packageLock = (versions: Readonly<Record<string, string>>): string =>
  JSON.stringify({
    lockfileVersion: 3,
    packages: {
      '': { dependencies: Object.fromEntries(Object.keys(versions).map((name) => [name, '^2.0.0'])) },
      ...Object.fromEntries(Object.entries(versions).map(([name, version]) => [`node_modules/${name}`, { version }])),
    },
  });

const jsonLines = (...values: readonly object[]): string =>
  values.map((value) => `${JSON.stringify(value)}\n`).join('');

const ADVISORY = {
  id: 7,
  module_name: 'unzip',
  title: 'Path traversal',
  severity: 'high',
  vulnerable_versions: '<2.1.0',
  patched_versions: '>=2.1.0',
  findings: [{ version: '2.0.0', paths: ['.>unzip'] }],
};
const GO_CONFIG = { config: { protocol_version: 'v1.0.0' } };
const yarnSummary = (high: number) => ({
  type: 'auditSummary',
  data: { vulnerabilities: { high }, totalDependencies: 9 },
});
const trivy = (found: object) =>
  JSON.stringify({ SchemaVersion: 2, Results: [{ Target: 'shop', Class: 'os-pkgs', ...found }] });
const pipAudit = (vulns: readonly object[]) =>
  JSON.stringify({ dependencies: [{ name: 'unzip', version: '2.0.0', vulns }] });
const cargoAudit = (list: readonly object[]) =>
  JSON.stringify({ vulnerabilities: { found: list.length > 0, count: list.length, list } });

/**
 * For each scanner, a report of a vulnerability in `unzip` 2.0.0 that is fixed in 2.1.0. `clean` is a report with no
 * findings, if the scanner prints one.
 */
export const SCANS: Readonly<Record<string, { readonly vulnerable: string; readonly clean?: string }>> = {
  npm: { vulnerable: npmAudit('unzip'), clean: npmAudit() },
  pnpm: {
    vulnerable: JSON.stringify({
      actions: [{ action: 'review', module: 'unzip', resolves: [{ id: 7 }] }],
      advisories: { 7: ADVISORY },
    }),
    clean: JSON.stringify({ actions: [], advisories: {} }),
  },
  'Yarn 1': {
    vulnerable: jsonLines({ type: 'auditAdvisory', data: { advisory: ADVISORY } }, yarnSummary(1)),
    clean: jsonLines(yarnSummary(0)),
  },
  'Yarn 4': {
    vulnerable: jsonLines({
      value: 'unzip',
      children: { ID: 7, Severity: 'high', 'Vulnerable Versions': '<2.1.0', 'Tree Versions': ['2.0.0'] },
    }),
  },
  Trivy: {
    vulnerable: trivy({
      Vulnerabilities: [
        { VulnerabilityID: 'CVE-2026-1', PkgName: 'unzip', InstalledVersion: '2.0.0', FixedVersion: '1.9.9, 2.1.0' },
      ],
    }),
    clean: trivy({}),
  },
  'pip-audit': { vulnerable: pipAudit([{ id: 'PYSEC-2026-1', fix_versions: ['2.1.0'] }]), clean: pipAudit([]) },
  'cargo-audit': {
    vulnerable: cargoAudit([
      {
        advisory: { id: 'RUSTSEC-2026-1' },
        versions: { patched: ['>=2.1.0'] },
        package: { name: 'unzip', version: '2.0.0' },
      },
    ]),
    clean: cargoAudit([]),
  },
  govulncheck: {
    vulnerable: jsonLines(GO_CONFIG, {
      finding: { osv: 'GO-2026-1', fixed_version: 'v2.1.0', trace: [{ module: 'unzip', version: 'v2.0.0' }] },
    }),
    clean: jsonLines(GO_CONFIG, { osv: { id: 'GO-2020-1' } }),
  },
};

/** For each test runner, the log of a run with one failure and the log of a run without. */
export const LOGS: Readonly<Record<string, { readonly red: string; readonly green: string }>> = {
  go: {
    red: '=== RUN   TestSum\n--- FAIL: TestSum (0.00s)\nFAIL\nFAIL\tshop/cart\t0.01s\n',
    green: 'ok  \tshop/cart\t0.01s\n?   \tshop/cmd\t[no test files]\n',
  },
  pytest: {
    red: '.F   [100%]\nFAILED test_cart.py::test_sum - assert 1 == 2\n1 failed, 1 passed in 0.02s\n',
    green: '.x   [100%]\n1 passed, 1 xfailed in 0.02s\n',
  },
  unittest: {
    red: 'FAIL: test_sum (cart.CartTest)\nRan 2 tests in 0.001s\n\nFAILED (failures=1)\n',
    green: 'ERROR: payment declined\n..\nRan 2 tests in 0.001s\n\nOK\n',
  },
  cargo: {
    red: 'running 2 tests\ntest adds ... ok\ntest sums ... FAILED\ntest result: FAILED. 1 passed; 1 failed; 0 ignored\n',
    green: 'running 1 test\ntest adds ... ok\ntest result: ok. 1 passed; 0 failed; 0 ignored\n',
  },
  Jest: {
    red: 'PASS ./price.test.js\nFAIL ./cart.test.js\n  ● sums\nTest Suites: 1 failed, 1 passed, 2 total\nTests:       1 failed, 2 passed, 3 total\n',
    green: 'PASS ./cart.test.js\n  ● Console\nTest Suites: 1 passed, 1 total\nTests:       3 passed, 3 total\n',
  },
  Maven: {
    red: '[INFO]  T E S T S\n[INFO] Tests run: 1, Failures: 0, Errors: 0, Skipped: 0 - in shop.PriceTest\n[ERROR] shop.CartTest.sums\n[ERROR] Tests run: 2, Failures: 1, Errors: 0, Skipped: 0\n[INFO] BUILD FAILURE\n',
    green: '[INFO]  T E S T S\n[INFO] Tests run: 2, Failures: 0, Errors: 0, Skipped: 0\n[INFO] BUILD SUCCESS\n',
  },
  TAP: { red: '1..2\nok 1 - adds\nnot ok 2 - sums\n', green: 'ok 1 - adds\nnot ok 2 - sums # TODO\n1..2\n' },
  RSpec: { red: '2 examples, 1 failure\nrspec ./cart_spec.rb:4 # Cart sums\n', green: '2 examples, 0 failures\n' },
};
