import type { Instant, Target } from '../../src/domain/ids.js';
import type { Reading } from '../../src/domain/monitor/reading.js';
import type { HostsState } from '../shared/host-diagnostics/view.js';
import type { Service } from '../shared/processes/manager.js';
import type { ProcessStatus } from '../shared/processes/status.js';

export interface ServiceLayout<Node extends NodeLayout = NodeLayout> {
  readonly name: string;
  readonly minUp: number;
  readonly nodes: readonly Node[];
  /** Omitted if medic.yaml does not say when a start is unsafe. */
  readonly unsafeStart?: readonly StartRule[];
  /** Omitted if medic.yaml has none of these settings. */
  readonly replication?: Replication;
  /** Set if the nodes are pods in which declared commands run, provided that the account may exec. */
  readonly entersPods?: true;
  readonly operations?: Readonly<Record<string, Operation>>;
}

/** How the nodes relate to each other, as medic.yaml describes it. `REPLICATION_SETTINGS` explains each key. */
export interface Replication {
  readonly role?: string;
  readonly singleRoles?: readonly string[];
  readonly members?: string;
  readonly lag?: string;
  /** Set if `minUp` is `majority`, which then follows the discovered members. */
  readonly needsMajority?: true;
  readonly groups?: readonly {
    readonly name: string;
    readonly roles?: readonly string[];
    readonly where?: string;
    readonly minUp: number | string;
    readonly size?: string;
    readonly unstarted?: string;
    readonly maxSize?: string;
  }[];
  readonly failover?: {
    readonly manager: string;
    readonly units?: readonly string[];
    readonly commands?: readonly string[];
    readonly files?: readonly string[];
    readonly cluster?: string;
    readonly inProgress?: string;
    /** In milliseconds. */
    readonly wait?: number;
  };
}

/** One of the service's own operations, as medic.yaml declares it. */
export interface Operation {
  readonly run: string;
  readonly description?: string;
  readonly roles?: readonly string[];
  readonly stops?: boolean;
  readonly starts?: boolean;
  readonly irreversible?: string;
  /** In milliseconds. */
  readonly timeout?: number;
}

/** A check that must pass before a node with one of `roles` is started or resumed. */
export interface StartRule {
  readonly check: string;
  readonly roles?: readonly string[];
  readonly on?: 'peers' | 'self';
}

export interface NodeLayout {
  readonly name: Target;
  /** See `SubjectNode`. */
  readonly label?: string;
  readonly role: string;
  /** The name of the node's entry in `hosts`. */
  readonly host: string;
  readonly hostname: string;
  readonly hasHostAccess: boolean;
  readonly port?: number;
  /** The node's address, as `hostname:port`. Omitted if the node has no port. */
  readonly address?: string;
  /** The node's unit or container. Omitted if it has none, or if Medic has no access to the host. */
  readonly service?: Service;
  readonly logFiles: readonly string[];
  readonly configFiles: readonly string[];
  readonly dataDirs: readonly string[];
  /** Set by `dataDirs: []`. */
  readonly hasNoData?: true;
}

/** The cluster state of a service. It includes the layout, so that a recorded ticket can be replayed without medic.yaml. */
export interface ServiceState extends ServiceLayout<ServiceNode>, HostsState {
  readonly at: Instant;
  /** The names or addresses that the service last listed as its members. */
  readonly members?: readonly string[];
  /** What the service last reported about each group that declares a `size`. */
  readonly groupSizes?: readonly GroupSize[];
  /** The settings that say who the members are, such as `members`, and that have no value in this sample. */
  readonly unreadMembership?: readonly string[];
  /** For each declared group whose minimum is an expression, its value. */
  readonly groupMinimums?: readonly (number | null)[];
  /** Set while Medic waits for the manager to finish a failover. */
  readonly failoverSince?: Instant;
}

interface GroupSize {
  readonly name: string;
  readonly size: number;
  readonly unstarted: number;
}

/** What the expressions in `Replication` say about a node in this sample. `null` means unknown. */
export interface Discovered {
  /** False if the node's `role` is only the one in which it was last observed. */
  readonly hasCurrentRole: boolean;
  readonly isBehind: boolean | null;
  /** For each declared group, whether the node meets its `where`. */
  readonly inGroups: readonly (boolean | null)[];
  /** The failover manager's name for the cluster, as this node reports it. */
  readonly cluster?: string;
}

export interface ServiceNode extends NodeLayout {
  readonly connection: Reading<Connection>;
  readonly process: Reading<ProcessStatus>;
  readonly discovered?: Discovered;
  /** The number of automatic restarts in quick succession. It returns to 0 when the process stays up. */
  readonly recentRestarts: number;
  /** Missing or empty directories. Medic checks them only for a ticket, and only if the process is down. */
  readonly emptyDataDirs?: readonly string[];
  /** The data directories that Medic tried to list, but could not. */
  readonly unlistedDataDirs?: readonly string[];
}

export type Connection = { readonly kind: 'open' } | { readonly kind: 'refused' | 'failed'; readonly reason: string };
