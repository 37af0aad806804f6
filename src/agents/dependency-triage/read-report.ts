import type { AuditReport } from './advisory.js';
import { readGovulncheck } from './govulncheck.js';
import type { JsonValues } from './json-values.js';
import { readNpmAudit } from './npm-audit.js';
import { readOsv } from './osv.js';
import { readCargoAudit, readPipAudit, readTrivy } from './scanners.js';
import { readYarnAudit } from './yarn-audit.js';

const limitTo = (ecosystem: string, report: AuditReport | null): AuditReport | null =>
  report && { ...report, ecosystems: [ecosystem] };

const readDocument = (json: unknown): AuditReport | null =>
  limitTo('npm', readNpmAudit(json)) ??
  readOsv(json) ??
  readTrivy(json) ??
  limitTo('PyPI', readPipAudit(json)) ??
  limitTo('crates.io', readCargoAudit(json));

export function readAuditReport({ values, isComplete }: JsonValues): AuditReport | null {
  const report =
    limitTo('npm', readYarnAudit(values)) ?? limitTo('Go', readGovulncheck(values)) ?? readDocuments(values);
  return report && !isComplete
    ? { ...report, gaps: ['part of the JSON is truncated or invalid', ...report.gaps] }
    : report;
}

/** Reads one report, or several that were appended to the same file. */
function readDocuments(values: readonly unknown[]): AuditReport | null {
  const reports = values.flatMap((json) => readDocument(json) ?? []);
  const [first] = reports;
  if (!first || values.length === 1) return first ?? null;
  return {
    // Concatenated reports may come from different projects, so no single lock file applies to them. The kind `scan`
    // makes Medic take the installed versions from the reports instead.
    kind: reports.every(({ kind }) => kind === 'records') ? 'records' : 'scan',
    ecosystems: reports.every(({ ecosystems }) => ecosystems)
      ? reports.flatMap(({ ecosystems = [] }) => ecosystems)
      : undefined,
    advisories: reports.flatMap(({ advisories }) => advisories),
    gaps: [
      ...reports.flatMap(({ gaps }) => gaps),
      ...(reports.length < values.length ? ['part of the JSON is not in a known report format'] : []),
    ],
  };
}
