type WriteFile = (path: string, text: string) => void;

/** Generated input for one agent, with a problem that the agent must find at every size. */
export interface Workload {
  readonly agent: string;
  /** The unit of the input size, such as `packages` or `log lines`. */
  readonly what: string;
  readonly usualSize: number;
  readonly verdict: string;
  readonly generate: (size: number, write: WriteFile) => void;
}

const times = <T>(length: number, create: (at: number) => T): T[] => Array.from({ length }, (_, at) => create(at));

const BUILDS = 10;
const TESTS_PER_REPORT = 20;

function writeReports(reports: number, write: WriteFile): void {
  for (let at = 0; at < reports; at += 1) {
    const [build, suite] = [at % BUILDS, Math.floor(at / BUILDS)];
    const failure = (test: number) => (build >= BUILDS - 2 && test === 0 ? '<failure message="wrong sum"/>' : '');
    const cases = times(
      TESTS_PER_REPORT,
      (test) => `<testcase classname="Suite${suite}" name="test${test}">${failure(test)}</testcase>`,
    );
    write(`${100 + build}/TEST-Suite${suite}.xml`, `<testsuite>${cases.join('\n')}</testsuite>`);
  }
}

function writeLogs(lines: number, write: WriteFile): void {
  const tests = times(
    lines / 4,
    (at) => `=== RUN   Test${at}\n--- ${at % 100 === 0 ? 'FAIL' : 'PASS'}: Test${at} (0.01s)\n`,
  );
  for (const build of [1, 2]) write(`${build}.log`, `${tests.join('')}FAIL\n`);
}

/**
 * Writes a lock file whose packages form a binary tree, and an audit report that marks 10% of the packages as
 * vulnerable.
 */
function writeAudit(size: number, write: WriteFile): void {
  const packages = times(size, (at) => {
    const needs = [2 * at + 1, 2 * at + 2]
      .filter((child) => child < size)
      .map((child) => [`p${child}`, '^1.0.0'] as const);
    return [`node_modules/p${at}`, { version: '1.0.0', dependencies: Object.fromEntries(needs) }] as const;
  });
  const vulnerabilities = times(size / 10, (at) => {
    const name = `p${at * 10}`;
    return [
      name,
      { name, severity: 'high', via: [{ source: at, name, range: '<1.0.1' }], fixAvailable: true },
    ] as const;
  });
  write(
    'package-lock.json',
    JSON.stringify({
      lockfileVersion: 3,
      packages: { '': { dependencies: { p0: '^1.0.0' } }, ...Object.fromEntries(packages) },
    }),
  );
  write('audit.json', JSON.stringify({ auditReportVersion: 2, vulnerabilities: Object.fromEntries(vulnerabilities) }));
}

function writeBill(rows: number, write: WriteFile): void {
  const lines = times(rows, (at) => {
    const day = 1 + Math.floor((at * 25) / rows);
    return `2026-11-${`${day}`.padStart(2, '0')} 00:00:00,service-${at % 50},resource-${at % 4_000},${((day > 20 ? 3 : 1) + (at % 997) / 10_000).toFixed(4)}\n`;
  });
  write('bill.csv', `ChargePeriodStart,ServiceName,ResourceId,BilledCost\n${lines.join('')}`);
}

const VALUES_PER_SERIES = 5_000;

function writeMetrics(size: number, write: WriteFile): void {
  const deployedAt = Date.parse('2026-12-24T10:00:00Z') / 1000;
  const values = times(VALUES_PER_SERIES, (at) => [
    deployedAt + at - VALUES_PER_SERIES / 2,
    `${(at > VALUES_PER_SERIES / 2 ? 3 : 1) + (at % 97) / 1000}`,
  ]);
  const result = times(size / VALUES_PER_SERIES, (at) => ({ metric: { __name__: 'latency', pod: `${at}` }, values }));
  write('deploy.yaml', 'at: 2026-12-24T10:00:00Z\nrevision: 9f2c1ab\n');
  write('latency.json', JSON.stringify({ status: 'success', data: { resultType: 'matrix', result } }));
}

export const WORKLOADS: readonly Workload[] = [
  { agent: 'ci-health', what: 'JUnit reports', usualSize: 500, verdict: 'broken', generate: writeReports },
  { agent: 'ci-health', what: 'log lines', usualSize: 20_000, verdict: 'broken', generate: writeLogs },
  { agent: 'dependency-triage', what: 'packages', usualSize: 2_000, verdict: 'vulnerable', generate: writeAudit },
  { agent: 'cost-monitoring', what: 'rows', usualSize: 50_000, verdict: 'risen', generate: writeBill },
  { agent: 'deploy-verification', what: 'values', usualSize: 50_000, verdict: 'roll back', generate: writeMetrics },
];

const WORDS_PER_PAGE = 500;
const VOCABULARY = 50_000;

/** Writes pages of about 4 KiB. As in real text, a few words are very common and most are rare. */
export function writeKnowledgePages(pages: number, write: WriteFile): void {
  const spell = (rank: number) =>
    (rank * 7_919 + 500_000).toString(26).replaceAll(/\d/g, (digit) => 'qrstuvwxyz'.charAt(Number(digit)));
  for (let page = 0; page < pages; page += 1) {
    const query = times(WORDS_PER_PAGE, (at) =>
      spell(Math.floor(VOCABULARY ** (((page * WORDS_PER_PAGE + at) * Math.SQRT2) % 1))),
    );
    write(`team-${page % 50}/page-${page}.md`, `# A replica is lagging on node-${page}\n\n${query.join(' ')}\n`);
  }
}
