import semver from 'semver';
import { toOneLine } from '../../domain/text/plain-text.js';
import { groupBy } from '../../util/group-by.js';
import type { Advisory, AuditReport } from './advisory.js';
import { choosePackageFix, type PackageFix, type VulnerablePackage } from './fix.js';
import type { InstalledPackage, Lockfile } from './lock.js';
import type { Project } from './projects.js';

/** A lock file's dependency graph, built once so that each lookup is cheap. */
interface LockIndex extends Pick<Lockfile, 'root'> {
  readonly byName: ReadonlyMap<string, readonly InstalledPackage[]>;
  /** If a package is installed at several paths, each copy has its own list. */
  readonly dependents: ReadonlyMap<InstalledPackage, readonly InstalledPackage[]>;
  /** The shortest path from a direct dependency to each package. The middle of a long path is left out. */
  readonly chains: ReadonlyMap<InstalledPackage, readonly string[]>;
}

const MAX_CHAIN_LENGTH = 12;

function indexLockfile({ packages, root }: Lockfile): LockIndex {
  const byPath = new Map(packages.map((one) => [one.path, one]));
  const needs = new Map(
    packages.map((one) => [
      one,
      Object.keys(one.needs).flatMap((name) => resolveDependency(byPath, one.path, name) ?? []),
    ]),
  );
  const dependents = new Map(packages.map((one) => [one, [] as InstalledPackage[]]));
  for (const [user, needed] of needs) for (const one of needed) dependents.get(one)?.push(user);
  const direct = packages.filter((one) => {
    // Workspaces count as part of the project.
    if (!one.path.includes('node_modules/')) return true;
    return root
      ? Object.hasOwn(root, one.name) && one.path === `node_modules/${one.name}`
      : dependents.get(one)?.length === 0;
  });
  const chains = new Map(direct.map((one) => [one, [one.name]]));
  // Iterating over a `Map` also visits the entries added during the loop, which makes this a breadth-first search.
  for (const [user, chain] of chains)
    for (const one of needs.get(user) ?? []) if (!chains.has(one)) chains.set(one, extendChain(chain, one.name));
  return { root, byName: groupBy(packages, ({ name }) => name), dependents, chains };
}

const extendChain = (chain: readonly string[], name: string): string[] =>
  chain.length < MAX_CHAIN_LENGTH ? [...chain, name] : [...chain.slice(0, 1), '…', ...chain.slice(3), name];

/** Resolves a package as Node does, searching the given folder first and then its ancestors. */
function resolveDependency(
  byPath: ReadonlyMap<string, InstalledPackage>,
  from: string,
  name: string,
): InstalledPackage | undefined {
  const parts = from.split('/');
  for (let length = parts.length; length >= 0; length -= 1) {
    const found = byPath.get([...parts.slice(0, length), 'node_modules', name].join('/'));
    if (found) return found;
  }
  return undefined;
}

export interface TriagedPackage extends VulnerablePackage {
  /** The project's name. Empty if the input has only one project. */
  readonly project: string;
  readonly reach: 'production' | 'development' | 'unknown';
  readonly chain: readonly string[];
  readonly packageFix: PackageFix;
}

/** Finds a project's vulnerable packages, merging duplicate reports of one vulnerability. */
export function triageProject({ name, reports, lock: lockfile }: Project): {
  readonly packages: readonly TriagedPackage[];
  readonly gaps: readonly string[];
} {
  const lock = lockfile && indexLockfile(lockfile);
  const affected = reports.flatMap(({ advisories, kind }) =>
    advisories.flatMap((advisory) =>
      listAffectedVersions(advisory, kind, lock).map((version) => ({ advisory, version })),
    ),
  );
  const byPackage = groupBy(affected, ({ advisory, version }) =>
    JSON.stringify([advisory.ecosystem, advisory.package, version]),
  );
  const packages = [...byPackage.values()].flatMap((same) => {
    const advisories = [
      ...groupBy(
        same.map((one) => one.advisory),
        ({ id }) => id,
      ).values(),
    ].map((duplicates) => duplicates.reduce(mergeAdvisories));
    return same.slice(0, 1).map(({ advisory, version }) => ({
      project: name,
      ...triagePackage({ name: advisory.package, ecosystem: advisory.ecosystem, version, advisories }, lock),
    }));
  });
  const gaps = reports.flatMap(({ file, kind, advisories }) => {
    const stranger = lock && kind === 'audit' && advisories.find((advisory) => !lock.byName.has(advisory.package));
    return stranger
      ? `${file}: ${toOneLine(stranger.package, 80)} is not in the lock file, so the report is outdated or from another project`
      : [];
  });
  return { packages, gaps };
}

const mergeAdvisories = (a: Advisory, b: Advisory): Advisory => ({
  ...a,
  severity: a.severity === 'unknown' ? b.severity : a.severity,
  fixed: [...new Set([...a.fixed, ...b.fixed])],
  isDev: a.isDev === false || b.isDev === false ? false : (a.isDev ?? b.isDev),
  chain: a.chain ?? b.chain,
  advice: a.advice ?? b.advice,
});

/** A version in the lock file is excluded only if it is clearly outside the vulnerable range. */
function listAffectedVersions(
  { package: name, ecosystem, versions, vulnerable }: Advisory,
  kind: AuditReport['kind'],
  lock: LockIndex | null,
): (string | null)[] {
  const installed = lock?.byName.get(name);
  if (!lock || ecosystem !== 'npm' || kind === 'scan' || (kind === 'audit' && !installed))
    return versions.length > 0 ? [...new Set(versions)] : [null];
  const range = semver.validRange(vulnerable, { includePrerelease: true });
  const isRuledOut = (version: string) =>
    range !== null && semver.valid(version) !== null && !semver.satisfies(version, range, { includePrerelease: true });
  return [...new Set((installed ?? []).map(({ version }) => version))].filter((version) => !isRuledOut(version));
}

function triagePackage(vulnerablePackage: VulnerablePackage, lock: LockIndex | null): Omit<TriagedPackage, 'project'> {
  const { name, version, ecosystem, advisories } = vulnerablePackage;
  const copies = (ecosystem === 'npm' && lock?.byName.get(name)?.filter((one) => one.version === version)) || [];
  const used = copies.find(({ isDev }) => !isDev) ?? copies[0];
  const reported = advisories.flatMap(({ isDev }) => isDev ?? []);
  const isDev = used?.isDev ?? (reported.length > 0 ? reported.every(Boolean) : null);
  const chain = (used && lock?.chains.get(used)) ?? advisories.find((one) => one.chain)?.chain ?? [];
  const isOwn = copies.some(({ path }) => path === `node_modules/${name}`);
  const held =
    lock && used
      ? { users: copies.flatMap((copy) => lock.dependents.get(copy) ?? []), own: (isOwn && lock.root?.[name]) || null }
      : null;
  return {
    ...vulnerablePackage,
    reach: isDev === null ? 'unknown' : isDev ? 'development' : 'production',
    chain,
    packageFix: choosePackageFix(vulnerablePackage, { chain, lock: held }),
  };
}
