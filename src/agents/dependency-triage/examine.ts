import semver from 'semver';
import { type AgentReport, type Finding, truncateLines } from '../../domain/agents/agent-report.js';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { extractJson, getJsonParseError, type InputFile } from '../input-file.js';
import { type Advisory, SEVERITIES, type Severity } from './advisory.js';
import { choosePackageFix, type PackageFix, type VulnerablePackage } from './fix.js';
import { findDependencyPath, type Lockfile, listDependents, readLockfile } from './lock.js';
import { readNpmAudit } from './npm-audit.js';
import { readOsv } from './osv.js';
import { readYarnAudit } from './yarn-audit.js';

/** One vulnerable package, with its dependency path and its fix. */
interface TriagedPackage extends VulnerablePackage {
  readonly reach: 'production' | 'development' | 'unknown';
  readonly chain: readonly string[];
  readonly packageFix: PackageFix;
}

/** Analyses vulnerability reports and determines which packages matter, how to fix them, and in which order. */
export function examineDependencies(inputFiles: readonly InputFile[]): AgentReport {
  const read = readAll(inputFiles);
  const cases = groupByPackage(read.advisories, read.lock)
    .map((vulnerablePackage) => triagePackage(vulnerablePackage, read.lock))
    .sort(byUrgency);
  const verdict = decideVerdict(read, cases);
  return {
    verdict,
    gaps: read.gaps,
    findings: cases.map(buildFinding),
    plan: buildPlan(cases),
    needs: verdict === 'clean' ? 'nobody' : 'person',
    summary: `${verdict}: ${buildSummary(read, cases)}`,
  };
}

interface ParsedInputs {
  readonly advisories: readonly Advisory[];
  readonly lock: Lockfile | null;
  readonly reports: number;
  readonly gaps: readonly string[];
}

function readAll(inputFiles: readonly InputFile[]): ParsedInputs {
  let read: ParsedInputs = { advisories: [], lock: null, reports: 0, gaps: [] };
  for (const { name, text } of inputFiles) {
    const json = extractJson(text) ?? readYarnAudit(text);
    const found = readNpmAudit(json) ?? readOsv(json);
    const lock = found ? null : readLockfile(json);
    if (lock && read.lock)
      read = { ...read, gaps: [...read.gaps, `${name}: only one lock file can be read at a time`] };
    else if (lock) read = { ...read, lock };
    else if (found && !('gap' in found))
      read = { ...read, reports: read.reports + 1, advisories: [...read.advisories, ...found] };
    else
      read = {
        ...read,
        gaps: [...read.gaps, `${name}: ${found?.gap ?? getJsonParseError(text) ?? UNKNOWN_FORMAT_MESSAGE}`],
      };
  }
  return read;
}

const UNKNOWN_FORMAT_MESSAGE = 'not an `npm audit --json` report, an OSV report or a package-lock.json';

/** Groups advisories by package and installed version, merging duplicate reports of one vulnerability. */
function groupByPackage(advisories: readonly Advisory[], lock: Lockfile | null): VulnerablePackage[] {
  const ills = new Map<string, VulnerablePackage>();
  for (const advisory of advisories)
    for (const version of listAffectedVersions(advisory, lock)) {
      const { package: name, ecosystem } = advisory;
      const key = JSON.stringify([ecosystem, name, version]);
      const known = ills.get(key)?.advisories ?? [];
      const same = known.find(({ id }) => id === advisory.id);
      const merged = same
        ? known.map((one) => (one === same ? mergeAdvisories(one, advisory) : one))
        : [...known, advisory];
      ills.set(key, { name, ecosystem, version, advisories: merged });
    }
  return [...ills.values()];
}

const mergeAdvisories = (a: Advisory, b: Advisory): Advisory => ({
  ...a,
  severity: a.severity === 'unknown' ? b.severity : a.severity,
  fixed: [...new Set([...a.fixed, ...b.fixed])],
  isDev: a.isDev ?? b.isDev,
  chain: a.chain ?? b.chain,
  advice: a.advice ?? b.advice,
});

/**
 * Returns the affected installed versions. The lock file is authoritative, and the report is used only as a fallback.
 */
function listAffectedVersions(
  { package: name, ecosystem, versions, vulnerable }: Advisory,
  lock: Lockfile | null,
): (string | null)[] {
  if (!lock || ecosystem !== 'npm') return versions.length > 0 ? [...new Set(versions)] : [null];
  const installed = lock.packages.filter((one) => one.name === name).map(({ version }) => version);
  const isVulnerable = (version: string) => semver.satisfies(version, vulnerable ?? '*', { includePrerelease: true });
  return [...new Set(installed.filter(isVulnerable))];
}

