import * as z from 'zod';
import { toOneLine } from '../../domain/text/plain-text.js';
import { groupBy } from '../../util/group-by.js';
import { sum } from '../series/series.js';
import {
  type Advisory,
  type AuditReport,
  checkTotal,
  createAdvisory,
  extractAdvisoryId,
  listLowerBounds,
  listUpperBounds,
  parseSeverity,
  type SuggestedFix,
} from './advisory.js';

const Text = z
  .string()
  .nullish()
  .transform((text) => text ?? '');

const Via = z.object({
  source: z.union([z.string(), z.number()]).optional(),
  name: z.string(),
  title: Text,
  url: Text,
  severity: z.string().optional(),
  range: z.string().default('*'),
});

/** Output of `npm audit --json` since npm 7. */
const AuditReportV2Schema = z.object({
  auditReportVersion: z.literal([2, '2']),
  vulnerabilities: z.record(
    z.string(),
    z.object({
      name: z.string(),
      severity: z.string(),
      // A string means that the package is vulnerable only through the named dependency, which has its own entry.
      via: z.array(z.union([z.string(), Via])),
      fixAvailable: z
        .union([
          z.boolean(),
          z.object({ name: z.string(), version: z.string(), isSemVerMajor: z.boolean().default(false) }),
        ])
        .default(false),
    }),
  ),
});

/** Audit output of npm 6, pnpm, and Yarn 2 and 3. */
const AuditReportV1Schema = z.object({
  actions: z
    .array(
      z.object({
        action: z.string(),
        module: z.string().default(''),
        target: z.string().nullish(),
        isMajor: z.boolean().default(false),
        resolves: z.array(z.object({ id: z.union([z.string(), z.number()]), dev: z.boolean().default(false) })),
      }),
    )
    .default([]),
  advisories: z.record(
    z.string(),
    z.object({
      id: z.union([z.string(), z.number()]),
      title: Text,
      module_name: z.string(),
      severity: z.string(),
      url: Text,
      vulnerable_versions: z.string().default('*'),
      patched_versions: Text,
      findings: z
        .array(z.object({ version: z.string(), paths: z.array(z.string()).default([]), dev: z.boolean().optional() }))
        .default([]),
    }),
  ),
});

/** Output of npm when it fails to produce a report. */
const Failure = z.object({
  error: z.object({ code: z.string().nullish(), summary: z.string().nullish(), message: z.string().nullish() }),
  message: z.string().nullish(),
});

const Metadata = z.object({
  metadata: z.object({
    vulnerabilities: z.record(z.string(), z.number()),
    dependencies: z.union([z.number(), z.object({ total: z.number() })]).optional(),
    totalDependencies: z.number().optional(),
  }),
});

/** Parses the output of `npm audit --json` and of tools that share its format. Returns `null` for any other JSON. */
export function readNpmAudit(json: unknown): AuditReport | null {
  const newer = AuditReportV2Schema.safeParse(json);
  if (newer.success) {
    const { vulnerabilities } = newer.data;
    const entries = Object.values(vulnerabilities);
    const advisories = entries.flatMap(parseV2Vulnerability);
    const isExplained = (via: unknown) =>
      typeof via !== 'string' || (advisories.length > 0 && Object.hasOwn(vulnerabilities, via));
    const unexplained = entries
      .filter(({ via }) => !via.some(isExplained))
      .map(({ name }) => `the report lists ${toOneLine(name, 80)} without an advisory`);
    return { kind: 'audit', advisories, gaps: [...unexplained, ...checkMetadata(json, entries.length)] };
  }
  const older = AuditReportV1Schema.safeParse(json);
  if (older.success) return parseV1Report(older.data, json);
  const failure = Failure.safeParse(json);
  return failure.success
    ? { kind: 'audit', advisories: [], gaps: [`npm produced no report: ${describeFailure(failure.data)}`] }
    : null;
}

