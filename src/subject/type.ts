import type { Patch } from '../domain/approval/patch.js';
import type { Step } from '../domain/approval/proposal.js';
import type { DataOwner, Restoration } from '../domain/changes/prepared.js';
import type { AlertCheck, AlertQuestion } from '../domain/diagnosis/alert-reading.js';
import type { Call, HttpCall } from '../domain/diagnosis/query.js';
import type { Comparison, NeighbourChanges } from '../domain/drift/comparison.js';
import type { RecoveredNode } from '../domain/drift/recovery.js';
import type { ChangeSign } from '../domain/episodes/signs.js';
import type { Instant, Target, TicketId } from '../domain/ids.js';
import type { FileOrigin, ReturnedChange } from '../domain/lasting/origin.js';
import type { MergeState, Publication, PublishResult } from '../domain/lasting/publication.js';
import type { RestartReview, RestartWarning } from '../domain/lasting/restart-warning.js';
import type { CheckResult, Violation } from '../domain/monitor/violation.js';
import type { ProfileName } from '../domain/profile.js';
import type { Result } from '../domain/result.js';
import type { Ticket } from '../domain/ticket/ticket.js';
import type { ObjectStore } from '../evidence/object-store.js';
import type { LogSeen } from '../evidence/seen-changes.js';
import type { Host } from '../host/host.js';
import type { EnterPod } from '../host/pod.js';
import type { Env } from '../util/env.js';
import type { CheckOnTarget, RecordedCheck } from './check-outcome.js';
import type { ServiceDefinition } from './definition.js';
import type { CheckVerdict } from './health-check.js';
import type { NodeDescription } from './members.js';
import type { ObjectChanges } from './object-changes.js';
import type { HttpResult, SubjectObserver } from './observer.js';
import type { SourceSettings } from './settings.js';

export interface OpenDeps {
  readonly profile: ProfileName;
  /** The service's hosts that medic.yaml gives access to, by name. */
  readonly hosts: ReadonlyMap<string, Host>;
  /**
   * Environment variables. The settings contain only references to secrets, whose values are read from these variables
   * or from files.
   */
  readonly env: Env;
  /** Storage that persists across restarts. */
  readonly memory: SubjectStateStore;
  /**
   * Persistent storage for information about the service's pods. If omitted, that information is lost when this process
   * exits.
   */
  readonly podMemory?: SubjectStateStore;
  /** Keeps the key for hashed values, and how workloads looked during faults. */
  readonly objects?: ObjectStore;
  /** Adds what Medic sees of the service to its environment's change log. Omitted if nothing may be logged. */
  readonly logSeen?: LogSeen;
  /** While this is true, the service's passing checks do not show that it is healthy. It never throws. */
  readonly isAlertOpen?: () => Promise<boolean>;
  /** Lists the nodes of other services at a host's address whose failure has a ticket. It never throws. */
  readonly listReportedNodes?: (hostname: string) => Promise<readonly ReportedNode[]>;
  readonly warn: (why: string) => void;
  readonly now: () => number;
  /**
   * Number of services that this process monitors.
   *
   * @default 1
   */
  readonly watched?: number;
  /**
   * Set for an on-demand investigation, which has no monitoring history to compare with. Checks that look for an
   * increase then treat a value that is already high as having increased.
   */
  readonly isOnDemand?: true;
}

/** Persistent storage for one JSON value per monitored service. */
export interface SubjectStateStore {
  /** Returns `null` if nothing is stored or the value cannot be read. */
  read(): Promise<unknown>;
  write(value: unknown): Promise<void>;
}

/** Each fact's value on each node. A node on which a fact has no value is left out. */
export type FactValues = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

