import * as z from 'zod';

/** One installed package. */
export interface InstalledPackage {
  readonly name: string;
  readonly version: string;
  /** Install path, such as `node_modules/a/node_modules/b`. Empty for the project itself. */
  readonly path: string;
  readonly isDev: boolean;
  /** The package's dependencies and their allowed ranges. */
  readonly needs: Readonly<Record<string, string>>;
}

/** The installed packages according to an npm lock file. */
export interface Lockfile {
  readonly packages: readonly InstalledPackage[];
  /** The project's direct dependencies, or `null` if the lock file does not list them (version 1). */
  readonly root: Readonly<Record<string, string>> | null;
}

const DependenciesSchema = z.record(z.string(), z.string()).default({});

/** Format of `package-lock.json` and `npm-shrinkwrap.json` since npm 7. */
const LockfileV2Schema = z.object({
  lockfileVersion: z.number(),
  packages: z.record(
    z.string(),
    z.object({
      name: z.string().optional(),
      version: z.string().optional(),
      link: z.boolean().default(false),
      dev: z.boolean().default(false),
      devOptional: z.boolean().default(false),
      dependencies: DependenciesSchema,
      devDependencies: DependenciesSchema,
      optionalDependencies: DependenciesSchema,
      peerDependencies: DependenciesSchema,
    }),
  ),
});

interface OlderPackage {
  version: string;
  dev: boolean;
  requires?: boolean | Record<string, string>;
  dependencies?: Record<string, OlderPackage>;
}

const OlderPackage: z.ZodType<OlderPackage> = z.lazy(() =>
  z.object({
    version: z.string(),
    dev: z.boolean().default(false),
    requires: z.union([z.boolean(), z.record(z.string(), z.string())]).optional(),
    dependencies: z.record(z.string(), OlderPackage).optional(),
  }),
);

/** Lock file format of npm 5 and 6. */
const LockfileV1Schema = z.object({
  lockfileVersion: z.literal(1),
  dependencies: z.record(z.string(), OlderPackage).default({}),
});

/** Parses the installed packages from a lock file. Returns `null` if it is not an npm lock file. */
export function readLockfile(json: unknown): Lockfile | null {
  const newer = LockfileV2Schema.safeParse(json);
  if (newer.success) return parseV2Packages(newer.data.packages);
  const older = LockfileV1Schema.safeParse(json);
  return older.success ? { packages: parseV1Packages(older.data.dependencies, ''), root: null } : null;
}

function parseV2Packages(packages: z.infer<typeof LockfileV2Schema>['packages']): Lockfile {
  const { '': root, ...others } = packages;
  return {
    packages: Object.entries(others).flatMap(([path, one]) =>
      one.link
        ? []
        : {
            name: one.name ?? getPackageName(path),
            version: one.version ?? '',
            path,
            isDev: one.dev || one.devOptional,
            needs: { ...one.peerDependencies, ...one.optionalDependencies, ...one.dependencies },
          },
    ),
    root: { ...root?.devDependencies, ...root?.optionalDependencies, ...root?.dependencies },
  };
}

const getPackageName = (path: string): string => path.slice(path.lastIndexOf('node_modules/') + 'node_modules/'.length);

const parseV1Packages = (
  packages: Readonly<Record<string, OlderPackage>>,
  within: string,
): readonly InstalledPackage[] =>
  Object.entries(packages).flatMap(([name, { version, dev, requires, dependencies = {} }]) => {
    const path = `${within}node_modules/${name}`;
    const needs = typeof requires === 'object' ? requires : {};
    return [{ name, version, path, isDev: dev, needs }, ...parseV1Packages(dependencies, `${path}/`)];
  });

/**
 * Returns the shortest dependency path from a direct dependency to the package. Returns an empty list if nothing
 * depends on it.
 */
export function findDependencyPath(
  { packages, root }: Lockfile,
  wanted: InstalledPackage,
): readonly InstalledPackage[] {
  const byPath = new Map(packages.map((one) => [one.path, one]));
  const seen = new Set<InstalledPackage>();
  const needed = new Set(packages.flatMap(({ needs }) => Object.keys(needs)));
  const direct = packages.filter(({ name, path }) => {
    // Workspaces count as part of the project.
    if (!path.includes('node_modules/')) return true;
    return root ? Object.hasOwn(root, name) && path === `node_modules/${name}` : !needed.has(name);
  });
  let chains = direct.map((one) => [one]);
  while (chains.length > 0) {
    const found = chains.find((chain) => chain.at(-1) === wanted);
    if (found) return found;
    chains = chains.flatMap((chain) => {
      const last = chain.at(-1);
      if (!last || seen.has(last)) return [];
      seen.add(last);
      return Object.keys(last.needs).flatMap((name) => {
        const next = resolveDependency(byPath, last.path, name);
        return next && !seen.has(next) ? [[...chain, next]] : [];
      });
    });
  }
  return [];
}

/** Returns the packages that depend on the installed copy `wanted`, as opposed to another copy of the same package. */
export function listDependents({ packages }: Lockfile, wanted: InstalledPackage): readonly InstalledPackage[] {
  const byPath = new Map(packages.map((one) => [one.path, one]));
  return packages.filter(
    ({ needs, path }) => Object.hasOwn(needs, wanted.name) && resolveDependency(byPath, path, wanted.name) === wanted,
  );
}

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
