import { NETWORK_TABLES, type NetworkTable, type TextEdit } from '../changes/change.js';
import type { Call, HttpCall } from '../diagnosis/query.js';
import type { Instant, Target } from '../ids.js';
import type { FileOwner } from '../lasting/origin.js';
import type { ContainerReport } from './container.js';
import type { HostReport } from './host-changes.js';
import type { ProcessTable } from './processes.js';

/**
 * A kind of property that Medic records about a node in order to detect changes. Each item below gives the kind, then
 * what identifies the property, and after the semicolon its value.
 * - `file`: path; redacted text of a configuration file, unit file, drop-in, script or name resolution file.
 * - `program`: path; size and checksum of an executable or other binary file that the node needs.
 * - `entry`: path; `file`, `directory` or `symlink to TARGET`.
 * - `data`: a path in a data directory, with `*` for the numbers in its name; `present`, or `empty` if all are empty.
 * - `owner`: path; `user:group`. `mode`: path; octal mode. `attribute`: path; `i`, `a`, `ia` or `none`.
 * - `mount`: mount point; `SOURCE TYPE OPTIONS`. `space`: mount point; `ok`, `full` or `no free inodes`.
 * - `unit`: systemd or container property, such as `MemoryMax`; its value.
 * - `limit`: `prlimit` resource name, such as `nofile`; `SOFT:HARD` of the running process.
 * - `listener`: port, such as `tcp/443`; its holder, as `unit NAME`, `program NAME` or `unknown`.
 * - `lock`: path; its holder, as for `listener`.
 * - a network table: the entry, in the format of {@link NetworkTable}; `present`.
 * - `interface`: `DEVICE mtu` or `DEVICE state`; its value. `sysctl`: name; value.
 * - `job`: an active unit, or the path of a cron file, that names the node and can stop a process; a checksum.
 * - `account`: the user that runs the node; `UID:GID` and its groups.
 * - `certificate`: path; `valid`, `expired` or `not yet valid`. `clock`: `offset`; `ok` or the offset from Medic's.
 * - `setting`: dotted name of a runtime setting of the service; its value.
 * - `object`: a Kubernetes object's `kind/name`, followed by a field path unless it was created or deleted; its value.
 */
export type FactKind =
  | 'file'
  | 'program'
  | 'entry'
  | 'data'
  | 'owner'
  | 'mode'
  | 'attribute'
  | 'mount'
  | 'space'
  | 'unit'
  | 'limit'
  | 'listener'
  | 'lock'
  | NetworkTable
  | 'interface'
  | 'sysctl'
  | 'job'
  | 'account'
  | 'certificate'
  | 'clock'
  | 'setting'
  | 'object';

/** The kinds of snapshot entry that record whether a path exists. */
export const EXISTENCE_KINDS: readonly FactKind[] = ['file', 'program', 'entry'];

export const NETWORK_KINDS: readonly FactKind[] = [...NETWORK_TABLES, 'interface'];

/** A `null` value means that the item does not exist, never that its value is unknown. */
export interface Difference {
  readonly kind: FactKind;
  readonly name: string;
  /** For a changed file, `healthy` and `current` are only short descriptions. The text is in `hunks`. */
  readonly healthy: string | null;
  readonly current: string | null;
  readonly basis: 'snapshot' | 'peers';
  /** When the value changed, if the host records that. */
  readonly changedAt?: Instant;
  /** The field manager that Kubernetes recorded, such as `kubectl-edit` or `helm`. It is a program, not a person. */
  readonly changedBy?: string;
  /** Set if the object belongs to a Service that the workload calls: that Service, as `service/NAME`. */
  readonly upstream?: string;
  /** Set for a Compose or env file. It is on the container's machine, and applies only to a new container. */
  readonly definesContainer?: true;
  /** True if the node was seen healthy with the current value in effect, not merely awaiting a restart. */
  readonly wasHealthyWith?: true;
  /** Number of entries under a directory whose owner changed in the same way. They are not listed separately. */
  readonly descendants?: number;
  /** Whether a change of owner or mode took access away from the user that runs the node. Omitted if unknown. */
  readonly isAccessLost?: boolean;
  /** If a file system is full, the file or directory outside the node's data that used up the space or inodes. */
  readonly filledBy?: SpaceUser;
  /** True if a file has changed and the service's own configuration check accepts the new content. */
  readonly passesCheck?: true;
  /** The changed lines. A missing or replaced file has a single hunk with all the lines of the healthy file. */
  readonly hunks?: readonly Hunk[];
  /** Set if a file parsed when the node was healthy, but does not parse now. */
  readonly syntaxError?: { readonly format: FileFormat; readonly line: number };
  /** The first lines of each file that an edit, such as an `include`, makes the process read, by path. */
  readonly includes?: Readonly<Record<string, readonly string[]>>;
  /** If a file or directory is missing or was replaced, the owner and mode that it has on a healthy node. */
  readonly permissions?: { readonly owner: string; readonly mode: string };
  /** If a link now leads to something with another owner or mode, both values, such as `root:root 0700`. */
  readonly targetAccess?: { readonly healthy: string; readonly current: string };
  /** Where a missing or replaced file or directory was moved, found by searching for its original inode. */
  readonly movedTo?: string;
  /** The tool, job or package that writes this path, if the host shows one. */
  readonly managedBy?: FileOwner;
  /** For a member of a firewall set, or a rule that uses a set: the plain rules that were in effect added or removed. */
  readonly plainRules?: readonly Pick<Difference, 'kind' | 'name' | 'current'>[];
}

