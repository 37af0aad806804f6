import type { SeenChange } from '../../evidence/seen-changes.js';
import { runAndCollect } from '../../host/collect.js';
import type { Host } from '../../host/host.js';
import { groupBy } from '../../util/group-by.js';
import { buildShellScript } from '../../util/shell-file.js';
import { Records } from '../snapshot/records.js';
import { getFact, isInDataDir } from '../snapshot/snapshot.js';
import { listNames } from './describe-edits.js';
import { findTime, getRealPath, type Sighting } from './sighting.js';

/** Returns `NAME VERSION` for each path that is known to belong to a package. */
export type FindPackages = (paths: readonly string[]) => Promise<ReadonlyMap<string, string>>;

const LIBRARY = /\/lib[^/]+\.so(\.\d+)*$/;
const PACKAGED = /^\/(usr\/(?!local\/)|s?bin\/|lib|opt\/)/;
const MAX_LOOKUPS = 10;
const LIMITS = { timeoutMs: 3_000, maxBytes: 32 * 1024, canShareConnection: true };

/** Runs only after a program has been replaced. */
export async function findPackages(host: Host | undefined, paths: readonly string[]): ReturnType<FindPackages> {
  if (!host || paths.length === 0) return new Map();
  const command = buildShellScript('src/drift/seen/packages.sh', { paths });
  return new Records((await runAndCollect(host, { command, ...LIMITS })).output).all('package');
}

/** Lists one change for each package whose programs or libraries were replaced, and one for those of no package. */
export async function listReplacedPrograms(
  sighting: Sighting,
  isSeparate: (path: string) => boolean,
  find: FindPackages,
): Promise<readonly SeenChange[]> {
  const { inodes } = sighting.snapshot;
  const replaced = Object.keys(inodes).filter((path) => isReplaced(sighting, path) && isSeparate(path));
  const paths = [...new Set(replaced.map((path) => getRealPath(sighting, path)))].sort();
  const packages = await find(paths.filter((path) => PACKAGED.test(path)).slice(0, MAX_LOOKUPS));
  return [...groupBy(paths, (path) => packages.get(path) ?? '')].map(([found, files]): SeenChange => {
    const [first = ''] = files;
    // A package's files keep the modification time of its build.
    const changedAtMs = inodes[first]?.changedAtMs;
    const time = findTime(sighting, changedAtMs);
    const summary = `${listNames(files)} ${files.length === 1 ? 'was' : 'were'} replaced`;
    if (!found) return { ...time, key: `${first} ${changedAtMs}`, kind: 'release', summary, series: first };
    return {
      ...time,
      // Each service on the host may use other files of the package.
      key: `${found} ${time.at.slice(0, 'YYYY-MM-DD'.length)}`,
      kind: 'package',
      summary: `package ${found}: ${summary}`,
      revision: found.split(' ')[1],
      isHostWide: true,
    };
  });
}

/** A snapshot has the checksums of programs, but only the metadata of libraries. */
function isReplaced({ before, snapshot }: Sighting, name: string): boolean {
  const [old, now] = [before, snapshot].map((one) => getFact(one, { kind: 'program', name }));
  if (old && now) return old !== now && !isInDataDir(snapshot, name);
  const [earlier, current] = [before.inodes[name], snapshot.inodes[name]];
  if (!earlier || !current || !LIBRARY.test(name)) return false;
  return earlier.modifiedAtMs !== current.modifiedAtMs || earlier.sizeBytes !== current.sizeBytes;
}
