import semver from 'semver';
import { toOneLine } from '../../domain/text/plain-text.js';
import { groupBy } from '../../util/group-by.js';
import type { Advisory, AuditReport } from './advisory.js';
import { choosePackageFix, type PackageFix, type VulnerablePackage } from './fix.js';
import { indexLockfile, type LockIndex } from './lock-index.js';
import type { Project } from './projects.js';

/** One vulnerable package, with its dependency path and its fix. */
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

/**
 * Returns the installed versions that a vulnerability affects. A version in the lock file is excluded only if it is
 * clearly outside the vulnerable range.
 */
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
