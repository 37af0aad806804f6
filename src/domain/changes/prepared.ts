import type { Instant, Target } from '../ids.js';
import type { Change, ObjectChange, Permissions, UnitOperation } from './change.js';
import type { ObjectSite } from './object-site.js';

/** A change and the prior state, read before approval. The step's command is built only from these fields. */
export interface PreparedChange {
  readonly change: Change;
  /**
   * A summary of the state before the change, such as a file mode or checksum. The step refuses to run if the state no
   * longer matches. The value is `null` if the state will exist only after an earlier step of the plan has run.
   */
  readonly before: string | null;
  /** What the step changes, as lines for the approver. */
  readonly diff: readonly string[];
  /** Where and how the change is applied on a host. Omitted for a change made through the service's API. */
  readonly site?: ChangeSite;
  /** Set for a change to a Kubernetes object. */
  readonly object?: ObjectSite;
  /** The node that is changed, if the step's target is that of a named action, such as `tikv-1 /data/core.1`. */
  readonly node?: Target;
  /** Set if the change belongs to a named action, and only restores a value from when its node was healthy. */
  readonly isRestore?: true;
  readonly isRollback?: true;
}

export type ServiceManager = 'systemd' | 'systemd-user' | 'docker' | 'podman' | 'labctl';

export interface ChangeSite {
  readonly host: string;
  readonly sudo: boolean;
  /** Where the original state is saved for rollback. A relative path starts at the login directory. */
  readonly folder: string;
  /** The change's `path` and `to`, with symbolic links resolved. */
  readonly realPath?: string;
  readonly realTo?: string;
  /** Other paths that lead to `realPath` and `realTo`, or to a part of them, through a mount or a hard link. */
  readonly aliases?: readonly string[];
  readonly toAliases?: readonly string[];
  /**
   * Identifies the file that the approver saw, by its inode, birth time, size and a checksum. Omitted if there is no
   * file yet, or if an earlier step of the plan writes it.
   */
  readonly identity?: string;
  /** Set if `realPath` is a program or a folder with programs, so that whatever takes its place may be executed. */
  readonly holdsProgram?: true;
  /** Set if a change of mode only takes permissions away from the file's group and from other users. */
  readonly tightensMode?: true;
  /**
   * For a recursive change, the keys and other secrets that it leaves alone: a regular expression for file names, and
   * globs for paths. Omitted if the change gives the folder back to the service, which must be able to read its keys.
   */
  readonly skipped?: { readonly names: string; readonly paths: readonly string[] };
  /** The data directories of the host's nodes, as configured and with symbolic links resolved. */
  readonly dataDirs: readonly string[];
  readonly hasUnknownData: boolean;
  /** The services on the host, the step's own first, so that a refusal can name the one that it protects. */
  readonly dataOwners?: readonly DataOwner[];
  readonly restored?: RestoredFile;
  /** The new content of a Compose or env file, and the checksum of the project that was judged with it. */
  readonly recreation?: { readonly pieces: RestoredFile['pieces']; readonly resolved: string };
  /** The absolute path of the directory on the host in which Medic records the commands that it runs. */
  readonly journal?: string;
  readonly unit?: ChangedUnit;
  /** For a signal, the unit or container of each node on the host, or `null` if it is not known. */
  readonly nodes?: { readonly manager: ServiceManager; readonly units: Readonly<Record<Target, string | null>> };
  readonly process?: SignalledProcess;
  /** For a move to another mount, how much is copied. */
  readonly copiedKib?: number;
  /** The host rolls the change back after this time, unless Medic logs in over a new connection. */
  readonly confirmSeconds?: number;
  /**
   * Set on a change to a unit if an earlier step of the plan moves or mounts something. That step may restore the
   * node's data, so the check that the node is safe to start is deferred until the plan runs.
   */
  readonly followsMove?: true;
  /** The service's own check of its configuration, which must succeed before a running node is restarted. */
  readonly validation?: string;
  /** The earlier file changes that a restart puts into effect. Its rollback reverts them and restarts again. */
  readonly activates?: readonly string[];
  /**
   * Set if a restart that fails with the old files too makes the changes in `activates` again. Plans of version 0.3
   * lack it, and run the script that was approved.
   */
  readonly reapplies?: true;
  /**
   * Set if the change adds text that will be executed, such as a line in a script, and Medic cannot confirm that the
   * text was there when the node was healthy. The change then needs two approvers.
   */
  readonly addsCode?: true;
  /** Set if the change could disturb network traffic, but only restores the host's healthy value. */
  readonly restoresHealthy?: true;
}

