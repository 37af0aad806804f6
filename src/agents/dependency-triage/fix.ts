import semver from 'semver';
import { truncateLines } from '../../domain/agents/agent-report.js';
import type { Advisory, SuggestedFix } from './advisory.js';
import type { InstalledPackage } from './lock.js';

export type PackageFix =
  /** `to` describes the fixed version. `step` is the action to take, as an npm command where possible. */
  | { readonly kind: 'update'; readonly to: string; readonly step: string; readonly isBreaking: boolean }
  | { readonly kind: 'none'; readonly why: string };

export interface VulnerablePackage {
  readonly name: string;
  readonly ecosystem: string;
  readonly version: string | null;
  readonly advisories: readonly Advisory[];
}

/** The dependents that constrain a package's version. */
export interface Dependents {
  /** Dependency path from a direct dependency down to the package. */
  readonly chain: readonly string[];
  readonly lock: {
    /** Other packages that depend on this one. */
    readonly users: readonly InstalledPackage[];
    /** The range that the project itself requires. `null` if it has none, or the lock file does not say. */
    readonly own: string | null;
  } | null;
}

/** Chooses a fix from the fixed versions and the ranges that dependents allow. Falls back to npm's suggestion. */
export function choosePackageFix(vulnerablePackage: VulnerablePackage, { chain, lock }: Dependents): PackageFix {
  const { name, ecosystem, version } = vulnerablePackage;
  const advised = vulnerablePackage.advisories.flatMap(({ advice }) => advice ?? []);
  const fixed = findLowestFixedVersion(vulnerablePackage);
  if (fixed === null)
    return advised.some(({ kind }) => kind !== 'none')
      ? fixFromSuggestion(name, advised)
      : describeMissingFix(vulnerablePackage);
  if (!lock && advised.some(({ kind }) => kind === 'install')) return fixFromSuggestion(name, advised);
  const update = { kind: 'update', to: `${name} ${fixed}`, isBreaking: isBreaking(version, fixed) } as const;
  if (!lock && advised.length > 0 && advised.every(({ kind }) => kind === 'update'))
    return { ...update, isBreaking: false, step: `${formatNpmCommand('update', name)}, to get ${fixed} or later` };
  if (ecosystem !== 'npm' || !lock) {
    const [first = name] = chain;
    return {
      ...update,
      step: chain.length > 1 ? `update ${first} to a version that pulls in ${update.to}` : `update to ${update.to}`,
    };
  }
  const holding = lock.users.filter(({ needs }) => !isAllowedByRange(needs[name] ?? '*', fixed));
  if (holding.length > 0)
    return advised.some(({ kind }) => kind !== 'none')
      ? fixFromSuggestion(name, advised)
      : blockedByDependents(holding, update.to);
  if (lock.own === null || isAllowedByRange(lock.own, fixed))
    return { ...update, isBreaking: false, step: formatNpmCommand('update', name) };
  return { ...update, step: formatNpmCommand('install', `${name}@${fixed}`) };
}

const MAX_NAMES = 4;
const NO_FIX_ADVICE = 'replace the package, or document why the vulnerability does not affect you';

function describeMissingFix(vulnerablePackage: VulnerablePackage): PackageFix {
  const { name, advisories } = vulnerablePackage;
  const fixable = advisories.filter(({ fixed }) => fixed.length > 0);
  const partial = findLowestFixedVersion({ ...vulnerablePackage, advisories: fixable });
  const why =
    partial === null
      ? 'no fixed version exists yet'
      : `${name} ${partial} fixes ${fixable.length} of ${advisories.length} vulnerabilities, and the rest have no fixed version yet`;
  return { kind: 'none', why: `${why}: ${NO_FIX_ADVICE}` };
}

const blockedByDependents = (holding: readonly InstalledPackage[], to: string): PackageFix => ({
  kind: 'none',
  why: `the fix, ${to}, is outside the range allowed by ${truncateLines(
    holding.map(({ name }) => name),
    MAX_NAMES,
  ).join(', ')}: update each dependent package, or set \`overrides\``,
});

/** Returns `null` if any of the package's vulnerabilities has no reported fix. */
function findLowestFixedVersion({ version, ecosystem, advisories }: VulnerablePackage): string | null {
  const needed = advisories.map(({ fixed }) => {
    const newer = fixed.filter((one) => version === null || compareVersions(one, version) > 0);
    // Not every ecosystem orders versions as npm does. If no fixed version appears to be newer but the scanner
    // names exactly one, use that version.
    return newer.sort(compareVersions)[0] ?? (fixed.length === 1 && ecosystem !== 'npm' ? fixed[0] : undefined);
  });
  return needed.includes(undefined) ? null : ((needed as string[]).sort(compareVersions).at(-1) ?? null);
}

/** Compares two versions as semver where possible, and otherwise number by number. */
function compareVersions(a: string, b: string): number {
  const [left, right] = [semver.parse(a), semver.parse(b)];
  return left && right
    ? semver.compare(left, right)
    : NATURAL_COLLATOR.compare(a.replace(/^v/, ''), b.replace(/^v/, ''));
}

const NATURAL_COLLATOR = new Intl.Collator('en', { numeric: true });

function fixFromSuggestion(name: string, advised: readonly SuggestedFix[]): PackageFix {
  const installs = advised.flatMap((advice) => (advice.kind === 'install' ? [advice] : []));
  const worst = installs.find((one) => one.isBreaking) ?? installs[0];
  if (!worst)
    return { kind: 'update', to: `a newer ${name}`, isBreaking: false, step: formatNpmCommand('update', name) };
  return {
    kind: 'update',
    to: worst.what,
    isBreaking: worst.isBreaking,
    step: formatNpmCommand('install', worst.what),
  };
}

/** To be safe to copy, a command may hold only a package name and version. Anything else is described. */
const formatNpmCommand = (subcommand: 'update' | 'install', what: string): string =>
  /^(?:@[\w.~-]+\/)?[\w.~-]+(?:@[\w.+-]+)?$/.test(what)
    ? `npm ${subcommand} ${what}`
    : `${subcommand} the package ${JSON.stringify(what)}`;

const isAllowedByRange = (range: string, version: string): boolean =>
  semver.satisfies(version, range.replace(/^npm:.*@/, ''));

/** Checks whether an upgrade may be breaking. Before 1.0, a minor version change also counts. */
function isBreaking(from: string | null, to: string): boolean {
  const [old, next] = [semver.coerce(from), semver.coerce(to)];
  if (!old || !next) return true;
  return old.major !== next.major || (old.major === 0 && old.minor !== next.minor);
}