/** A service's definition, together with its observer, hosts and endpoints. */
export interface OpenSubject<P = unknown, Definition = ServiceDefinition<P>> {
  readonly subject: Definition;
  /** Reads the service's state. Call its `close` method to release all resources held for the service. */
  readonly observer: SubjectObserver<P>;
  /** The hosts on which shell commands can run, by name. */
  readonly hosts: ReadonlyMap<string, Host>;
  /**
   * Explains why a host that is not in `hosts` cannot be queried. If omitted, Medic reports that the host does not
   * exist.
   */
  readonly noHostReason?: string;
  readonly enterPod?: EnterPod;
  /**
   * Returns the current mapping from `host:port` to API name. It is used to recognize HTTP requests in command lines.
   */
  endpoints(): Readonly<Record<string, string>>;
  /** Receives each of the monitor's samples with its check results. It must return at once. */
  onSample?(state: P, results: readonly CheckResult[]): void;
  /** Stores the time windows of all checks, for whoever opens the service next. It never throws. */
  saveHistory?(): Promise<void>;
  /** Returns a costly query's latest response, if it is no older than the policy allows a cluster state to be. */
  recallResponse?(call: HttpCall): HttpResult | null;
  /** The paths in a node's snapshot, or `null` unless the host's index shows that they still hold. */
  recallDependencies?(node: Target): Promise<Omit<Comparison['dependencies'], 'peerAddresses'> | null>;
  /** A cheaper comparison of a node, which has all its files but no logs. Returns `null` if they cannot be read. */
  compareFiles?(node: Target, signal?: AbortSignal): Promise<HttpResult | null>;
  /** The names of the declared queries. */
  readonly queryNames?: readonly string[];
  readonly fileRepairs?: FileRepairs;
  /** Omitted unless the service runs in pods. */
  readonly objectChanges?: ObjectChanges;
  /** Omitted if Medic takes no snapshots of the service. */
  readonly recoveries?: RecoveryWatch;
  planRestoration?(node: Target, path: string, signal?: AbortSignal): Promise<Result<Restoration>>;
  /** Lists the service's data on these hosts, from its settings and stored snapshots. */
  listData?(hosts: readonly string[], signal?: AbortSignal): Promise<DataOwner>;
  /** Lists the data of the other services on one of the service's hosts. */
  listNeighbourData?(host: string, signal?: AbortSignal): Promise<readonly DataOwner[]>;
  /** Lists the nodes on accessible hosts, from the monitor's last sample if that is recent. */
  listNodes?(signal?: AbortSignal): Promise<readonly NodeDescription[]>;
  /** Reads a node in outline, for the comparison of another service's node. Returns `null` if it cannot be read. */
  readChanges?(node: Target, isSameHost?: boolean): Promise<NeighbourChanges | null>;
  /** Checks whether Medic has ever seen a node come up again with a new process. */
  hasRestarted?(node: NodeDescription): Promise<boolean>;
  /** Lists the healthy nodes of which no snapshot can be taken. */
  listMissingSnapshots?(): readonly string[];
  /** Lists the running nodes that the monitor has found would not survive a restart. */
  listRestartWarnings?(): readonly RestartWarning[];
  /** Runs the validator now on each node whose startup files have changed since it started. */
  reviewRestarts?(state: P): Promise<RestartReview>;
  /**
   * Lists the YAML check results on which a policy decision about this state depends. For a ticket, their sources are
   * read again, and a result counts as unknown if that read does not finish in time.
   */
  listDecisiveChecks?(state: P, checks: readonly RecordedCheck[]): readonly CheckOnTarget[];
  /** Adds the current values of the facts that `CheckSupport` defines to a cluster state, before the checks run on it. */
  applyFacts?(state: P, facts: FactValues): Promise<P>;
  /**
   * Returns the secrets in the configuration of the service's nodes, to be masked by value in the output of a query.
   * Given a host, it first reads the nodes there that it has not read yet. The values must not be stored.
   */
  readSecrets?(host?: string): Promise<readonly string[]>;
  /** Returns where an operator can view the result of a query, or `null` if there is no such place. */
  getViewLink?(call: Call): string | null;
  /** Runs the alerts' own expressions. Omitted if no Prometheus is configured. */
  readonly checkAlerts?: (alerts: readonly AlertQuestion[], signal?: AbortSignal) => Promise<readonly AlertCheck[]>;
  /** Location of the source code of a service in a test lab. For other services, the location is in medic.yaml. */
  readonly source?: SourceSettings;
  /** Support for patching the source code. Omitted if the source is not accessible. */
  readonly patches?: PatchVerifier;
  /**
   * Finds the node for an address that another system supplied, such as an address in an alert. Returns `null` if no
   * node or several nodes match.
   */
  findNodeAt?(address: string): Target | null;
  /** Returns the `host:port` of a node's status port, which is also its `instance` label in Prometheus. */
  getStatusAddress?(node: Target): string | undefined;
  /** Returns the shell command with which a person can send a request to one of the service's APIs. */
  formatAsCommand?(call: HttpCall): string | undefined;
  /**
   * Returns the node that an external alert is really about, when the node that the alert names only reported the
   * problem. If omitted, the named node is always the target.
   */
  getAlertTarget?(alert: Violation): Target | null;
}

