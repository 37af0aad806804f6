import * as z from 'zod';
import { toOneLine } from '../../domain/text/plain-text.js';
import {
  type Advisory,
  type AuditReport,
  extractAdvisoryId,
  parseSeverity,
  type Severity,
  severityFromScore,
} from './advisory.js';

const Event = z.object({
  introduced: z.string().optional(),
  fixed: z.string().optional(),
  last_affected: z.string().optional(),
});

const Affected = z.object({
  package: z.object({ name: z.string(), ecosystem: z.string() }).optional(),
  ranges: z.array(z.object({ type: z.string().default(''), events: z.array(Event).default([]) })).default([]),
  versions: z.array(z.string()).default([]),
});

/** One OSV record, as published by osv.dev and GitHub's advisory database. */
const OsvRecordSchema = z.object({
  id: z.string(),
  withdrawn: z.string().nullish(),
  aliases: z.array(z.string()).nullish(),
  summary: z.string().nullish(),
  details: z.string().nullish(),
  affected: z.array(Affected).default([]),
  database_specific: z.object({ severity: z.string().nullish() }).nullish(),
});
type OsvRecord = z.infer<typeof OsvRecordSchema>;

/** Output of `osv-scanner --format json`. */
const Scan = z.looseObject({
  results: z
    .array(
      z.object({
        packages: z.array(
          z.object({
            package: z.object({ name: z.string(), version: z.string().default(''), ecosystem: z.string().default('') }),
            dependency_groups: z.array(z.string()).nullish(),
            vulnerabilities: z.array(OsvRecordSchema).default([]),
            groups: z.array(z.object({ ids: z.array(z.string()), max_severity: z.string().nullish() })).nullish(),
          }),
        ),
      }),
    )
    // `null` means that the scan found nothing.
    .nullable(),
});

const OsvRecordListSchema = z.union([
  z.object({ vulns: z.array(OsvRecordSchema) }).transform(({ vulns }) => vulns),
  z.array(OsvRecordSchema.extend({ affected: z.array(Affected) })).min(1),
  OsvRecordSchema.extend({ affected: z.array(Affected).min(1) }).transform((one) => [one]),
]);

/** Reads a scan, or raw OSV records that must still be matched against a lock file. */
export function readOsv(json: unknown): AuditReport | null {
  const { data: scan } = Scan.safeParse(json);
  if (scan && (scan.results?.length || Object.keys(scan).every((key) => SCAN_KEY.test(key)))) {
    const packages = (scan.results ?? []).flatMap((result) => result.packages);
    const unlisted = packages.filter(({ groups, vulnerabilities }) => groups?.length && vulnerabilities.length === 0);
    const gaps = unlisted.map((one) => `the report lists ${toOneLine(one.package.name, 80)} without an advisory`);
    return { kind: 'scan', advisories: packages.flatMap(parseScannedPackage), gaps };
  }
  const { data: records } = OsvRecordListSchema.safeParse(json);
  if (!records) return null;
  const unmatchable = records.filter((record) => isActive(record) && parseRecord(record).length === 0);
  return {
    kind: 'records',
    advisories: records.flatMap(parseRecord),
    gaps: unmatchable.map(({ id }) => `${toOneLine(id, 80)} names no package`),
  };
}

/** Matches osv-scanner's top-level keys, which distinguish its empty `results` list from that of another tool. */
const SCAN_KEY = /^(?:results|experimental_\w+|image_metadata|license_summary)$/;

type ScannedPackage = NonNullable<z.infer<typeof Scan>['results']>[number]['packages'][number];

function parseScannedPackage({
  package: found,
  dependency_groups: groups,
  vulnerabilities,
  groups: scored,
}: ScannedPackage): Advisory[] {
  return vulnerabilities.filter(isActive).map((record) => {
    const score = Number(scored?.find(({ ids }) => ids.includes(record.id))?.max_severity || Number.NaN);
    const affected = record.affected.filter((one) => one.package?.name === found.name);
    return {
      ...buildAdvisoryFields(record, affected, Number.isNaN(score) ? null : severityFromScore(score)),
      package: found.name,
      ecosystem: found.ecosystem,
      versions: found.version === '' ? [] : [found.version],
      isDev: groups ? groups.length > 0 && groups.every((group) => /^(?:dev|test)/i.test(group)) : null,
    };
  });
}

const parseRecord = (record: OsvRecord): Advisory[] =>
  isActive(record)
    ? record.affected.flatMap((one) =>
        one.package
          ? {
              ...buildAdvisoryFields(record, [one], null),
              package: one.package.name,
              ecosystem: one.package.ecosystem,
              versions: [],
              isDev: null,
            }
          : [],
      )
    : [];

const isActive = ({ withdrawn }: OsvRecord): boolean => !withdrawn;

type Affected = z.infer<typeof Affected>;

function buildAdvisoryFields(record: OsvRecord, affected: readonly Affected[], scored: Severity | null) {
  const events = affected.flatMap(({ ranges }) =>
    ranges.filter(({ type }) => type !== 'GIT').flatMap((range) => range.events),
  );
  const title = record.summary || record.details?.split('\n')[0] || record.id;
  return {
    id: extractAdvisoryId(record.id, ...(record.aliases ?? [])) ?? record.id,
    title: toOneLine(title, 160),
    severity: scored ?? parseSeverity(record.database_specific?.severity),
    vulnerable: toNpmRange(affected),
    fixed: events.flatMap(({ fixed }) => fixed ?? []),
    chain: null,
    advice: null,
  };
}

/** Converts the affected versions to an npm range, such as `>=1.0.0 <1.2.3 || 2.0.0`. */
function toNpmRange(affected: readonly Affected[]): string | null {
  const parts: string[] = [];
  for (const { ranges, versions } of affected) {
    for (const { events } of ranges.filter(({ type }) => type !== 'GIT')) {
      let from: string | null = null;
      for (const { introduced, fixed, last_affected: last } of events) {
        if (introduced !== undefined) from = introduced === '0' ? '0.0.0-0' : introduced;
        if (from !== null && (fixed ?? last)) parts.push(`>=${from} ${fixed ? `<${fixed}` : `<=${last}`}`);
        if (fixed ?? last) from = null;
      }
      if (from !== null) parts.push(`>=${from}`);
    }
    parts.push(...versions);
  }
  return parts.length > 0 ? parts.join(' || ') : null;
}
