import type { ApprovalFact } from '../domain/approval/proposal.js';
import type { Expectation } from '../domain/diagnosis/expectation.js';
import type { HttpCall } from '../domain/diagnosis/query.js';
import type { Difference } from '../domain/drift/comparison.js';
import type { Instant, Target } from '../domain/ids.js';
import type { Reading } from '../domain/monitor/reading.js';
import type { QuorumState } from '../policy/quorum-state.js';

/** Who the nodes of a service are, and which of them protect each other. `P` is the cluster state. */
export interface Members<P> {
  /** Lists the nodes that are supposed to be in service. Without it, YAML checks can cover only the whole cluster. */
  nodes?(state: P): readonly SubjectNode[];
  /** Lets verification end as soon as a repaired process exits. Without it, verification waits until its deadline. */
  processStatus?(state: P, node: Target): Reading<NodeProcess>;
  /**
   * Describes the nodes whose hosts Medic can access. Called for every sample. Without it, Medic cannot compare nodes
   * with their healthy state.
   */
  describeNodes?(state: P): readonly NodeDescription[];
  /** Returns a target's playbook parameters, such as its `host`, `unit` and `address`. Unknown values are left out. */
  getParameters?(state: P, target: Target): Readonly<Record<string, string>>;
  /**
   * Returns the facts that identify a target in an approval: its name, ID, address and process start time. A new
   * process with the same name counts as a different target. Do not include facts that change during normal operation.
   */
  identity(state: P, target: Target): readonly ApprovalFact[];
  /** Lists conditions that look wrong but are expected, such as a planned stop. */
  expectations?(state: P): readonly Expectation[];
  /** Returns the replica groups and their members. It needs a state that was read at the `placement` level of detail. */
  quorum(state: P): QuorumState;
}

interface NodeProcess {
  readonly state: string;
  /** True if the state is `exited` because someone stopped the process. */
  readonly stoppedByRequest: boolean;
  readonly startedAt: Instant | null;
}

export interface SubjectNode {
  readonly name: Target;
  /** What a sentence calls the node, if its name would be read as its host's: `mosquitto on core-1`. */
  readonly label?: string;
  /**
   * The node's role, such as `store`, `pd` or `replica`. A health check or a data source can be limited to some roles.
   */
  readonly role: string;
  /**
   * Values for the `{{placeholders}}` in a data source, such as `address` (`host:port`), `hostname` and `port`. `host`
   * is the name of the entry in `hosts` that runs the node. Unknown values are left out.
   */
  readonly parameters: Readonly<Record<string, string>>;
}

/** Describes where and how a node runs. Medic discovers the node's other dependencies by inspecting its host. */
export interface NodeDescription {
  readonly name: Target;
  /** See `SubjectNode`. */
  readonly label?: string;
  /** Nodes with the same role are compared with each other. `null` if the role is not known. */
  readonly role: string | null;
  /** The other roles without which the node cannot work. If it fails, their hosts are the first to be compared too. */
  readonly dependsOn?: readonly string[];
  /** The name of the host that runs the node. */
  readonly host: string;
  readonly sudo: boolean;
  readonly runner: NodeRunner;
  /** True if this cluster state shows that the node is running. False if it is not, or if that is unknown. */
  readonly isUp: boolean;
  /** A value that changes when the process restarts, if the service reports one. */
  readonly runId?: string;
  /** The `host:port` addresses that the node serves, in the same order for all nodes of a role. */
  readonly addresses: readonly string[];
  readonly dataDirs?: readonly string[];
  /** Set by `dataDirs: []`. */
  readonly hasNoData?: true;
  readonly configFiles?: readonly string[];
  readonly logFiles?: readonly string[];
  readonly settings?: RuntimeSettings;
  readonly configCheck?: ConfigCheck;
  readonly deployedBy?: DeploymentTool;
}

/** A service's own tool that may have generated its configuration files. */
export interface DeploymentTool {
  readonly name: string;
  /** Matches a comment that the tool puts at the top of its files. */
  readonly header: RegExp;
  /** Says how to undo a change to a file in the tool's own settings. */
  describeFix(difference: Difference): string;
}

/** How to make a service's own program validate a configuration file without starting the service. */
export interface ConfigCheck {
  /** The program's file name, without a directory. */
  readonly program: string;
  /** Matches the path of the configuration file. */
  readonly file: RegExp;
  /** Added to a running process's own arguments, it makes the program validate them and exit without any change. */
  readonly flag: string;
  /** The arguments for a node that is down. Omit it if the exit code does not tell a valid file from an invalid one. */
  readonly buildArguments?: (paths: { readonly file: string; readonly dataDir: string }) => readonly string[];
  /** Matches a line of output that is printed only if the service would start. */
  readonly acceptance: RegExp;
  /** Matches a line of output that gives a reason why the service would not start. */
  readonly rejection: RegExp;
}

/** What starts a node's process. */
export type NodeRunner =
  /** `name` has no `.service` suffix. */
  | { readonly kind: 'systemd'; readonly name: string; readonly isUserUnit: boolean }
  /** A container. `isHost` is set if Medic treats the container as the node's host and runs commands inside it. */
  | { readonly kind: 'container'; readonly name: string; readonly engine: 'docker' | 'podman'; readonly isHost?: true }
  /** A process in a local test lab. Medic reads nothing outside `directory`. */
  | { readonly kind: 'lab'; readonly name: string; readonly directory: string }
  /** It is not known what starts the process, so Medic finds the process by the port on which it listens. */
  | { readonly kind: 'unknown' };

interface SettingsQuery {
  readonly call: HttpCall;
  parse(body: string): readonly (readonly [name: string, value: string])[];
}

/** How to read a node's runtime settings. */
export interface RuntimeSettings {
  /** A query whose response is a JSON object, or a JSON list of alternating names and values. */
  readonly call: HttpCall;
  /**
   * Matches the dotted names of settings to leave out of comparisons. These are settings that change automatically,
   * such as the primary's address after a failover, or whose reported value belongs to another node, as when a member
   * returns its leader's settings.
   */
  readonly ignored?: RegExp;
  /**
   * Settings that other queries report in formats of their own. The name `PREFIX.*` gives the value of every setting
   * with that prefix that is not listed. If a query fails, its settings are unknown.
   */
  readonly more?: SettingsQuery | readonly SettingsQuery[];
  /** Set if the nodes of this role have one set of settings between them, so that a peer proves nothing about it. */
  readonly isShared?: true;
}
