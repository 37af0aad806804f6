import semver from 'semver';
import type { Advice, Advisory } from './advisory.js';
import type { Installed } from './lock.js';

/** The fix for a package's vulnerabilities. */
export type PackageFix =
  /** `to` describes the fixed version. `step` is the action to take, given as an npm command where possible. */
  | { readonly kind: 'update'; readonly to: string; readonly step: string; readonly isBreaking: boolean }
  | { readonly kind: 'none'; readonly why: string };

/** A package and its known vulnerabilities. */
export interface Ill {
  readonly name: string;
  readonly ecosystem: string;
  readonly version: string | null;
  readonly advisories: readonly Advisory[];
}

/** The dependents that constrain a package's version. */
export interface Holders {
  /** Dependency path from a direct dependency down to the package. */
  readonly chain: readonly string[];
  /** Constraints from the lock file, or `null` if there is no lock file. */
  readonly lock: {
    /** Other packages that depend on this one. */
    readonly users: readonly Installed[];
    /**
     * The range that the project itself requires. `null` if the package is not a direct dependency, or the lock file
     * does not say.
     */
    readonly own: string | null;
  } | null;
}

/** Chooses a fix from the fixed versions and the ranges that dependents allow. Falls back to npm's suggestion. */
export function choosePackageFix(ill: Ill, { chain, lock }: Holders): PackageFix {
  const { name, ecosystem, version } = ill;
  const advised = ill.advisories.flatMap(({ advice }) => advice ?? []);
  const fixed = leastFixed(ill);
  if (fixed === null || (!lock && advised.length > 0)) return byAdvice(name, advised);
  const update = { kind: 'update', to: `${name} ${fixed}`, isBreaking: isBreaking(version, fixed) } as const;
  if (ecosystem !== 'npm' || !lock) {
    const [first = name] = chain;
    return {
      ...update,
      step: chain.length > 1 ? `update ${first} until it brings ${update.to}` : `update to ${update.to}`,
    };
  }
  const holding = lock.users.filter(({ needs }) => !allows(needs[name] ?? '*', fixed));
  if (holding.length > 0)
    return advised.some(({ kind }) => kind !== 'none') ? byAdvice(name, advised) : heldBy(holding, update.to);
  if (lock.own === null || allows(lock.own, fixed)) return { ...update, isBreaking: false, step: npm('update', name) };
  return { ...update, step: npm('install', `${name}@${fixed}`) };
}

const heldBy = (holding: readonly Installed[], to: string): PackageFix => ({
  kind: 'none',
  why: `${holding.map(({ name }) => name).join(', ')} does not allow ${to}, which mends it: update that, or set \`overrides\``,
});

/**
 * Returns the lowest version that fixes all of the package's vulnerabilities, or `null` if any of them has no reported
 * fix.
 */
function leastFixed({ version, advisories }: Ill): string | null {
  const needed = advisories.map(({ fixed }) => {
    const newer = fixed.filter((one) => version === null || compare(one, version) > 0);
    return newer.sort(compare)[0];
  });
  return needed.includes(undefined) ? null : ((needed as string[]).sort(compare).at(-1) ?? null);
}

/** Compares two versions. Versions from other ecosystems are compared as semver where possible. */
function compare(a: string, b: string): number {
  const [left, right] = [semver.parse(a) ?? semver.coerce(a), semver.parse(b) ?? semver.coerce(b)];
  return left && right ? semver.compare(left, right) : a.localeCompare(b, 'en', { numeric: true });
}

function byAdvice(name: string, advised: readonly Advice[]): PackageFix {
  if (advised.length === 0 || advised.some(({ kind }) => kind === 'none'))
    return { kind: 'none', why: 'no version mends it yet: replace it, or say why it does no harm here' };
  const installs = advised.flatMap((advice) => (advice.kind === 'install' ? [advice] : []));
  const worst = installs.find((one) => one.isBreaking) ?? installs[0];
  if (!worst) return { kind: 'update', to: `a newer ${name}`, isBreaking: false, step: npm('update', name) };
  return { kind: 'update', to: worst.what, isBreaking: worst.isBreaking, step: npm('install', worst.what) };
}

/**
 * Formats an npm command that is safe to copy. If a report supplies anything other than a package name and version,
 * returns a description instead.
 */
const npm = (verb: 'update' | 'install', what: string): string =>
  /^(?:@[\w.~-]+\/)?[\w.~-]+(?:@[\w.+-]+)?$/.test(what)
    ? `npm ${verb} ${what}`
    : `${verb} the package ${JSON.stringify(what)}`;

const allows = (range: string, version: string): boolean => semver.satisfies(version, range.replace(/^npm:.*@/, ''));

/** Checks whether an upgrade may be breaking. Before 1.0, a minor version change also counts. */
function isBreaking(from: string | null, to: string): boolean {
  const [old, next] = [semver.coerce(from), semver.coerce(to)];
  if (!old || !next) return true;
  return old.major !== next.major || (old.major === 0 && old.minor !== next.minor);
}