export interface DataOwner {
  readonly service: string;
  readonly dataDirs: readonly string[];
  /** True if one of its nodes has no known data directory, and does not declare that it has none. */
  readonly isUnknown: boolean;
}

/** How to rebuild a file. Lines that the host still has are copied there, so that no secret leaves it. */
export interface RestoredFile extends Permissions {
  /** Set if no node is known to have been healthy with this version. The policy then takes it for an edit. */
  readonly isUnproven?: true;
  /** The state of the file that the pieces refer to. */
  readonly from: string;
  /** Each is a line of text, or a run of the current lines with the line ending to give them. */
  readonly pieces: readonly (string | { readonly start: number; readonly count: number; readonly isCrlf: boolean })[];
  readonly sizeBytes: number;
}

/** `isSuperseded` is set if the snapshot is of an earlier run, because the latest already has the current version. */
export type Restoration = {
  readonly at: Instant;
  readonly isSuperseded?: true;
  /** Set if it is from the host's index, and was replaced `at` that time. A `previous` version is not known to be good. */
  readonly remembered?: 'healthy' | 'previous';
} & (
  | { readonly link: string }
  /** A Compose or env file. */
  | { readonly pieces: RestoredFile['pieces']; readonly diff: readonly string[] }
  | { readonly file: RestoredFile; readonly diff: readonly string[] }
);

export interface ChangedUnit {
  readonly name: string;
  readonly manager: ServiceManager;
  /** The node that runs in the unit, or `null` if the unit runs some other program. */
  readonly member: Target | null;
  /** The unit's state when the step begins. `failing` means that it has crashed or keeps restarting. */
  readonly status?: 'running' | 'failing' | 'stopped';
}

/**
 * What a process is to the nodes on its host:
 * - `main`: a node's main process, or one without which a port of the node would close.
 * - `child`: any other process of a node.
 * - `unmanaged`: a server that may be one of the nodes, although it is in none of their units.
 * - `service`: a process that another permanent unit or a container depends on.
 * - `stray`: anything else, such as a command that a person or a job started.
 */
export type ProcessRole = 'main' | 'child' | 'unmanaged' | 'service' | 'stray';

export interface SignalledProcess {
  readonly role: ProcessRole;
  readonly member: Target | null;
  /** The systemd service or scope that the process runs in. */
  readonly unit: string | null;
}

export type SignalChange = Extract<Change, { readonly kind: 'signal-process' }>;

/** No signal can be taken back, but only one that could lose a node's data or stop another service needs two people. */
export const needsTwoApprovers = ({ signal }: SignalChange, { role }: SignalledProcess): boolean =>
  signal === 'KILL' ? role !== 'stray' : signal === 'TERM' && role === 'service';

export type PathChange = Extract<Change, { readonly path: string }>;

export const isPathChange = (change: Change): change is PathChange => 'path' in change;

/** Checks whether a change sets the owner or mode of everything below its path. */
export const isRecursive = (change: Change): boolean =>
  change.kind === 'grant-owner-access' || (change.kind === 'set-owner' && change.recursive);

/** Checks whether a change affects everything below its path. */
export const isDeep = (change: Change): boolean =>
  isRecursive(change) || ['move', 'set-symlink', 'mount'].includes(change.kind);

export type StatementChange = Extract<Change, { readonly kind: 'run-statement' }>;
/** A change that runs a command which the service declares. */
export type OperationChange = Extract<Change, { readonly kind: 'run-operation' }> | StatementChange;
export type ServiceChange = Extract<Change, { readonly kind: 'set-service-setting' | 'admin-call' }> | OperationChange;
export type HostChange = Exclude<Change, ServiceChange | ObjectChange>;

export const isObjectChange = (change: Change): change is ObjectChange => 'object' in change;

export const isOperationChange = (change: Change): change is OperationChange =>
  change.kind === 'run-operation' || change.kind === 'run-statement';

export const isServiceChange = (change: Change): change is ServiceChange =>
  change.kind === 'set-service-setting' || change.kind === 'admin-call' || isOperationChange(change);

export const isHostChange = (change: Change): change is HostChange =>
  !isServiceChange(change) && !isObjectChange(change);

/**
 * Returns the operation that a step actually performs on its unit. A restart of a unit that is down is replaced by a
 * start. The step then takes nothing out of service, even if the unit has recovered by the time the step runs.
 */
export const getEffectiveOperation = (
  { operation, recreate }: Extract<Change, { kind: 'control-unit' }>,
  { unit }: ChangeSite,
): UnitOperation =>
  operation === 'restart' && !recreate && (unit?.status === 'failing' || unit?.status === 'stopped')
    ? 'start'
    : operation;