function checkMetadata(json: unknown, listed: number): string[] {
  const { metadata } = Metadata.safeParse(json).data ?? {};
  if (!metadata) return [];
  const { total, ...bySeverity } = metadata.vulnerabilities;
  const audited = typeof metadata.dependencies === 'object' ? metadata.dependencies.total : metadata.totalDependencies;
  return [
    ...checkTotal(total ?? sum(Object.values(bySeverity)), listed),
    ...(audited === 0 && listed === 0 ? ['no package was audited'] : []),
  ];
}

const describeFailure = ({ error, message }: z.infer<typeof Failure>): string =>
  toOneLine(
    [error.code, error.summary || error.message || message].filter(Boolean).join(' ') || 'no reason given',
    200,
  );

type V2Vulnerability = z.infer<typeof AuditReportV2Schema>['vulnerabilities'][string];

const parseV2Vulnerability = ({ via, fixAvailable }: V2Vulnerability): Advisory[] =>
  via.flatMap((one) =>
    typeof one === 'string'
      ? []
      : createAdvisory({
          id: extractAdvisoryId(one.url) ?? `${one.source ?? one.url}`,
          title: one.title,
          severity: parseSeverity(one.severity),
          package: one.name,
          ecosystem: 'npm',
          vulnerable: one.range,
          fixed: listUpperBounds(one.range),
          advice: parseV2Fix(fixAvailable),
        }),
  );

function parseV2Fix(fix: V2Vulnerability['fixAvailable']): SuggestedFix {
  if (typeof fix === 'boolean') return { kind: fix ? 'update' : 'none' };
  return { kind: 'install', what: `${fix.name}@${fix.version}`, isBreaking: fix.isSemVerMajor };
}

type AuditReportV1 = z.infer<typeof AuditReportV1Schema>;

function parseV1Report({ actions, advisories }: AuditReportV1, json: unknown): AuditReport {
  const resolutions = groupBy(
    actions.flatMap((action) => action.resolves.map((one) => ({ ...one, action }))),
    ({ id }) => `${id}`,
  );
  const entries = Object.values(advisories);
  const parsed = entries.map((one) => {
    const own = resolutions.get(`${one.id}`) ?? [];
    const scopes = own.length > 0 ? own.map(({ dev }) => dev) : one.findings.map(({ dev }) => dev);
    return createAdvisory({
      id: extractAdvisoryId(one.url) ?? `${one.id}`,
      title: one.title,
      severity: parseSeverity(one.severity),
      package: one.module_name,
      ecosystem: 'npm',
      versions: one.findings.map(({ version }) => version),
      vulnerable: one.vulnerable_versions,
      fixed: listLowerBounds(one.patched_versions),
      isDev: scopes.length === 0 || scopes.includes(undefined) ? null : scopes.every(Boolean),
      chain:
        one.findings[0]?.paths[0]
          ?.split('>')
          .map((part) => part.trim())
          .filter((part) => part !== '.') ?? null,
      advice: own[0] ? parseV1Fix(own[0].action) : null,
    });
  });
  // pnpm's dependency paths start with `.`, the project itself. A pnpm project has no `package-lock.json`, so use the
  // kind `scan`, which makes Medic take the installed versions from the report.
  const isPnpm = entries.some(({ findings }) => findings.some(({ paths }) => /^\. ?>/.test(paths[0] ?? '')));
  // The totals in this format count dependency paths, so they cannot be compared with the number of advisories. Report
  // missing advisories only if the total is above zero and none were parsed.
  return {
    kind: isPnpm ? 'scan' : 'audit',
    advisories: parsed,
    gaps: checkMetadata(json, parsed.length > 0 ? Infinity : 0),
  };
}

/** Converts an entry of npm's `actions` list to a fix. Returns `null` for `review`, which has no automatic fix. */
function parseV1Fix({ action, module, target, isMajor }: AuditReportV1['actions'][number]): SuggestedFix | null {
  if (action === 'install' && target) return { kind: 'install', what: `${module}@${target}`, isBreaking: isMajor };
  return action === 'update' ? { kind: 'update' } : null;
}