export interface SpaceUser {
  readonly path: string;
  /**
   * True if no process has the file or directory open, and all of its content was written both within the last hour and
   * after Medic's first snapshot of the node.
   */
  readonly isNewAndClosed: boolean;
  /** What keeps the file open, as `unit NAME`, `program NAME` or `unknown`. */
  readonly heldBy?: string;
  /** True if the file has been deleted. Its space is freed when the last process closes it. */
  readonly isDeleted?: true;
  /** For a directory, its largest file. */
  readonly example?: string;
}

export interface Notice {
  /** A `keep-note` asks for something to be left unchanged. A `disk-error` comes from the host's system log. */
  readonly kind: 'keep-note' | 'disk-error';
  readonly source: string;
  readonly text: string;
}

/** What the new directory holds is not known. It may be empty, or a copy. */
export const REPLACED_DATA = 'directory, recreated';

/** Comparisons that version 0.5 stored have a longer value. */
export const isReplacedData = (value: string | null): boolean => value?.startsWith(REPLACED_DATA) === true;

/** The formats whose files are compared by key. */
export type FileFormat = 'JSON' | 'YAML' | 'TOML' | 'INI';

/** One run of changed lines in a file or, if the file is compared by key, one changed setting. */
export interface Hunk {
  /** The 1-based line in the current file at which the change starts. */
  readonly line: number;
  readonly healthy: readonly string[];
  readonly current: readonly string[];
  /**
   * Set if the file is compared by key: the path of the setting, such as `server.port`. There are several if the setting
   * was renamed or moved, or if its neighbours were deleted with it.
   */
  readonly keys?: readonly string[];
  /** True if the file is compared by key, and a secret in the setting's value changed. */
  readonly changesSecret?: true;
  /** Comments that were added next to a setting. They do not count as a change. */
  readonly comments?: readonly string[];
  /** Omitted if there is none, as when redaction hides needed text. The edits for two keys can overlap. */
  readonly revert?: TextEdit;
}

/** An error message that the process or its service manager has reported since the node was last healthy. */
export interface ReportedError {
  /** A path, `journal`, `container log`, `configuration check` or `exit status`. */
  readonly source: string;
  readonly text: string;
  /** When it was last logged, by Medic's clock. Omitted if the log does not say. */
  readonly at?: Instant;
  /** True for a failed exit status, and for an error with which the process exited. */
  readonly isFatal: boolean;
  /**
   * - `survived`: a line at a fatal level that did not end the process.
   * - `near-exit`: an error shortly before a failed exit, which may or may not have led to it.
   * - `last-output`: the last line before a failed exit, if Medic recognises no error in it.
   */
  readonly kind?: 'survived' | 'near-exit' | 'last-output';
  /** Set if it was logged while the node still passed its checks, or before its latest failed start. It is never fatal. */
  readonly isEarlier?: true;
  /** Set with `isEarlier` if it was last logged before the previous incident with this symptom ended. */
  readonly isBeforeRecovery?: true;
  /** How many messages that differ only in numbers and IDs were read. Omitted for one. */
  readonly count?: number;
  /** For a fatal error, the lines just before it that say what was wrong. */
  readonly context?: string;
}

/** A log that was searched for errors. With neither `since` nor `lastLines`, all of it was. */
export interface ReadLog {
  readonly source: string;
  readonly since?: Instant;
  /** Set if only its end was read, and that has no times. */
  readonly lastLines?: number;
}

/** The state of a path that an error names. */
export interface NamedPath {
  readonly path: string;
  /** Set if it is known not to exist, and not just hidden by a directory that Medic cannot enter. */
  readonly isMissing?: true;
  /** The path or else its nearest existing directory, and then each directory above that not everyone may enter. */
  readonly entries: readonly {
    readonly path: string;
    /** Set for a symlink. The other fields then describe its target, unless `type` is `symlink` because it has none. */
    readonly linksTo?: string;
    readonly type: string;
    readonly owner: string;
    readonly mode: string;
    readonly changedAt: Instant;
  }[];
  /** Such as `/var (ext4 rw), 12% of its space and 80% of its inodes free`. */
  readonly volume?: string;
}

