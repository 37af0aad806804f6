/**
 * A typed change to a node's host or service. Medic reads the prior state before it builds the command, so every change
 * has a real rollback. Paths are absolute, owners are `user:group`, and modes are octal, such as `0644`.
 */
export type Change =
  /** Replaces text in an existing file. The edits must not overlap. */
  | { readonly kind: 'edit-file'; readonly path: string; readonly edits: readonly TextEdit[] }
  /** Puts a file or symbolic link back as it is in the node's healthy snapshot. */
  | { readonly kind: 'restore-file'; readonly path: string }
  | ({ readonly kind: 'create-file'; readonly path: string; readonly content: string } & Permissions)
  | ({ readonly kind: 'create-directory'; readonly path: string } & Permissions)
  /** Never overwrites the destination. Without `to`, the path is moved into Medic's own folder on the host. */
  | { readonly kind: 'move'; readonly path: string; readonly to?: string }
  /** Creates a symbolic link, or changes where one points. */
  | { readonly kind: 'set-symlink'; readonly path: string; readonly to: string }
  | { readonly kind: 'set-owner'; readonly path: string; readonly owner: string; readonly recursive: boolean }
  | { readonly kind: 'set-mode'; readonly path: string; readonly mode: string }
  /**
   * Gives the owner read and write permission on a directory and everything in it, and execute permission on the
   * directories. Other permission bits are unchanged.
   */
  | { readonly kind: 'grant-owner-access'; readonly path: string }
  /** Sets or clears the immutable (`i`) or append-only (`a`) attribute. */
  | { readonly kind: 'set-attribute'; readonly path: string; readonly attribute: 'i' | 'a'; readonly on: boolean }
  /** Controls a systemd unit, container or test process. `unit` defaults to the one that runs the target node. */
  | {
      readonly kind: 'control-unit';
      readonly unit?: string;
      readonly operation: UnitOperation;
      readonly recreate?: Recreation;
    }
  /** Has systemd read its unit files again, without restarting anything. */
  | { readonly kind: 'reload-unit-files' }
  /** Changes a limit of the target's running process. `resource` is a `prlimit` name, and `value` is `SOFT:HARD`. */
  | { readonly kind: 'set-process-limit'; readonly resource: string; readonly value: string }
  /** Sends a signal to one process on the target's host. `program` is the kernel's short name for it. */
  | { readonly kind: 'signal-process'; readonly pid: number; readonly program: string; readonly signal: ProcessSignal }
  /** Raises the memory limit of the target's container. */
  | { readonly kind: 'set-memory-limit'; readonly bytes: number }
  /** Raises `NanoCpus`, `CpuQuota` or `PidsLimit` of the target's container, or connects `Network.NAME` with aliases. */
  | { readonly kind: 'set-container'; readonly property: string; readonly value: string }
  /** Adds or deletes one network entry. `entry` has the format that {@link NetworkTable} describes. */
  | {
      readonly kind: 'network';
      readonly table: NetworkTable;
      readonly operation: 'add' | 'delete';
      readonly entry: string;
    }
  /** Sets an interface's MTU, or its state to `up` or `down`. */
  | {
      readonly kind: 'set-interface';
      readonly device: string;
      readonly setting: 'mtu' | 'state';
      readonly value: string;
    }
  | { readonly kind: 'set-sysctl'; readonly name: string; readonly value: string }
  /** Mounts or unmounts a file system, or remounts it with `options`, such as `rw`. `mount` uses /etc/fstab. */
  | {
      readonly kind: 'mount';
      readonly path: string;
      readonly operation: 'mount' | 'unmount' | 'remount';
      readonly options?: string;
    }
  /** Changes a runtime setting through the service's API. `name` is the service's own dotted name for it. */
  | { readonly kind: 'set-service-setting'; readonly name: string; readonly value: string }
  /** Makes one of the routine administrative API calls that Medic predefines for the service. */
  | { readonly kind: 'admin-call'; readonly name: string }
  /** Sends one statement to the console that the service declares, such as a SQL client. It has no rollback. */
  | { readonly kind: 'run-statement'; readonly statement: string; readonly database?: string }
  /** Runs one of the operations that the service declares, such as `reload`. */
  | { readonly kind: 'run-operation'; readonly name: string }
  | ObjectChange;

