import * as z from 'zod';
import { oneLine } from '../../domain/text/plain-text.js';
import { type Advice, type Advisory, nameIn, parseSeverity } from './advisory.js';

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
const Report2 = z.object({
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
const Report1 = z.object({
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
  const newer = Report2.safeParse(json);
  if (newer.success) return Object.values(newer.data.vulnerabilities).flatMap(ofNewer);
  const older = Report1.safeParse(json);
  if (older.success) return Object.values(older.data.advisories).map((one) => ofOlder(one, older.data.actions));
  const failure = Failure.safeParse(json);
  return failure.success ? { gap: `npm made no report: ${whyFailed(failure.data)}` } : null;
}

const whyFailed = ({ error, message }: z.infer<typeof Failure>): string =>
  oneLine([error.code, error.summary || message].filter(Boolean).join(' ') || 'it does not say why', 200);

function ofNewer({ via, fixAvailable }: z.infer<typeof Report2>['vulnerabilities'][string]): Advisory[] {
  return via.flatMap((one) => {
    if (typeof one === 'string') return [];
    return {
      ...{
        id: nameIn(one.url) ?? `${one.source ?? one.url}`,
        title: oneLine(one.title, 160),
        severity: parseSeverity(one.severity),
      },
      ...{
        package: one.name,
        ecosystem: 'npm',
        versions: [],
        vulnerable: one.range,
        fixed: [],
        isDev: null,
        chain: null,
      },
      advice: parseV2Fix(fixAvailable),
    };
  });
}

function parseV2Fix(fix: z.infer<typeof Report2>['vulnerabilities'][string]['fixAvailable']): Advice {
  if (typeof fix === 'boolean') return { kind: fix ? 'update' : 'none' };
  return { kind: 'install', what: `${fix.name}@${fix.version}`, isBreaking: fix.isSemVerMajor };
}

type Older = z.infer<typeof Report1>;

function ofOlder(one: Older['advisories'][string], actions: Older['actions']): Advisory {
  const action = actions.find(({ resolves }) => resolves.some(({ id }) => `${id}` === `${one.id}`));
  const path = one.findings[0]?.paths[0]?.split('>');
  return {
    ...{ id: nameIn(one.url) ?? `${one.id}`, title: oneLine(one.title, 160), severity: parseSeverity(one.severity) },
    ...{ package: one.module_name, ecosystem: 'npm', versions: one.findings.map(({ version }) => version) },
    ...{ vulnerable: one.vulnerable_versions, fixed: listLowerBounds(one.patched_versions) },
    isDev: action?.resolves.every(({ id, dev }) => `${id}` !== `${one.id}` || dev) ?? null,
    // pnpm starts each path with the project itself.
    chain: path?.filter((part) => part !== '.') ?? null,
    advice: action ? olderAdvice(action) : null,
  };
}

function olderAdvice({ action, module, target, isMajor }: Older['actions'][number]): Advice {
  if (action === 'install' && target) return { kind: 'install', what: `${module}@${target}`, isBreaking: isMajor };
  return { kind: action === 'update' ? 'update' : 'none' };
}

/**
 * Returns the lower bounds of a range. For example, `>=2.6.9 <3.0.0 || >=3.1.0` gives `2.6.9` and `3.1.0`. `<0.0.0`
 * means that there is no fix.
 */
const listLowerBounds = (range: string): string[] =>
  range
    .split('||')
    .flatMap((part) => /(?:>=|\^|~|=)?\s*v?(\d+\.\d+\.\d+[\w.+-]*)/.exec(part.replace(/<\s*\S+/g, ''))?.[1] ?? []);
