import { parseJsonOrUndefined } from '../domain/text/json.js';
import { readCommits } from './ci-health/commits.js';
import { readLog } from './ci-health/log.js';
import { readWorkflowRuns } from './ci-health/workflow-runs.js';
import { readOwnSpending } from './cost-monitoring/budget.js';
import { splitJsonValues } from './dependency-triage/json-values.js';
import { readLockfile } from './dependency-triage/lock.js';
import { readNpmAudit } from './dependency-triage/npm-audit.js';
import { readOsv } from './dependency-triage/osv.js';
import { readAuditReport } from './dependency-triage/read-report.js';
import { readYarnAudit } from './dependency-triage/yarn-audit.js';
import { parseJsonOrYaml, readDeploy } from './deploy-verification/deploy.js';
import type { InputFile } from './input-file.js';
import { parsePrometheusSeries } from './series/prometheus.js';
import { parseTable } from './series/table.js';

/** File format detectors, most reliable first. An agent's triggers use these names to select the files it handles. */
const FORMATS: readonly (readonly [format: string, (file: InputFile, json: unknown) => boolean])[] = [
  ['junit', ({ text }) => /^\s*</.test(text) && /<(?:\w+:)?test(?:case|suite)s?\b/i.test(text)],
  ['workflow-runs', (file, json) => json !== undefined && readWorkflowRuns(json, file.name) !== null],
  ['npm-audit', ({ text }) => isNpmAudit(splitJsonValues(text).values)],
  ['osv', (_, json) => json !== undefined && readOsv(json) !== null],
  ['vulnerability-report', ({ text }) => readAuditReport(splitJsonValues(text)) !== null],
  ['package-lock', (_, json) => readLockfile(json) !== null],
  ['deploy', (file, json) => readDeploy(parseJsonOrYaml(file, json)) !== null],
  ['costs', ({ text }, json) => readOwnSpending(json) !== null || (COST_PATTERN.test(text) && isSeries(text, json))],
  ['series', ({ text }, json) => isSeries(text, json)],
  ['git-log', ({ text }) => readCommits(text) !== null],
  ['test-log', (file, json) => json === undefined && readLog(file) !== null],
];

const COST_PATTERN = /\p{Sc}|cost|spend|spent|charge|billing|price|kosten|betrag/iu;

function isSeries(text: string, json: unknown): boolean {
  if (json !== undefined) return parsePrometheusSeries(json) !== null;
  return parseTable(text)?.columns.some(({ type }) => type === 'number') ?? false;
}

const isNpmAudit = (values: readonly unknown[]): boolean => (readNpmAudit(values[0]) ?? readYarnAudit(values)) !== null;

export function detectFormat(file: InputFile): string | null {
  const json = parseJsonOrUndefined(file.text);
  return FORMATS.find(([, is]) => is(file, json))?.[0] ?? null;
}