/**
 * A change to a Kubernetes object in the service's namespace. `object` is such as `deployment/web`, and a field is a path
 * such as `spec.template.spec.containers[web].image`.
 */
export type ObjectChange =
  /** Gives `fields`, or else all fields, their healthy values. A deleted Service or ConfigMap is created again. */
  | { readonly kind: 'restore-object'; readonly object: string; readonly fields?: readonly string[] }
  | { readonly kind: 'patch-object'; readonly object: string; readonly edits: readonly FieldEdit[] }
  | { readonly kind: 'scale'; readonly object: string; readonly replicas: number }
  | { readonly kind: 'restart-rollout'; readonly object: string }
  /** Gives a workload the pod template of one of its revisions. The default is the last one that was healthy. */
  | { readonly kind: 'roll-back'; readonly object: string; readonly revision?: string }
  /** Deletes a volume claim that was never bound, and so holds no data, and creates it again with these edits. */
  | { readonly kind: 'replace-claim'; readonly object: string; readonly edits: readonly FieldEdit[] };

/**
 * `value` is JSON or plain text, and `null` removes the field. With `old`, it replaces only that text, which must occur
 * once in the field.
 */
export interface FieldEdit {
  readonly field: string;
  readonly value: string;
  readonly old?: string;
}

/**
 * One replacement in a text file. `old` is one or more whole lines that occur exactly once in the file, and `new`
 * replaces them. An empty `old` appends to the file, and an empty `new` deletes the lines. Neither ends with a line
 * break.
 */
export interface TextEdit {
  readonly old: string;
  readonly new: string;
}

/**
 * Makes a restart create the node's container again with Compose. `file`, a Compose or env file on the machine, is first
 * edited or, without edits, restored. If it is empty, the files are used as they are.
 */
export interface Recreation {
  readonly file: string;
  readonly edits: readonly TextEdit[];
}

export const isRecreation = (change: Change): boolean =>
  change.kind === 'control-unit' && change.recreate !== undefined;

export interface Permissions {
  readonly owner: string;
  readonly mode: string;
}

/** Excludes what a client would take for an option or a connection string. */
export const DATABASE_NAME = /^[\p{L}\d_][\p{L}\d_ .@-]{0,63}$/u;

export type ProcessSignal = 'TERM' | 'KILL' | 'CONT' | 'HUP';

/** Before `start` and `restart`, systemd is told to reload unit files and reset the unit's failed state. */
export type UnitOperation = (typeof UNIT_OPERATIONS)[number];

export const UNIT_OPERATIONS = ['start', 'stop', 'restart', 'reload', 'enable', 'disable', 'mask', 'unmask'] as const;

/**
 * A list of network entries on a host, and the format of one entry:
 * - `route`: a line of `ip route show table all`, such as `10.0.2.0/24 via 10.0.1.1 dev eth0`.
 * - `routing-rule`: a line of `ip rule`, such as `100: from all to 10.0.2.4 lookup 7`.
 * - `address`: such as `10.0.1.4/24 dev eth0`.
 * - `neighbour`: a permanent entry, such as `10.0.1.5 dev eth0 lladdr 02:00:00:00:00:01`.
 * - `qdisc`: such as `dev eth0 root tbf rate 1Mbit burst 32Kb lat 50ms`.
 * - `iptables`: a line of `iptables-save` after its table, such as `-t filter -A INPUT -p tcp --dport 22 -j ACCEPT`.
 * - `nftables`: family, table, chain and rule, such as `inet filter input tcp dport 22 accept`.
 * - `ipset`: a set and one member, such as `f2b-sshd 10.0.1.5`.
 * - `nft-set`: family, table, set and one member, such as `inet f2b-table addr-set-sshd 10.0.1.5`.
 *
 * A chain's drop policy is written as `-t filter -P INPUT DROP` or `inet filter input policy drop`.
 */
export type NetworkTable = (typeof NETWORK_TABLES)[number];

export const NETWORK_TABLES = [
  'route',
  'routing-rule',
  'address',
  'neighbour',
  'qdisc',
  'iptables',
  'nftables',
  'ipset',
  'nft-set',
] as const;

/** firewalld builds its nftables tables again at each reload, and recent versions let no other process change them. */
export const isFirewalldTable = (name = ''): boolean => /^firewalld(_|$)/.test(name);

export const isFirewallSet = (table: string): boolean => table === 'ipset' || table === 'nft-set';
