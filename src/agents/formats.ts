import { parseJsonOrUndefined } from '../domain/text/json.js';
import { readCommits } from './ci-health/commits.js';
import { readLog } from './ci-health/log.js';
import { readWorkflowRuns } from './ci-health/workflow-runs.js';
import { readOwnSpending } from './cost-monitoring/budget.js';
import { readLockfile } from './dependency-triage/lock.js';
import { readNpmAudit } from './dependency-triage/npm-audit.js';
import { readOsv } from './dependency-triage/osv.js';
import { readYarnAudit } from './dependency-triage/yarn-audit.js';
import { parseJsonOrYaml, readDeploy } from './deploy-verification/deploy.js';
import { extractJson, type InputFile } from './input-file.js';
import { parsePrometheusSeries } from './series/prometheus.js';
import { parseSeriesTable } from './series/table.js';

/** Format detectors, most reliable first. Triggers refer to these format names. */
const FORMATS: readonly (readonly [format: string, (file: InputFile, json: unknown) => boolean])[] = [
  ['junit', ({ text }) => /^\s*</.test(text) && /<(?:\w+:)?testcase\b/i.test(text)],
  ['workflow-runs', (file, json) => json !== undefined && readWorkflowRuns(json, file.name) !== null],
  ['npm-audit', ({ text }, json) => readNpmAudit(json ?? extractJson(text) ?? readYarnAudit(text)) !== null],
  ['osv', (_, json) => json !== undefined && readOsv(json) !== null],
  ['package-lock', (_, json) => readLockfile(json) !== null],
  ['deploy', (file, json) => readDeploy(parseJsonOrYaml(file, json)) !== null],
  ['costs', ({ text }, json) => readOwnSpending(json) !== null || (COST_PATTERN.test(text) && isSeries(text, json))],
  ['series', ({ text }, json) => isSeries(text, json)],
  ['git-log', ({ text }) => readCommits(text) !== null],
  ['test-log', (file, json) => json === undefined && readLog(file) !== null],
];

const COST_PATTERN = /cost|spend|spent|charge|billing|price|kosten|betrag/i;

function isSeries(text: string, json: unknown): boolean {
  const table = json === undefined ? parseSeriesTable(text) : null;
  return parsePrometheusSeries(json) !== null || (table !== null && 'series' in table);
}

/** Detects the format of a file. Returns `null` if no agent can read it. */
export function detectFormat(file: InputFile): string | null {
  const json = parseJsonOrUndefined(file.text);
  return FORMATS.find(([, is]) => is(file, json))?.[0] ?? null;
}
