import type { LoggedChange } from '../src/domain/change-log/logged-change.js';
import type { Violation } from '../src/domain/monitor/violation.js';
import type { WatchTimings } from '../src/domain/profile.js';
import type { HostFiles } from '../src/drift/host-index/files.js';
import { SHIPPED_COMMANDS } from '../src/host/read/shipped-commands.js';
import type { HostSettings } from '../src/host/settings.js';
import type { SelfScope } from '../src/policy/classifiers/self.js';
import type { ClassificationRules } from '../src/policy/classify.js';
import type { CommandTable } from '../src/policy/commands/table.js';
import type { Reasoner } from '../src/reasoner/reasoner.js';
import type { OpenSubject } from '../src/subject/type.js';
import type { TicketTimes } from '../workflows/contract.js';

/** `P` is the cluster state, which activities only pass to the service's own functions and never inspect. */
export interface SubjectContext<P = unknown> extends OpenSubject<P> {
  readonly reasoner: Reasoner;
  readonly watch: WatchTimings;
  readonly times: TicketTimes;
  /** Tickets can query the other services of the same environment. A lab has none. */
  readonly environment?: string;
  /** Set if the tickets of other services may query neither this service nor its hosts. */
  readonly isPrivate?: boolean;
  readonly hostSettings?: readonly HostSettings[];
  /** The known hosts of the environment that run no service. They can only be queried. */
  readonly otherHosts?: HostAccess;
  /** The names and addresses of the service's hosts in medic.yaml, including those that Medic cannot log in to. */
  readonly configuredHosts?: readonly string[];
  /** The Kubernetes namespace of a declared service's pods. */
  readonly namespace?: string;
  /** The table of commands, with the entries of the team and the pack. Defaults to the shipped one. */
  readonly commands?: CommandTable;
  /** Set for one query, by `allowConfiguredNames`. */
  readonly resolvableNames?: readonly string[];
  readHostFiles?(access: HostAccess, host: string): Promise<HostFiles | undefined>;
  /** The address of each host in medic.yaml, by name. Services share a host if they give the same address. */
  readonly machines?: ReadonlyMap<string, string>;
  /** Like `machines`, but a container counts as the machine that runs it. */
  readonly physicalMachines?: ReadonlyMap<string, string>;
  /** The service's type and pack. Only services of one kind can have the same fault. */
  readonly kind?: string;
  /** The services that this one uses: those in `dependsOn`, and those that it was seen to connect to. May form cycles. */
  listDependencies?(): Promise<readonly { readonly service: string; readonly isObserved: boolean }[]>;
  /** The services that this one's configuration names. */
  listNamedServices?(): Promise<readonly string[]>;
  /** Reads the recent changes of the workloads that alerts name, which are not logged if they belong to no service. */
  readAlertChanges?(violations: readonly Violation[]): Promise<readonly LoggedChange[]>;
  /** Current as of the last `listDependencies`. */
  getComposeProject?(): string | undefined;
  /** The service's type, and the folder for its learned playbooks. If omitted, no playbook is drafted. */
  readonly learning?: { readonly type: string; readonly folder: string };
}

export type HostAccess = Pick<SubjectContext, 'hosts' | 'hostSettings' | 'physicalMachines'>;

/** Lists the declared services. A worker's `get` and `has` also find the implicit subjects. */
export type SubjectContexts = ReadonlyMap<string, SubjectContext>;

/** Throws if this worker is not configured for the service. A retry on another worker may succeed. */
export function getSubjectContext(subjectContexts: SubjectContexts, subject: string): SubjectContext {
  const context = subjectContexts.get(subject);
  if (!context) throw new Error(`this worker has no service named ${subject}`);
  return context;
}

export const getClassifierRules = (
  { subject, endpoints, hosts, configuredHosts = [], commands = SHIPPED_COMMANDS, resolvableNames }: SubjectContext,
  self: SelfScope,
): ClassificationRules => ({
  commandClassifiers: subject.commandClassifiers,
  httpClassifiers: subject.httpClassifiers,
  toolApis: subject.tools,
  commands,
  resolvableNames,
  self,
  endpoints: endpoints(),
  hosts: [...hosts.keys(), ...configuredHosts],
});
