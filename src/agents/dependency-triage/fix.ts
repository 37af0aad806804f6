import semver from 'semver';
import type { Advisory, SuggestedFix } from './advisory.js';
import type { InstalledPackage } from './lock.js';

/** The fix for a package's vulnerabilities. */
export type PackageFix =
  /**
   * An update. `to` describes the fixed version. `step` is the action to take, given as an npm command where possible.
   */
  | { readonly kind: 'update'; readonly to: string; readonly step: string; readonly isBreaking: boolean }
  | { readonly kind: 'none'; readonly why: string };

/** A package and its known vulnerabilities. */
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
  /** Constraints from the lock file, or `null` if there is no lock file. */
  readonly lock: {
    /** Other packages that depend on this one. */
    readonly users: readonly InstalledPackage[];
    /**
     * The range that the project itself requires. `null` if the package is not a direct dependency, or the lock file
     * does not say.
     */
    readonly own: string | null;
  } | null;
}

/** Chooses a fix from the fixed versions and the ranges that dependents allow. Falls back to npm's suggestion. */
export function choosePackageFix(vulnerablePackage: VulnerablePackage, { chain, lock }: Dependents): PackageFix {
  const { name, ecosystem, version } = vulnerablePackage;
  const advised = vulnerablePackage.advisories.flatMap(({ advice }) => advice ?? []);
  const fixed = findLowestFixedVersion(vulnerablePackage);
  if (fixed === null || (!lock && advised.length > 0)) return fixFromSuggestion(name, advised);
  const update = { kind: 'update', to: `${name} ${fixed}`, isBreaking: isBreaking(version, fixed) } as const;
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

const blockedByDependents = (holding: readonly InstalledPackage[], to: string): PackageFix => ({
  kind: 'none',
  why: `the fix, ${to}, is outside the range allowed by ${holding.map(({ name }) => name).join(', ')}: update each dependent package, or set \`overrides\``,
});

/**
 * Returns the lowest version that fixes all of the package's vulnerabilities, or `null` if any of them has no reported
 * fix.
 */
function findLowestFixedVersion({ version, advisories }: VulnerablePackage): string | null {
  const needed = advisories.map(({ fixed }) => {
    const newer = fixed.filter((one) => version === null || compareVersions(one, version) > 0);
    return newer.sort(compareVersions)[0];
  });
  return needed.includes(undefined) ? null : ((needed as string[]).sort(compareVersions).at(-1) ?? null);
}

/** Compares two versions. Versions from ecosystems other than npm are compared as semver where possible. */
function compareVersions(a: string, b: string): number {
  const [left, right] = [semver.parse(a) ?? semver.coerce(a), semver.parse(b) ?? semver.coerce(b)];
  return left && right ? semver.compare(left, right) : a.localeCompare(b, 'en', { numeric: true });
}

function fixFromSuggestion(name: string, advised: readonly SuggestedFix[]): PackageFix {
  if (advised.length === 0 || advised.some(({ kind }) => kind === 'none'))
    return {
      kind: 'none',
      why: 'no fixed version exists yet: replace the package, or document why the vulnerability does not affect you',
    };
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

/**
 * Formats an npm command that is safe to copy. If a report supplies anything other than a package name and version,
 * returns a description instead.
 */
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
