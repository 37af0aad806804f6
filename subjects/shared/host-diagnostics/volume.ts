/** A file system on a host. Sizes are in bytes. */
export interface Volume {
  readonly mount: string;
  readonly size: number;
  readonly free: number;
  readonly data: readonly string[];
}

/** A large, recently modified file that is not service data. */
export interface StrayFile {
  readonly path: string;
  readonly bytes: number;
}

const DF_LINE = /^\S+ +(\d+) +\d+ +(\d+) +\d+% +(\/\S*)$/gm;
const DATA_DIR = / --data-dir[= ]([^\s"']+)/g;

/** Parses `df -Pk`. Data directories come from `dataDirs` and from `--data-dir` arguments in the output. */
export function parseVolumes(output: string, dataDirs: readonly string[] = []): readonly Volume[] {
  const mounts = [...output.matchAll(DF_LINE)].map(([, size, free, mount = '']) => ({ mount, size, free }));
  const folders = [...new Set([...dataDirs, ...[...output.matchAll(DATA_DIR)].flatMap(([, folder]) => folder ?? [])])];
  const homeOf = (folder: string) =>
    mounts
      .map(({ mount }) => mount)
      .filter((mount) => isInsideFolder(folder, mount))
      .reduce((a, b) => (b.length > a.length ? b : a), '');
  return mounts.map(({ mount, size, free }) => ({
    mount,
    size: 1024 * Number(size),
    free: 1024 * Number(free),
    data: folders.filter((folder) => homeOf(folder) === mount),
  }));
}

const isInsideFolder = (path: string, folder: string): boolean =>
  path === folder || path.startsWith(folder.endsWith('/') ? folder : `${folder}/`);

/** Finds large files modified in the last hour, which are the likeliest causes of a full volume. */
export const buildFindStraysCommand = ({ mount, size }: Volume): string =>
  `find ${mount} -xdev -type f -size +${Math.ceil((size * LARGE_FILE_RATIO) / 1024)}k -mmin -60 -printf '%s %p\\n'`;

const LARGE_FILE_RATIO = 0.1;

/** Matches files written by a database, in any directory. */
const DATA_FILE_PATTERN =
  /\.(sst|log|raftlog|blob|rewrite|wal|snap|db|rdb|aof)$|\/(CURRENT|LOCK|IDENTITY|MANIFEST|OPTIONS)[^/]*$/;
/** Matches paths that are safe to put into a command unquoted. */
const SAFE_PATH = /^(\/[\w@+][\w@+.-]*)+$/;

/** Checks that a file is safe to move: it is not service data, and its path needs no shell quoting. */
export const isStrayFile = (path: string, data: readonly string[]): boolean =>
  SAFE_PATH.test(path) && !DATA_FILE_PATTERN.test(path) && !data.some((folder) => isInsideFolder(path, folder));

export const parseStrayFiles = (output: string, { data }: Volume): readonly StrayFile[] =>
  [...output.matchAll(/^(\d+) (\/.*)$/gm)].flatMap(([, bytes, path = '']) =>
    isStrayFile(path, data) ? [{ path, bytes: Number(bytes) }] : [],
  );

/** Holding folder for files that are moved off a full volume. */
export const HOLDING_DIR = '/var/tmp';

export const getHoldingPath = (path: string): string => `${HOLDING_DIR}/${path.slice(path.lastIndexOf('/') + 1)}`;
