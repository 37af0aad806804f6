import { posix } from 'node:path';
import { isWithin } from '../../policy/classifiers/paths.js';
import { expandPatterns } from './path-patterns.js';

/** What Medic remembers of one host's configuration. All text is redacted, and times are by Medic's clock. */
export interface HostFiles {
  /** When the first pass began. Nothing is known of earlier versions. */
  readonly sinceMs: number;
  /** When the pass began that made this list. */
  readonly atMs: number;
  /** The host's checksum of the list. */
  readonly digest: string;
  readonly scope: Scope;
  readonly current: Readonly<Record<string, FileVersion>>;
  /** The earlier versions of each path that has changed, oldest first. */
  readonly past: Readonly<Record<string, readonly PastVersion[]>>;
  /** By `SERVICE/NODE`. */
  readonly claims: Readonly<Record<string, Claim>>;
}

/** What a pass looked at. Only there does a path that it did not list count as missing. */
export interface Scope {
  readonly roots: readonly string[];
  /** Single paths outside the roots. */
  readonly named: readonly string[];
  /** The folders above those and above the roots. Their owners and modes show who may read a file. */
  readonly above: readonly string[];
  readonly excluded: readonly string[];
  /** The folders that the login could not enter. */
  readonly closed: readonly string[];
  /** Set if the list reached its limit. */
  readonly isCut?: true;
  /** Set if the paths outside the roots were not all listed. */
  readonly lacksNamed?: true;
}

/** What a node's snapshot has shown to be its own. */
export interface Claim {
  readonly service: string;
  readonly files: readonly string[];
  readonly folders: readonly string[];
}

export interface FileVersion {
  /** Such as `file`, `directory` or `symlink to TARGET`. */
  readonly entry: string;
  readonly owner: string;
  readonly mode: string;
  readonly sizeBytes: number;
  readonly inode: string;
  /** The file's own times, by the host's clock. */
  readonly modifiedAtMs: number;
  readonly changedAtMs: number;
  /** Since when the path is known to have had this version. */
  readonly fromMs: number;
  /** Omitted unless it is a regular file that a pass has dealt with. */
  readonly content?: Content;
}

export type Content = { readonly hasSecrets?: true } & (
  | { readonly kind: 'text'; readonly text: string }
  /** A certificate's names and dates, or a binary file's checksum. */
  | { readonly kind: 'summary'; readonly text: string }
  /** `withheld` is for `readAsRoot: false`. */
  | { readonly kind: 'secret' | 'withheld' | 'large' | 'denied' | 'over-limit' }
);

export interface PastVersion {
  /** `null` if the path did not exist. */
  readonly version: FileVersion | null;
  readonly fromMs: number;
  readonly untilMs: number;
  /** Set if the host has no time for the change, which then came between this and `untilMs`. */
  readonly lastSeenMs?: number;
}

export const ROOTS = ['/var/spool/cron', '/run/systemd/system', '/usr/local/etc', '/etc'];

/** Programs rewrite these as they work. They are caches and records, and not configuration. */
export const ALWAYS_EXCLUDED = [
  ...['*/.git', '*/.*.sw?', '*/__pycache__', '/etc/ld.so.cache', '/etc/.pwd.lock', '/etc/.updated'],
  ...['/etc/lvm/archive', '/etc/lvm/cache', '/var/spool/cron/at*s', '/var/spool/cron/atspool'],
];

export const LIMITS = {
  entries: 50_000,
  named: 600,
  fileBytes: 128 * 1024,
  textBytes: 32 * 1024 ** 2,
  versionsPerPath: 10,
  pastBytes: 8 * 1024 ** 2,
  pastMs: 30 * 24 * 3_600_000,
};

/** Matches the paths that `find -path` does once the patterns are expanded, and whatever is under them. */
export function createExclusion(patterns: readonly string[]): (path: string) => boolean {
  const sources = expandPatterns(patterns).map((pattern) =>
    pattern
      .replace(/[\\^$.+()[\]{}|]/g, '\\$&')
      .replace(/\*+/g, '.*')
      .replaceAll('?', '.'),
  );
  const matcher = new RegExp(`^(${sources.join('|')})(/|$)`, 's');
  return (path) => patterns.length > 0 && matcher.test(path);
}

export const isUnder = (path: string, folders: readonly string[]): boolean =>
  folders.some((folder) => isWithin(path, folder));

/** Returns a test for whether a pass would have listed a path that exists. */
export function createCoverage({
  roots,
  named,
  excluded,
  closed,
  isCut,
  lacksNamed,
}: Scope): (path: string) => boolean {
  const isExcluded = createExclusion(excluded);
  return (path) =>
    ((!lacksNamed && named.includes(path)) || (!isCut && isUnder(path, roots))) &&
    !isExcluded(path) &&
    !isUnder(posix.dirname(path), closed);
}

/** Changes whenever anything about the path does, even if it ends up as it was. */
export const getStamp = (version: FileVersion | null | undefined): string =>
  version ? `${version.inode} ${version.changedAtMs} ${version.sizeBytes}` : '';

export const getLines = (version: FileVersion | null | undefined): readonly string[] | undefined =>
  version?.content?.kind === 'text' ? version.content.text.split('\n').slice(0, -1) : undefined;

export const getLinkTarget = (path: string, { entry }: FileVersion): string | undefined =>
  entry.startsWith('symlink to ') ? posix.resolve(posix.dirname(path), entry.slice('symlink to '.length)) : undefined;

/**
 * Returns `null` if the path did not exist then, and `undefined` if that is not known.
 *
 * @param latestMs - If the index does not go back to `atMs`, its oldest version will do, unless it is newer than this.
 */
export function findVersionAt(
  files: HostFiles,
  path: string,
  atMs: number,
  latestMs = atMs,
): FileVersion | null | undefined {
  const earlier = files.past[path]?.find(({ untilMs }) => untilMs > atMs);
  if (earlier) return earlier.fromMs <= latestMs ? earlier.version : undefined;
  const version = files.current[path];
  if (version) return version.fromMs <= latestMs ? version : undefined;
  return files.past[path] ? null : undefined;
}
