import { type Finding, truncateLines } from '../../domain/agents/agent-report.js';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { groupBy } from '../../util/group-by.js';
import { type Analysis, inconclusive } from '../conclude.js';
import type { InputFile } from '../input-file.js';
import { SEVERITIES, type Severity } from './advisory.js';
import type { PackageFix, VulnerablePackage } from './fix.js';
import { readProjects } from './projects.js';
import { type TriagedPackage, triageProject } from './triage.js';

export function examineDependencies(inputFiles: readonly InputFile[]): Analysis {
  const { projects, hasLockFile, notes, ...read } = readProjects(inputFiles);
  const triaged = projects.map(triageProject);
  const cases = triaged.flatMap(({ packages }) => packages).sort(byUrgency);
  const gaps = [...read.gaps, ...triaged.flatMap((one) => one.gaps)];
  if (projects.length === 0)
    return inconclusive(
      hasLockFile
        ? 'a lock file alone lists no vulnerabilities: add `npm audit --json` output or OSV records'
        : 'no report could be read',
      { gaps },
    );
  const isMinor = cases.every(({ reach }) => reach === 'development');
  return {
    ...(cases.length === 0
      ? { verdict: 'clean', status: 'clear' }
      : { verdict: isMinor ? 'only in development' : 'vulnerable', status: isMinor ? 'minor' : 'attention' }),
    reason: buildSummary(
      cases,
      projects.some(({ reports }) => reports.some(({ advisories }) => advisories.length > 0)),
    ),
    checked: projects.length,
    findings: cases.map(buildFinding),
    plan: buildPlan(cases),
    gaps,
    notes,
  };
}

const getWorstSeverity = ({ advisories }: VulnerablePackage): Severity =>
  SEVERITIES.find((severity) => advisories.some((one) => one.severity === severity)) ?? 'unknown';

const SCOPE_ORDER: readonly TriagedPackage['reach'][] = ['production', 'unknown', 'development'];

const byUrgency = (a: TriagedPackage, b: TriagedPackage): number =>
  SCOPE_ORDER.indexOf(a.reach) - SCOPE_ORDER.indexOf(b.reach) ||
  SEVERITIES.indexOf(getWorstSeverity(a)) - SEVERITIES.indexOf(getWorstSeverity(b)) ||
  getFixCost(a) - getFixCost(b) ||
  a.name.localeCompare(b.name);

const getFixCost = ({ packageFix }: TriagedPackage): number =>
  packageFix.kind === 'none' ? 2 : Number(packageFix.isBreaking);

function buildSummary(cases: readonly TriagedPackage[], hasAdvisories: boolean): string {
  if (cases.length === 0)
    return hasAdvisories ? 'the reported vulnerable versions are not installed' : 'no known vulnerabilities';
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
    about: `${version === null ? name : `${name} ${version}`}${one.project ? ` in ${one.project}` : ''}`,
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

function buildPlan(cases: readonly TriagedPackage[]): string[] {
  const steps = groupBy(cases, ({ name, project, packageFix }) => {
    const step =
      packageFix.kind === 'none' ? `decide how to handle ${name}: ${packageFix.why}` : formatFixStep(packageFix);
    return project ? `in ${project}: ${step}` : step;
  });
  return [...steps].map(([step, fixed]) => {
    const names = [...new Set(fixed.map(({ name }) => name))];
    return names.length > 1 ? `${step} (fixes ${truncateLines(names, MAX_LISTED).join(', ')})` : step;
  });
}

const formatFixStep = ({ step, isBreaking }: Extract<PackageFix, { kind: 'update' }>): string =>
  `${step}${isBreaking ? ', then test: this may be a breaking change' : ''}`;