/** The files, ports and other resources that a node needs, as recorded while it or its peers were healthy. */
export interface Dependencies {
  readonly unit: string | null;
  /** The `user:group` that runs the process. */
  readonly user: string | null;
  /** The numeric ID of the user that runs the node. */
  readonly uid?: string;
  /** The network interfaces that have the node's addresses. Omitted if none is known. */
  readonly devices?: readonly string[];
  /** The directory against which the process resolves relative paths. */
  readonly workingDirectory: string | null;
  /** Files read at the next start: unit files, drop-ins, scripts, the program and its configuration. */
  readonly startFiles: readonly string[];
  readonly dataDirs: readonly string[];
  /** Paths besides `startFiles` and `dataDirs` that the process refers to or keeps open, such as logs. */
  readonly paths: readonly string[];
  /** Files that differ, although nothing shows that the node reads them. Omitted if there are none. */
  readonly nearbyFiles?: readonly string[];
  readonly ports: readonly number[];
  /** The node's own `host:port` addresses, and those of the other members. */
  readonly addresses: readonly string[];
  readonly peerAddresses: readonly string[];
}

/** A node compared with its healthy snapshot and its healthy peers. All text is redacted. */
export interface Comparison {
  readonly node: Target;
  /** What a sentence calls the node, if its name would be read as its host's: `mosquitto on core-1`. */
  readonly label?: string;
  readonly container?: ContainerReport;
  readonly host: string | null;
  readonly at: Instant;
  readonly snapshotAt: Instant | null;
  /** Set if files are compared with an earlier snapshot: the first of the node's latest healthy run. */
  readonly filesAt?: Instant;
  readonly peers: readonly Target[];
  /** `failing` means that the process is not running, or has restarted repeatedly since it was last healthy. */
  readonly process: 'running' | 'failing' | 'unknown';
  /** True if the service manager has restarted the process repeatedly since the node was last healthy. */
  readonly isCrashLooping?: true;
  /**
   * How far a restart has got:
   * - `pending`: the healthy process has exited, and systemd has not yet started it again.
   * - `starting`: the process started seconds ago, and does not listen on its ports yet.
   * - `stuck`: a start script or an `ExecStartPre` command is still running instead of the service's program.
   */
  readonly startup?: 'pending' | 'starting' | 'stuck';
  readonly startedAt: Instant | null;
  /** Set if the service declares a `reload` operation that does not stop the node. */
  readonly canReload?: true;
  readonly dependencies: Dependencies;
  /** The reported error messages, without duplicates. The messages from each source are ordered oldest first. */
  readonly errors: readonly ReportedError[];
  readonly logs?: readonly ReadLog[];
  readonly namedPaths?: readonly NamedPath[];
  /** The text files with which the node starts, and those in its configuration folder. The last written is first. */
  readonly configFiles?: readonly { readonly path: string; readonly writtenAt: Instant }[];
  /** Set if it is known when the failure began, so that every error from before it is marked or left out. */
  readonly hasFailureStart?: true;
  readonly differences: readonly Difference[];
  /** Omitted if the processes were not read. */
  readonly processes?: ProcessTable;
  readonly notices?: readonly Notice[];
  readonly notChecked: readonly { readonly what: string; readonly why: string }[];
  /** True if part of the host was not read in time, and the next comparison would give it longer. */
  readonly needsMoreTime?: true;
  /** The startup files that were written after the running process started, so that it may never have read them. */
  readonly unappliedFiles?: readonly string[];
  /**
   * For an unhealthy node, the comparisons of other nodes. Each has only the differences that concern this node: a
   * change that both have, or one that affects the traffic between them. Nodes with none are left out.
   */
  readonly related?: readonly Comparison[];
  /** The other nodes whose hosts did not answer in time, and which may therefore be missing from `related`. */
  readonly unreadNodes?: readonly Target[];
  /** For people and the model. It is not ranked, and the rules neither blame nor revert it. */
  readonly nextDoor?: NextDoor;
  /** What else has changed on the node's host, and then on other hosts. */
  readonly hostChanges?: readonly HostReport[];
}

/** What has restarted or changed in the other services that share a host or a dependency with a node. */
export interface NextDoor {
  readonly since: Instant;
  /** The latest first. */
  readonly changed: readonly Neighbour[];
  readonly unchanged: readonly string[];
  readonly unread: readonly string[];
}

export interface Neighbour extends NeighbourChanges {
  readonly service: string;
  readonly node: Target;
  readonly host: string;
  /** Such as `links uses mysql`. */
  readonly relation: string;
}