export interface TracedOrigin extends FileOrigin {
  /** Set if the patch can be published. It has `sync` if a direct change would be undone, or cannot be made. */
  readonly publication?: Publication;
  /** Says how the patch differs from what the plan asked for. */
  readonly remark?: string;
}

export interface Publisher extends Pick<Publication, 'repository' | 'commandSha'> {
  read(id: string): Promise<PublishResult>;
  /** Runs the team's command, unless it has ever been started for this publication. */
  publish(publication: Publication, ticket: TicketId, signal: AbortSignal): Promise<PublishResult>;
  readMerge(publication: Publication): Promise<MergeState>;
}

/** Knows where the files that Medic repairs come from, and which of those repairs did not last. */
export interface FileRepairs {
  /**
   * Finds what writes the files and objects that a plan changes, and how to correct them there.
   *
   * @param revertCommit - The commit that the plan blames.
   */
  trace(steps: readonly Step[], signal?: AbortSignal, revertCommit?: string): Promise<readonly TracedOrigin[]>;
  /** Omitted unless `configSource` has a `publish` command. */
  readonly publisher?: Publisher;
  /** Says why a person must decide, if a recent ticket has already made one of these repairs. */
  explainRepeat(steps: readonly Step[]): Promise<string | undefined>;
  /** Records the repairs of a resolved ticket. It is safe to repeat. */
  remember(ticket: Ticket): Promise<void>;
  /**
   * Looks on the affected nodes for a change that a recent repair would revert again. It is the same change only if its
   * ticket saw the value in `change`. That is omitted if the repair's own record shows it.
   *
   * @param of - Limits the search to one ticket, and adds the steps that it has in effect.
   */
  findReturned(
    violations: readonly Pick<Violation, 'target' | 'fingerprint'>[],
    signal?: AbortSignal,
    of?: Pick<Ticket, 'id' | 'applied'>,
  ): Promise<(ReturnedChange & { readonly change?: ChangeSign }) | null>;
}

/** Tests patches to a service's source code, and detects whether they have been deployed. */
export interface PatchVerifier {
  /** Applies the patch to a copy of the source and runs the tests there. */
  testPatch(patch: Patch, signal?: AbortSignal): Promise<PatchTrial>;
  /**
   * Checks whether the patch is deployed. It counts as deployed when no node still runs the revision that the patch was
   * based on. The content of the new revision is not checked.
   */
  isDeployed(state: unknown, patch: Patch): CheckVerdict;
}

export type PatchTrial =
  /** `says` describes in one line how the patch was tested. */
  { readonly isGood: true; readonly says: string } | { readonly isGood: false; readonly fault: string };

export interface TicketFault {
  readonly ticket: string;
  readonly since: Instant;
}

export interface RecoveryRequest extends TicketFault {
  readonly until: Instant;
  /** Those of every service on the node's host. */
  readonly secrets: readonly string[];
  readonly signal: AbortSignal;
}

export type WatchedNode = Pick<NodeDescription, 'name' | 'host' | 'isUp'>;

export interface RecoveryWatch<Node extends WatchedNode = WatchedNode> {
  /** Lists what is compared, if that is not the service's nodes on hosts. */
  listNodes?(): Promise<readonly Node[]>;
  /** Stores the first reading of a node during a fault. If there is none yet, `mayRead` allows one. */
  keep(node: Node, fault: TicketFault, mayRead: boolean): Promise<void>;
  listKept(fault: TicketFault): Promise<readonly Target[]>;
  observe(node: Node, request: RecoveryRequest): Promise<RecoveredNode>;
}

export interface ReportedNode {
  readonly service: string;
  /** Its unit or container. */
  readonly runsIn?: string;
  readonly port?: number;
}
