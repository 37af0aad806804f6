import { posix } from 'node:path';
import { groupBy } from '../../util/group-by.js';
import type { InputFile } from '../input-file.js';
import { describeUnknownFormat } from '../unknown-format.js';
import type { AuditReport } from './advisory.js';
import { splitJsonValues } from './json-values.js';
import { type Lockfile, readLockfile } from './lock.js';
import { readAuditReport } from './read-report.js';

export interface Project {
  /** Empty if the input has only one project. */
  readonly name: string;
  readonly reports: readonly NamedReport[];
  readonly lock: Lockfile | null;
}

type NamedReport = AuditReport & { readonly file: string };

/** A file that lists a project's dependencies. `lock` is `null` unless it is a `package-lock.json`. */
interface Manifest {
  readonly file: string;
  readonly ecosystem: string;
  readonly lock: Lockfile | null;
}

/** These files need not be parsed, because the scanner's report already lists the installed versions. */
const OTHER_MANIFESTS: Readonly<Record<string, RegExp>> = {
  npm: /^(?:package\.json|yarn\.lock|pnpm-lock\.yaml)$/,
  'crates.io': /^Cargo\.(?:lock|toml)$/,
  Go: /^go\.(?:mod|sum)$/,
  PyPI: /^(?:requirements[\w-]*\.txt|(?:poetry|uv|Pipfile)\.lock|pyproject\.toml)$/,
};
const EXPECTED =
  'a package-lock.json or a JSON report of npm, pnpm, Yarn, OSV, Trivy, pip-audit, cargo-audit or govulncheck';

export function readProjects(inputFiles: readonly InputFile[]) {
  const { reports, manifests, gaps } = sortFiles(inputFiles);
  const locks = groupBy(
    manifests.filter(({ lock }) => lock),
    ({ file }) => posix.dirname(file),
  );
  const namedLocks = groupBy([...locks.values()].flat(), ({ file }) => getLockKey(posix.dirname(file), file));
  const reportsByFolder = groupBy(reports, ({ file }) => posix.dirname(file));
  const pairs = reports.flatMap((report): { report: NamedReport; manifest?: Manifest }[] => {
    if (!covers(report, 'npm')) return [{ report }];
    const own =
      report.kind === 'records'
        ? [...locks.values()].flat()
        : findOwnLock(report.file, { locks, namedLocks }, reportsByFolder);
    return own.length > 0 ? own.map((manifest) => ({ report, manifest })) : [{ report }];
  });
  const paired = new Set(pairs.map(({ manifest }) => manifest));
  const pairsByFolder = groupBy(pairs, ({ report, manifest }) => posix.dirname((manifest ?? report).file));
  const unaudited = manifests.filter((one) =>
    one.lock
      ? !paired.has(one)
      : !pairsByFolder.get(posix.dirname(one.file))?.some(({ report }) => covers(report, one.ecosystem)),
  );
  const groups = groupBy(pairs, ({ report, manifest }) => manifest ?? posix.dirname(report.file));
  const projects = [...groups].map(
    ([key, group]): Project => ({
      name: groups.size === 1 ? '' : nameProject(key, locks),
      reports: distrustSharedLock(group.map(({ report }) => report)),
      lock: typeof key === 'string' ? null : key.lock,
    }),
  );
  return {
    projects,
    hasLockFile: manifests.length > 0,
    gaps: [
      ...gaps,
      ...(reports.length > 0 ? unaudited.map(({ file }) => `${file}: there is no report for this project`) : []),
    ],
    notes: pairs.flatMap(({ report, manifest }) =>
      manifest && report.kind === 'audit' ? `${report.file} was compared with ${manifest.file}` : [],
    ),
  };
}

const covers = (report: AuditReport, ecosystem: string): boolean => report.ecosystems?.includes(ecosystem) ?? true;

/**
 * Stops Medic from dismissing vulnerabilities based on a lock file that may belong to another project. If several
 * `audit` reports share one lock file, their kind becomes `scan`, so their versions are not checked against it.
 */
const distrustSharedLock = (reports: readonly NamedReport[]): readonly NamedReport[] =>
  reports.filter(({ kind }) => kind === 'audit').length > 1
    ? reports.map((report) => (report.kind === 'audit' ? { ...report, kind: 'scan' } : report))
    : reports;

function sortFiles(inputFiles: readonly InputFile[]) {
  const [reports, manifests, gaps]: [NamedReport[], Manifest[], string[]] = [[], [], []];
  for (const { name: file, text } of inputFiles) {
    const json = splitJsonValues(text);
    const lock = json.values.length === 1 && json.isComplete ? readLockfile(json.values[0]) : null;
    const report = lock ? null : readAuditReport(json);
    const ecosystem = lock
      ? 'npm'
      : Object.keys(OTHER_MANIFESTS).find((key) => OTHER_MANIFESTS[key]?.test(posix.basename(file)));
    if (report) for (const gap of report.gaps) gaps.push(`${file}: ${gap}`);
    if (report && (report.advisories.length > 0 || report.gaps.length === 0)) reports.push({ ...report, file });
    else if (ecosystem) manifests.push({ file, ecosystem, lock });
    else if (!report)
      gaps.push(`${file}: ${describeUnknownFormat(json.isComplete && json.values.length > 0 ? '' : text, EXPECTED)}`);
  }
  return { reports, manifests, gaps };
}

/**
 * Finds a report's lock file in the report's folder, or in a parent folder that has no report of its own. If a folder
 * has several lock files, the names must match, as in `web-audit.json` and `web-package-lock.json`.
 */
function findOwnLock(
  report: string,
  { locks, namedLocks }: Record<'locks' | 'namedLocks', ReadonlyMap<string, readonly Manifest[]>>,
  reports: ReadonlyMap<string, unknown>,
): readonly Manifest[] {
  const own = posix.dirname(report);
  for (let folder = own; folder === own || !reports.has(folder); folder = posix.dirname(folder)) {
    const candidates = locks.get(folder) ?? [];
    if (candidates.length > 1) return namedLocks.get(getLockKey(folder, report))?.slice(0, 1) ?? [];
    if (candidates.length === 1 || folder === posix.dirname(folder))
      return candidates.filter(({ file }) => !isNamedForOtherProject(file, report));
  }
  return [];
}

/** Checks whether the file names refer to different projects, as `api-package-lock.json` and `web-audit.json` do. */
function isNamedForOtherProject(lock: string, report: string): boolean {
  const [ofLock, ofReport] = [getProjectWords(lock), getProjectWords(report)];
  return /\w[-_.]package-lock\.json$/.test(lock) && !ofReport.includes(ofLock) && !ofLock.includes(ofReport);
}

const getLockKey = (folder: string, file: string): string => `${folder}/${getProjectWords(file)}`;

const getProjectWords = (file: string): string =>
  posix
    .parse(file)
    .name.toLowerCase()
    .replaceAll(/package|lock|shrinkwrap|npm|audit|report|[\W_]/g, '');

function nameProject(key: Manifest | string, locks: ReadonlyMap<string, readonly Manifest[]>): string {
  const folder = typeof key === 'string' ? key : posix.dirname(key.file);
  if (typeof key !== 'string' && (locks.get(folder)?.length ?? 0) > 1) return key.file;
  return folder === '.' ? '' : folder;
}
