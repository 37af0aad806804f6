import * as z from 'zod';
import { toOneLine } from '../../domain/text/plain-text.js';
import { type Advisory, extractAdvisoryId, parseSeverity, type SuggestedFix } from './advisory.js';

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

/** Audit output of npm 6 and pnpm. */
const AuditReportV1Schema = z.object({
  actions: z
    .array(
      z.object({
        action: z.string(),
        module: z.string(),
        target: z.string().optional(),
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
      patched_versions: z.string().default(''),
      findings: z.array(z.object({ version: z.string(), paths: z.array(z.string()) })).default([]),
    }),
  ),
});

/** Output of npm when it fails to produce a report. */
const Failure = z.object({
  error: z.object({ code: z.string().nullish(), summary: z.string().nullish() }),
  message: z.string().nullish(),
});

/**
 * Returns the advisories in an npm audit report, or the reason why npm produced none. Returns `null` if the JSON is not
 * npm audit output.
 */
export function readNpmAudit(json: unknown): readonly Advisory[] | { readonly gap: string } | null {
  const newer = AuditReportV2Schema.safeParse(json);
  if (newer.success) return Object.values(newer.data.vulnerabilities).flatMap(parseV2Vulnerability);
  const older = AuditReportV1Schema.safeParse(json);
  if (older.success) return Object.values(older.data.advisories).map((one) => parseV1Advisory(one, older.data.actions));
  const failure = Failure.safeParse(json);
  return failure.success ? { gap: `npm produced no report: ${describeFailure(failure.data)}` } : null;
}

const describeFailure = ({ error, message }: z.infer<typeof Failure>): string =>
  toOneLine([error.code, error.summary || message].filter(Boolean).join(' ') || 'no reason given', 200);

function parseV2Vulnerability({
  via,
  fixAvailable,
}: z.infer<typeof AuditReportV2Schema>['vulnerabilities'][string]): Advisory[] {
  return via.flatMap((one) => {
    if (typeof one === 'string') return [];
    return {
      id: extractAdvisoryId(one.url) ?? `${one.source ?? one.url}`,
      title: toOneLine(one.title, 160),
      severity: parseSeverity(one.severity),
      package: one.name,
      ecosystem: 'npm',
      versions: [],
      vulnerable: one.range,
      fixed: [],
      isDev: null,
      chain: null,
      advice: parseV2Fix(fixAvailable),
    };
  });
}

function parseV2Fix(fix: z.infer<typeof AuditReportV2Schema>['vulnerabilities'][string]['fixAvailable']): SuggestedFix {
  if (typeof fix === 'boolean') return { kind: fix ? 'update' : 'none' };
  return { kind: 'install', what: `${fix.name}@${fix.version}`, isBreaking: fix.isSemVerMajor };
}

type AuditReportV1 = z.infer<typeof AuditReportV1Schema>;

function parseV1Advisory(one: AuditReportV1['advisories'][string], actions: AuditReportV1['actions']): Advisory {
  const action = actions.find(({ resolves }) => resolves.some(({ id }) => `${id}` === `${one.id}`));
  const path = one.findings[0]?.paths[0]?.split('>');
  return {
    id: extractAdvisoryId(one.url) ?? `${one.id}`,
    title: toOneLine(one.title, 160),
    severity: parseSeverity(one.severity),
    package: one.module_name,
    ecosystem: 'npm',
    versions: one.findings.map(({ version }) => version),
    vulnerable: one.vulnerable_versions,
    fixed: listLowerBounds(one.patched_versions),
    isDev: action?.resolves.every(({ id, dev }) => `${id}` !== `${one.id}` || dev) ?? null,
    // pnpm starts each path with the project itself.
    chain: path?.filter((part) => part !== '.') ?? null,
    advice: action ? parseV1Fix(action) : null,
  };
}

function parseV1Fix({ action, module, target, isMajor }: AuditReportV1['actions'][number]): SuggestedFix {
  if (action === 'install' && target) return { kind: 'install', what: `${module}@${target}`, isBreaking: isMajor };
  return { kind: action === 'update' ? 'update' : 'none' };
}

/**
 * Returns the lower bounds of a range of patched versions. For example, `>=2.6.9 <3.0.0 || >=3.1.0` gives `2.6.9` and
 * `3.1.0`. The range `<0.0.0` means that there is no fix, and gives an empty list.
 */
const listLowerBounds = (range: string): string[] =>
  range
    .split('||')
    .flatMap((part) => /(?:>=|\^|~|=)?\s*v?(\d+\.\d+\.\d+[\w.+-]*)/.exec(part.replace(/<\s*\S+/g, ''))?.[1] ?? []);
