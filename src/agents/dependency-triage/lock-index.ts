import { groupBy } from '../../util/group-by.js';
import type { InstalledPackage, Lockfile } from './lock.js';

/** A lock file's dependency graph, built once so that each lookup is cheap. */
export interface LockIndex extends Pick<Lockfile, 'root'> {
  readonly byName: ReadonlyMap<string, readonly InstalledPackage[]>;
  /**
   * The packages that depend on each installed package. If a package is installed at several paths, each copy has its
   * own list.
   */
  readonly dependents: ReadonlyMap<InstalledPackage, readonly InstalledPackage[]>;
  /** The shortest path from a direct dependency to each package. The middle of a long path is left out. */
  readonly chains: ReadonlyMap<InstalledPackage, readonly string[]>;
}

const MAX_CHAIN_LENGTH = 12;

export function indexLockfile({ packages, root }: Lockfile): LockIndex {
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
