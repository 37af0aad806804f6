import { posix } from 'node:path';
import { type Dependencies, type FactKind, getDifferenceKey } from '../../domain/drift/comparison.js';
import type { HostProcess } from '../../domain/drift/processes.js';
import type { Instant } from '../../domain/ids.js';
import { isWithin } from '../../policy/classifiers/paths.js';

/**
 * The files, settings and host state that a node depends on, at a point in time and with secrets masked. Each item, such
 * as a file's owner or a route, is called a fact.
 */
export interface Snapshot {
  readonly at: Instant;
  readonly role: string | null;
  /** Set if the node's peers always have the same runtime settings as the node. */
  readonly sharesSettings?: true;
  /**
   * Names, addresses and ports that are specific to this node, such as `{ name: 'tikv-0', 'port 0': '20160' }`. All
   * nodes use the same keys, so their values can be matched up when nodes are compared.
   */
  readonly identity: Readonly<Record<string, string>>;
  /** Changes whenever the machine boots. Omitted if it could not be read. */
  readonly bootId?: string;
  readonly process: ProcessState;
  /** All the node's processes. Omitted if they were not all read. */
  readonly processes?: readonly Pick<HostProcess, 'pid' | 'program' | 'command' | 'state'>[];
  readonly dependencies: Omit<Dependencies, 'peerAddresses'>;
  readonly logFiles: readonly string[];
  /** The node's folders in /etc, whose files are in the host's index. */
  readonly configFolders?: readonly string[];
  /** Keyed by `getDifferenceKey`. `null` means that the item, such as a file, does not exist. */
  readonly facts: Readonly<Record<string, string | null>>;
  readonly lines: Readonly<Record<string, readonly string[]>>;
  readonly inodes: Readonly<Record<string, Inode>>;
  /** For these kinds, anything missing from `facts` is known not to exist. */
  readonly completeKinds: readonly FactKind[];
  /** What could not be read, such as `sysctl`. A later comparison cannot tell whether it has changed. */
  readonly unread?: readonly string[];
  /** Keyed by directory. `stable` means that numbered, rotated and temporary files were left out. */
  readonly listings: Readonly<Record<string, 'all' | 'stable'>>;
  /** `files` are its Compose and env files, by their paths on the machine. */
  readonly container?: {
    readonly created: string;
    readonly project?: string;
    readonly service?: string;
    readonly files: readonly string[];
    /** Those of `files` that every user of the machine can read. */
    readonly openFiles?: readonly string[];
    readonly mountPoints: readonly string[];
  };
  /** Entries in data directories whose owner, mode or attribute is unusual. */
  readonly outliers: readonly string[];
  /** The files of each data directory that could be listed in full, with `*` for numbers, as in `/db/*.sst`. */
  readonly dataFiles?: Readonly<Record<string, Readonly<Record<string, 'present' | 'empty'>>>>;
}

export interface ProcessState {
  /** A unit is `idle` while it waits for a socket or a timer to start it. */
  readonly state: 'running' | 'idle' | 'stopped' | 'unknown';
  /** The kernel's short name for the program that the main process runs. */
  readonly name?: string;
  /** Identifies one run of the process. */
  readonly runId: string | null;
  /** The time of the latest start by the host's clock, even if the process has exited since. */
  readonly startedAtMs: number | null;
  readonly restarts: number | null;
}

/** A file's identity and times. The times are by the host's clock. */
export interface Inode {
  readonly type: string;
  readonly number: string;
  readonly sizeBytes: number;
  /** The file's creation time, or zero if the file system does not record it. */
  readonly bornAtMs: number;
  readonly modifiedAtMs: number;
  readonly changedAtMs: number;
}

export interface FactId {
  readonly kind: FactKind;
  readonly name: string;
}

/** A fact's value. `null` means that the thing does not exist, and `undefined` that the value is unknown. */
export type FactValue = string | null | undefined;

/** Matches numbered, rotated and temporary file names, even after `./`. It is also a POSIX extended regular expression. */
export const CHURNING_NAME = /[0-9]{3}|[.][0-9]+([.]|$)|(^|[/._-])te?mp([._-]|$)|[.](swp|old|gz|pid|sock)$|~$/;

export const PATH_KINDS: readonly FactKind[] = ['file', 'program', 'entry', 'owner', 'mode', 'attribute'];

/** Files that every process on a host uses. A change to them applies without a restart. */
export const HOST_FILES = ['/etc/hosts', '/etc/resolv.conf', '/etc/nsswitch.conf'];

export function parseFactKey(key: string): FactId {
  const space = key.indexOf(' ');
  return { kind: key.slice(0, space) as FactKind, name: key.slice(space + 1) };
}

export function getFact(snapshot: Snapshot, { kind, name }: FactId): FactValue {
  const value = snapshot.facts[getDifferenceKey({ kind, name })];
  if (value !== undefined) return value;
  if (kind === 'setting' || kind === 'unit')
    return snapshot.facts[getDifferenceKey({ kind, name: `${name.split('.')[0]}.*` })];
  if (snapshot.completeKinds.includes(kind)) return null;
  if (kind === 'file') return getFact(snapshot, { kind: 'entry', name }) === null ? null : undefined;
  if (kind !== 'entry' || snapshot.inodes[name]) return undefined;
  const listing = snapshot.listings[posix.dirname(name)];
  return listing === 'all' || (listing === 'stable' && !CHURNING_NAME.test(posix.basename(name))) ? null : undefined;
}

export const isBelow = (path: string, directory: string): boolean => path !== directory && isWithin(path, directory);

export const isInDataDir = ({ dependencies }: Snapshot, path: string): boolean =>
  dependencies.dataDirs.some((directory) => isBelow(path, directory));

/** If a startup file changed after the process started, the process may never have read the new version. */
export function isChangedSinceStart({ dependencies, inodes, process }: Snapshot, path: string): boolean {
  const changedAtMs = inodes[path]?.changedAtMs ?? 0;
  return dependencies.startFiles.includes(path) && changedAtMs > (process.startedAtMs ?? Number.POSITIVE_INFINITY);
}

export type FactEntry = readonly [key: string, value: Snapshot['facts'][string]];

/**
 * Use this to build or copy a snapshot's facts. With hundreds of keys, `Object.fromEntries` and a spread take quadratic
 * time and memory. An object without a prototype starts as a hash table.
 */
export function indexFacts(entries: readonly FactEntry[]): Record<string, FactEntry[1]> {
  const byKey = Object.create(null);
  for (const [key, value] of entries) byKey[key] = value;
  return Object.setPrototypeOf(byKey, Object.prototype);
}