export interface NeighbourChanges {
  readonly isFailing: boolean;
  readonly startedAt: Instant | null;
  readonly changes: readonly {
    readonly text: string;
    readonly lines: readonly string[];
    readonly at?: Instant;
    readonly isHostWide?: true;
  }[];
}

/** Names the item of `notChecked` that says that the inspection of a host timed out or broke off. */
export const describeWholeHost = (host: string | null): string => `the host ${host}`;

/** The item of `notChecked` that says that a service has more nodes than a comparison reads. */
export const FURTHER_NODES = 'changes on further nodes';

/** The item of `notChecked` that says that a note asking to keep a change may have been missed. */
export const NOTES = 'notes on the host';

/** The item of `notChecked` that says that the host's index could not be brought up to date. */
export const INDEXED_FILES = 'other configuration files';

/** The `source` of an error with which the service's validator rejects the files that the node would start with. */
export const CONFIG_CHECK = 'configuration check';

/** A node that its own validator rejects cannot start, so there is no need to wait for it to try. */
export const failsConfigCheck = ({ errors }: Pick<Comparison, 'errors'>): boolean =>
  errors.some(({ source }) => source === CONFIG_CHECK);

/** Returns why a comparison stopped before its end, or `null` if it finished. */
export const getInterruption = ({ host, notChecked }: Comparison): string | null =>
  notChecked.find(({ what }) => what === describeWholeHost(host))?.why ?? null;

/** A comparison is fetched like any other query, so that it can be recorded and replayed as evidence. */
export const DIFF_API = 'diff';

/** Higher than for other evidence, so that the model can decide without fetching the full text. */
export const MAX_COMPARISON_EXCERPT_BYTES = 6 * 1024;

/** Builds the query whose response is a node's {@link Comparison} as JSON. */
export const buildDiffCall = (node: Target): HttpCall => ({
  kind: 'http',
  api: DIFF_API,
  method: 'GET',
  path: `/nodes/${encodeURIComponent(node)}`,
});

export const ALONE_SUFFIX = '?scope=node';

/** Like {@link buildDiffCall}, but the comparison has no `related` nodes, so only one host is read. */
export function buildLoneDiffCall(node: Target): HttpCall {
  const call = buildDiffCall(node);
  return { ...call, path: call.path + ALONE_SUFFIX };
}

/** Builds the query for what has changed under a path on a node's host. For `/`, it also covers other hosts. */
export function buildFilesCall(node: Target, path: string): HttpCall {
  const call = buildDiffCall(node);
  return { ...call, path: `${call.path}?files=${encodeURI(path)}` };
}

/** Returns a key that identifies which property of a node changed, such as `mode /etc/app.conf`. */
export const getDifferenceKey = ({ kind, name }: Pick<Difference, 'kind' | 'name'>): string => `${kind} ${name}`;

/** Splits the name of an `object` difference. `field` is omitted if the whole object was created or deleted. */
export function parseObjectFact(name: string): { readonly object: string; readonly field?: string } {
  const at = name.indexOf(' ');
  return at < 0 ? { object: name } : { object: name.slice(0, at), field: name.slice(at + 1) };
}

/**
 * Builds the query that rechecks one property of a node, such as a file's mode. The response is `same` if the property
 * has its healthy value, and `differs` otherwise. If the property cannot be read, there is no response.
 *
 * @param line - Limits the comparison to one added or removed line of a file (given by its beginning), or to one option
 *   of a mount.
 */
export function buildFactCall(node: Target, difference: Pick<Difference, 'kind' | 'name'>, line?: string): HttpCall {
  const call = buildDiffCall(node);
  const narrowing = line === undefined ? '' : `&line=${encodeURIComponent(line)}`;
  return { ...call, path: `${call.path}?fact=${encodeURIComponent(getDifferenceKey(difference))}${narrowing}` };
}

/** Marks a `buildFactCall` query about a healthy peer, which is made only for comparison. */
export const PEER_CHECK_SUFFIX = '&as=peer';

/** A query that does not come from `buildFactCall` is returned unchanged. */
export function setPeerCheck(call: Call, isPeerCheck: boolean): Call {
  if (call.kind !== 'http' || call.api !== DIFF_API || !call.path.includes('?fact=')) return call;
  return { ...call, path: call.path.replaceAll(PEER_CHECK_SUFFIX, '') + (isPeerCheck ? PEER_CHECK_SUFFIX : '') };
}

export function parseComparisonBody(body: string): Comparison | null {
  try {
    const parsed: Partial<Comparison> | null = JSON.parse(body);
    return Array.isArray(parsed?.differences) ? (parsed as Comparison) : null;
  } catch {
    return null;
  }
}