function triagePackage(vulnerablePackage: VulnerablePackage, lock: Lockfile | null): TriagedPackage {
  const lockEntries =
    lock?.packages.filter(
      ({ name, version }) => name === vulnerablePackage.name && version === vulnerablePackage.version,
    ) ?? [];
  const used = lockEntries.find(({ isDev }) => !isDev) ?? lockEntries[0];
  const reportedIsDev = vulnerablePackage.advisories.find(({ isDev }) => isDev !== null)?.isDev;
  const isDev = used?.isDev ?? reportedIsDev;
  const dependencyPath = lock && used ? findDependencyPath(lock, used).map(({ name }) => name) : null;
  const chain = dependencyPath ?? vulnerablePackage.advisories.find((one) => one.chain)?.chain ?? [];
  const reach = isDev === undefined || isDev === null ? 'unknown' : isDev ? 'development' : 'production';
  const isOwn = lockEntries.some(({ path }) => path === `node_modules/${vulnerablePackage.name}`);
  const held = lock && {
    users: lockEntries.flatMap((lockEntry) => listDependents(lock, lockEntry)),
    own: (isOwn && lock.root?.[vulnerablePackage.name]) || null,
  };
  return { ...vulnerablePackage, reach, chain, packageFix: choosePackageFix(vulnerablePackage, { chain, lock: held }) };
}

const getWorstSeverity = ({ advisories }: VulnerablePackage): Severity =>
  SEVERITIES.find((severity) => advisories.some((one) => one.severity === severity)) ?? 'unknown';

const SCOPE_ORDER: readonly TriagedPackage['reach'][] = ['production', 'unknown', 'development'];

/** Sorts production dependencies first, then by severity, then by the lowest cost to fix. */
const byUrgency = (a: TriagedPackage, b: TriagedPackage): number =>
  SCOPE_ORDER.indexOf(a.reach) - SCOPE_ORDER.indexOf(b.reach) ||
  SEVERITIES.indexOf(getWorstSeverity(a)) - SEVERITIES.indexOf(getWorstSeverity(b)) ||
  getFixCost(a) - getFixCost(b) ||
  a.name.localeCompare(b.name);

const getFixCost = ({ packageFix }: TriagedPackage): number =>
  packageFix.kind === 'none' ? 2 : Number(packageFix.isBreaking);

function decideVerdict({ reports }: ParsedInputs, cases: readonly TriagedPackage[]): string {
  if (reports === 0) return 'cannot tell';
  if (cases.length === 0) return 'clean';
  return cases.every(({ reach }) => reach === 'development') ? 'only in development' : 'vulnerable';
}

function buildSummary({ reports, advisories, lock }: ParsedInputs, cases: readonly TriagedPackage[]): string {
  if (reports === 0)
    return lock
      ? 'a lock file alone lists no vulnerabilities: add `npm audit --json` output or OSV records'
      : 'no report could be read';
  if (cases.length === 0)
    return advisories.length === 0 ? 'no known vulnerabilities' : 'the reported vulnerable versions are not installed';
  const count = (reach: TriagedPackage['reach']) => cases.filter((one) => one.reach === reach).length;
  const simple = cases.filter((one) => getFixCost(one) === 0).length;
  return [
    ...(count('production') > 0 ? [`${formatCountWithNoun(count('production'), 'package')} in production`] : []),
    ...(count('unknown') > 0 ? [`${formatCountWithNoun(count('unknown'), 'package')} that may be in production`] : []),
    ...(count('development') > 0 ? [`${count('development')} in development`] : []),
    `${simple} of ${cases.length} can be fixed without breaking changes`,
  ].join(', ');
}

const MAX_LISTED = 4;

function buildFinding(one: TriagedPackage): Finding {
  const { name, version, advisories, reach, chain, packageFix } = one;
  const where = reach === 'unknown' ? 'the package may or may not be used in production' : `used in ${reach}`;
  const fixText =
    packageFix.kind === 'none'
      ? packageFix.why
      : `fixed by ${packageFix.to}${packageFix.isBreaking ? ', which may be a breaking change' : ''}`;
  return {
    kind: getWorstSeverity(one),
    about: version === null ? name : `${name} ${version}`,
    because: [
      ...truncateLines(
        advisories.map(({ id, title }) => `${id}: ${title}`),
        MAX_LISTED,
      ),
      `${where}${chain.length > 1 ? `: ${chain.join(' > ')}` : ''}`,
      fixText,
    ],
  };
}

/**
 * Builds the plan, with one step for each distinct fix. The steps are in the same order as the packages that they fix.
 */
function buildPlan(cases: readonly TriagedPackage[]): string[] {
  const steps = new Map<string, string[]>();
  for (const { name, packageFix } of cases) {
    const step =
      packageFix.kind === 'none' ? `decide how to handle ${name}: ${packageFix.why}` : formatFixStep(packageFix);
    steps.set(step, [...(steps.get(step) ?? []), name]);
  }
  return [...steps].map(([step, names]) =>
    names.length > 1 ? `${step} (fixes ${[...new Set(names)].join(', ')})` : step,
  );
}

const formatFixStep = ({ step, isBreaking }: Extract<PackageFix, { kind: 'update' }>): string =>
  `${step}${isBreaking ? ', then test: this may be a breaking change' : ''}`;
