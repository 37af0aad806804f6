/** A file system of a host that holds data of its services. Sizes in bytes. */
export interface Volume {
  readonly mount: string;
  readonly size: number;
  readonly free: number;
  /** Folders of data on it. */
  readonly data: readonly string[];
}

/** A large file that changed lately, and is none of the data. */
export interface StrayFile {
  readonly path: string;
  readonly bytes: number;
}

const DF = /^\S+ +(\d+) +\d+ +(\d+) +\d+% +(\/\S*)$/gm;
const DATA_DIR = / --data-dir[= ]([^\s"']+)/g;

/** Every file system in what `df -Pk` printed, with the folders that the command lines beside it call `--data-dir`. */
export function volumesIn(output: string): readonly Volume[] {
  const mounts = [...output.matchAll(DF)].map(([, size, free, mount = '']) => ({ mount, size, free }));
  const folders = [...new Set([...output.matchAll(DATA_DIR)].flatMap(([, folder]) => folder ?? []))];
  const homeOf = (folder: string) =>
    mounts
      .map(({ mount }) => mount)
      .filter((mount) => isBelow(folder, mount))
      .reduce((a, b) => (b.length > a.length ? b : a), '');
  return mounts.map(({ mount, size, free }) => ({
    mount,
    size: 1024 * Number(size),
    free: 1024 * Number(free),
    data: folders.filter((folder) => homeOf(folder) === mount),
  }));
}

const isBelow = (path: string, folder: string): boolean =>
  path === folder || path.startsWith(folder.endsWith('/') ? folder : `${folder}/`);

/** Files of a volume that a person would look at first when it is full: changed within an hour, and large. */
export const findStrays = ({ mount, size }: Volume): string =>
  `find ${mount} -xdev -type f -size +${Math.ceil((size * LARGE) / 1024)}k -mmin -60 -printf '%s %p\\n'`;

const LARGE = 0.1;

/** Written by a database, whatever folder it lies in. */
const DATA = /\.(sst|log|raftlog|blob|rewrite|wal|snap|db)$|\/(CURRENT|LOCK|IDENTITY|MANIFEST|OPTIONS)[^/]*$/;
/** It becomes a word of a command line as it stands. */
const PLAIN = /^(\/[\w@+][\w@+.-]*)+$/;

/** May it be taken for anything else than data? */
export const isStray = (path: string, data: readonly string[]): boolean =>
  PLAIN.test(path) && !DATA.test(path) && !data.some((folder) => isBelow(path, folder));

export const straysIn = (output: string, { data }: Volume): readonly StrayFile[] =>
  [...output.matchAll(/^(\d+) (\/.*)$/gm)].flatMap(([, bytes, path = '']) =>
    isStray(path, data) ? [{ path, bytes: Number(bytes) }] : [],
  );

/** Where files are moved that are in the way. */
export const ASIDE = '/var/tmp';

/** To be run as root; never over another file. */
export const moveOf = (from: string, to: string): string => `mv -n ${from} ${to}`;
export const asideOf = (path: string): string => `${ASIDE}/${path.slice(path.lastIndexOf('/') + 1)}`;
