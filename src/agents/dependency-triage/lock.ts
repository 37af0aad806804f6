import * as z from 'zod';

export interface InstalledPackage {
  readonly name: string;
  readonly version: string;
  /** Install path, such as `node_modules/a/node_modules/b`. Empty for the project itself. */
  readonly path: string;
  readonly isDev: boolean;
  /** The package's dependencies and their allowed ranges. */
  readonly needs: Readonly<Record<string, string>>;
}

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

/** Deeper nesting is refused, because parsing it could overflow the stack. */
const MAX_NESTING = 50;

const createOlderPackageSchema = (depth: number): z.ZodType<OlderPackage> =>
  z.object({
    version: z.string(),
    dev: z.boolean().default(false),
    requires: z.union([z.boolean(), z.record(z.string(), z.string())]).optional(),
    dependencies: z
      .record(z.string(), depth < MAX_NESTING ? z.lazy(() => createOlderPackageSchema(depth + 1)) : z.never())
      .optional(),
  });

/** Lock file format of npm 5 and 6. */
const LockfileV1Schema = z.object({
  lockfileVersion: z.literal(1),
  dependencies: z.record(z.string(), createOlderPackageSchema(1)).default({}),
});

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
            // Do not treat a `devOptional` package as development-only, because it is also an optional dependency in
            // production.
            isDev: one.dev,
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
