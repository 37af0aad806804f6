import * as z from 'zod';
import { toOneLine } from '../../domain/text/plain-text.js';
import {
  type AuditReport,
  checkTotal,
  createAdvisory,
  extractAdvisoryId,
  listLowerBounds,
  parseSeverity,
} from './advisory.js';

const TrivyResult = z.looseObject({
  Target: z.string(),
  Class: z.string().optional(),
  Type: z.string().default(''),
  Vulnerabilities: z
    .array(
      z.object({
        VulnerabilityID: z.string(),
        PkgName: z.string(),
        InstalledVersion: z.string().optional(),
        FixedVersion: z.string().default(''),
        Severity: z.string().optional(),
        Title: z.string().optional(),
      }),
    )
    .nullish(),
});

const TrivyReport = z.union([
  z
    .object({ SchemaVersion: z.literal(2), Results: z.array(TrivyResult).nullish() })
    .transform(({ Results }) => Results ?? []),
  z.array(TrivyResult).min(1),
]);

const EndOfLifeScan = z.object({ Metadata: z.object({ OS: z.object({ EOSL: z.literal(true) }) }) });

/** Keys that are parsed or purely informational. Any other may contain problems that Medic does not read. */
const TRIVY_DETAIL_KEY = /^(?:Target|Class|Type|Packages|Vulnerabilities|MisconfSummary|Licenses|CustomResources)$/;

const TRIVY_TYPES: Readonly<Record<string, readonly string[]>> = {
  npm: ['npm', 'yarn', 'pnpm', 'bun', 'node-pkg'],
  'crates.io': ['cargo', 'rustbinary'],
  Go: ['gomod', 'gobinary'],
  PyPI: ['pip', 'pipenv', 'poetry', 'uv', 'python-pkg'],
};

/** Parses the output of `trivy --format json`. Returns `null` for any other JSON. */
export function readTrivy(json: unknown): AuditReport | null {
  const { data: results } = TrivyReport.safeParse(json);
  if (!results) return null;
  const advisories = results.flatMap(({ Type, Vulnerabilities }) =>
    (Vulnerabilities ?? []).map((one) =>
      createAdvisory({
        id: one.VulnerabilityID,
        title: one.Title ?? one.VulnerabilityID,
        severity: parseSeverity(one.Severity),
        package: one.PkgName,
        ecosystem: Type,
        versions: one.InstalledVersion ? [one.InstalledVersion] : [],
        fixed: one.FixedVersion.split(',').flatMap((version) => version.replace(/^[\s>=~^]+/, '') || []),
      }),
    ),
  );
  const unread = new Set(
    results.flatMap((result) => Object.keys(result).filter((key) => !TRIVY_DETAIL_KEY.test(key) && result[key])),
  );
  const hasPackages = results.some(({ Class }) => Class === undefined || Class.endsWith('-pkgs'));
  const gaps = [...unread].map(
    (key) => `the report also lists \`${toOneLine(key, 40)}\`, which this agent does not assess`,
  );
  if (EndOfLifeScan.safeParse(json).success)
    gaps.push('the operating system is no longer supported, so its new vulnerabilities are not reported');
  const ecosystems = Object.keys(TRIVY_TYPES).filter((name) =>
    results.some(({ Type }) => TRIVY_TYPES[name]?.includes(Type)),
  );
  return { kind: 'scan', ecosystems, advisories, gaps: hasPackages ? gaps : ['Trivy scanned no packages', ...gaps] };
}

const PipDependency = z.union([
  z.object({
    name: z.string(),
    version: z.string(),
    vulns: z.array(
      z.object({
        id: z.string(),
        fix_versions: z.array(z.string()).default([]),
        aliases: z.array(z.string()).default([]),
        description: z.string().optional(),
      }),
    ),
  }),
  z.object({ name: z.string(), skip_reason: z.string() }),
]);

const PipReport = z.union([
  z.object({ dependencies: z.array(PipDependency) }).transform(({ dependencies }) => dependencies),
  z.array(PipDependency).min(1),
]);

/** Parses the output of `pip-audit --format json`. Returns `null` for any other JSON. */
export function readPipAudit(json: unknown): AuditReport | null {
  const { data: dependencies } = PipReport.safeParse(json);
  if (!dependencies) return null;
  const advisories = dependencies
    .filter((dependency) => 'vulns' in dependency)
    .flatMap(({ name, version, vulns }) =>
      vulns.map(({ id, aliases, description, fix_versions: fixed }) =>
        createAdvisory({
          id: extractAdvisoryId(id, ...aliases) ?? id,
          title: description ?? id,
          package: name,
          ecosystem: 'PyPI',
          versions: [version],
          fixed,
        }),
      ),
    );
  const skipped = dependencies.flatMap((one) =>
    'skip_reason' in one ? toOneLine(`${one.name} was skipped: ${one.skip_reason}`, 200) : [],
  );
  return { kind: 'scan', advisories, gaps: dependencies.length === 0 ? ['no package was audited'] : skipped };
}

const CargoVulnerability = z.object({
  advisory: z.object({ id: z.string(), title: z.string().default('') }),
  versions: z.object({ patched: z.array(z.string()) }).nullish(),
  package: z.object({ name: z.string(), version: z.string() }),
});

const CargoReport = z.object({
  vulnerabilities: z.object({ found: z.boolean(), count: z.number(), list: z.array(CargoVulnerability) }),
});

/** Parses the output of `cargo audit --json`, without its warnings. Returns `null` for any other JSON. */
export function readCargoAudit(json: unknown): AuditReport | null {
  const { data } = CargoReport.safeParse(json);
  if (!data) return null;
  const { found, count, list } = data.vulnerabilities;
  const advisories = list.map(({ advisory, versions, package: crate }) =>
    createAdvisory({
      ...advisory,
      package: crate.name,
      ecosystem: 'crates.io',
      versions: [crate.version],
      fixed: versions?.patched.flatMap(listLowerBounds) ?? [],
    }),
  );
  return { kind: 'scan', advisories, gaps: checkTotal(Math.max(count, Number(found)), list.length) };
}
