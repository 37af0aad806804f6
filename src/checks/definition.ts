import type { TlsTexts } from '../config/tls-files.js';
import type { YamlPath } from '../config/yaml-source.js';
import type { ErrorCode } from '../domain/errors.js';
import type { Reading } from '../domain/monitor/reading.js';
import type { Risk, Severity } from '../domain/monitor/violation.js';
import type { Host } from '../host/host.js';
import type { LoadedPlaybook } from '../playbooks/load.js';
import type { HealthCheck } from '../subject/health-check.js';
import type { NodeDescription, SubjectNode } from '../subject/members.js';
import type { SubjectObserver } from '../subject/observer.js';
import type { Env } from '../util/env.js';
import type { ConsoleSettings } from './console/schema.js';
import type { Expression, Term } from './expression/scope.js';
import type { ParameterValue } from './expression/translation.js';
import type { ParameterTypes } from './queries/parameters.js';
import type { SqlSettings } from './queries/schema.js';
import type { SOURCE_KINDS, SourceEntry } from './schema.js';
import type { SourceResult } from './sources/reading.js';

/** The node roles, placeholders and data sources that YAML health checks can use for a service such as TiKV. */
export interface CheckSupport {
  /** The roles that the service's nodes can have. If omitted, any role is accepted. */
  readonly roles?: readonly string[];
  /**
   * The names of each node's `parameters`, which checks can use as placeholders.
   *
   * @default ['address', 'hostname', 'port', 'host', 'unit']
   */
  readonly placeholders?: readonly string[];
  /** A source has several variants if it is read differently for different node roles. */
  readonly sources?: Readonly<Record<string, readonly SourceVariant[]>>;
  /**
   * The health checks that are implemented in code rather than YAML. Set this if the list depends on the service's
   * settings. Defaults to the checks that the adapter's `describe()` returns.
   */
  readonly codedChecks?: readonly Pick<HealthCheck<unknown>, 'name' | 'title' | 'use' | 'failsWhen'>[];
  readonly facts?: readonly FactDefinition[];
  /** The names of the operations that the service declares. */
  readonly operations?: readonly string[];
  /** Absolute paths of the built-in YAML checks. The default is `checks/TYPE` in Medic's package. */
  readonly files?: readonly string[];
  /** Absolute paths of the checks that every service has. */
  readonly basicFiles?: readonly string[];
  /** The names of built-in check files whose checks are disabled unless a team enables them. */
  readonly disabledFiles?: readonly string[];
}

/** An expression over a service's sources that says something about the service itself, such as each node's role. */
export interface FactDefinition {
  readonly name: string;
  readonly expression: string;
  /** Where the expression is written in the service's entry. */
  readonly path: YamlPath;
}

/** A service-specific network protocol. A check file gives the host and port to connect to. */
export interface SourceProtocol {
  /** The YAML key that selects this protocol in a data source's definition. */
  readonly name: string;
  readonly description: string;
  readonly format: SourceEntry['format'];
  /** Returns the server's response, or throws an error that says why there is none. */
  read(request: ProtocolRequest): Promise<string>;
}

export interface ProtocolRequest {
  readonly address: string;
  readonly login: {
    readonly username?: string;
    readonly password?: string;
    readonly tls?: TlsTexts & { readonly servername?: string };
  };
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export type SourceVariant = RequestVariant | StateVariant | ClusterStateVariant | FailedRequestsVariant;

export interface RequestVariant
  extends Pick<SourceEntry, 'format' | 'roles' | 'on' | 'readOnly' | 'token' | 'user' | 'password' | 'tlsConfig'> {
  readonly kind: (typeof SOURCE_KINDS)[number] | 'protocol';
  readonly protocol?: SourceProtocol;
  /** The URL, address, command or query, with its placeholders. */
  readonly template: string;
  /** Set if `template` has no placeholders, whatever it looks like. */
  readonly isLiteral?: true;
  /** The values of a declared query's parameters. */
  readonly arguments?: Readonly<Record<string, string>>;
  /** For `sql`, the shell command that runs the statement. */
  readonly client?: string;
  /** For `sql`, the database to use in place of the client's default. */
  readonly database?: string;
  /** By default, the source is read once in this many polls. If omitted, that depends on its kind. */
  readonly everySamples?: number;
  /** The default limit across all nodes. In a large cluster, each node is read less often to stay within it. */
  readonly readsPerSecond?: number;
  /** Set if a team's Prometheus usually scrapes these metrics, so that Medic can read them from there. */
  readonly isScraped?: true;
  /** Reads the source in code, in place of `template`. The nodes of a host are read at the same time. */
  readonly createReader?: (deps: CodedReaderDeps) => CodedReader;
}

export interface CodedReaderDeps {
  readonly open: {
    readonly hosts: ReadonlyMap<string, Host>;
    readonly observer: Pick<SubjectObserver<unknown>, 'http'>;
  };
  readonly sources: readonly Source[];
  readonly env: Env;
  readonly now: () => number;
}

/** @param nodes - The service's nodes on accessible hosts. */
export type CodedReader = (
  request: {
    readonly node: SubjectNode | null;
    readonly timeoutMs: number;
    readonly signal: AbortSignal;
    /** Set for a scheduled read. It may be answered with what was read for another service within this time. */
    readonly intervalMs?: number;
  },
  nodes: readonly NodeDescription[],
) => Promise<SourceResult>;

/** A source that reports which requests of the other sources the service failed. */
export interface FailedRequestsVariant {
  readonly kind: 'requests';
  readonly scope?: 'cluster';
  readonly roles?: undefined;
}

/** A data source that is read from the cluster state, and so needs no request of its own. */
export interface StateVariant extends Pick<SourceEntry, 'roles'> {
  readonly kind: 'state';
  readonly scope?: 'node';
  read(state: unknown, node: SubjectNode): Reading<unknown>;
}

/** A source that is read from the cluster state and has one value for the whole cluster. */
export interface ClusterStateVariant {
  readonly kind: 'state';
  readonly scope: 'cluster';
  readonly roles?: undefined;
  read(state: unknown): Reading<unknown>;
}

export interface Source {
  readonly name: string;
  readonly scope: 'node' | 'cluster';
  readonly variants: readonly SourceVariant[];
  readonly everyMs?: number;
  readonly timeoutMs?: number;
  readonly isShipped?: true;
  /** Set if the team defined the source, in its configuration or in a pack of its own. */
  readonly isConfigured?: true;
}

/** A read-only request that the service declares, for Claude and for sources. */
export interface Query extends Source {
  readonly description: string;
  readonly parameters: ParameterTypes;
  readonly variants: readonly [RequestVariant];
}

/** The name under which Claude runs its own SQL, among the declared queries. */
export const FREE_SQL = 'sql';

export interface Check {
  readonly id: string;
  /** The check's title. Its parameters are already substituted, but node placeholders are not. */
  readonly title: string;
  readonly advice?: string;
  readonly runbook?: string;
  readonly impact?: string;
  readonly severity: Severity;
  readonly risk?: Risk;
  /** The IDs of other checks that also fail as a consequence of the problem that this check detects. */
  readonly explains?: readonly string[];
  readonly blocks?: readonly string[];
  readonly oneTicket?: boolean;
  /** The checks whose failure this condition can cause. If set, the condition opens no ticket itself. */
  readonly symptom?: readonly string[];
  readonly hasRepair?: boolean;
  /** The name of the playbook in `repair`. */
  readonly repair?: string;
  /** That playbook, if the check contains it. */
  readonly playbook?: LoadedPlaybook;
  readonly forMs: number;
  readonly scope: 'node' | 'cluster';
  /** The node roles that the check applies to. If omitted, the check covers every node. */
  readonly roles?: readonly string[];
  readonly params: Readonly<Record<string, ParameterValue>>;
  readonly when: Expression;
  readonly show: readonly ShownExpression[];
  /** The values that the check's texts and its repair can use, by name. */
  readonly evidence: Readonly<Record<string, Expression>>;
  /** Calls such as `rate()` in `when` and `show`, each listed once, with inner calls before outer ones. */
  readonly terms: readonly Term[];
  readonly enabled: boolean;
  /**
   * Set for a check that every service has. It is always graphed, never reports missing data, and does not start to fail
   * on a node that a check in code already reports.
   */
  readonly isBasic?: true;
  /** Set for a pack's check. The service did not ask for a `detected` pack, so its sources may never work there. */
  readonly pack?: 'used' | 'detected';
  /** Location of the check's definition as `file:line`, or `shipped` for a built-in check. */
  readonly origin: string;
}

export interface ShownExpression extends Expression {
  /** The name under which the value is shown. The default is the expression's text. */
  readonly label?: string;
}

/** An override of the settings of a health check that is implemented in code. */
export interface Tuning {
  readonly id: string;
  readonly enabled?: boolean;
  readonly severity?: Severity;
  readonly forMs?: number;
}

/** An error in a check file. The entry that contains the error is skipped. */
export interface Mistake {
  readonly code: ErrorCode;
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly message: string;
}

export interface CheckSet {
  readonly sources: ReadonlyMap<string, Source>;
  readonly queries: ReadonlyMap<string, Query>;
  readonly sql?: SqlSettings;
  readonly console?: ConsoleSettings;
  /** The valid checks, including those that are disabled. */
  readonly checks: readonly Check[];
  /** The service's facts. Each is compiled like a check, but its `when` may have any type. */
  readonly facts?: readonly Check[];
  readonly codedChecks: NonNullable<CheckSupport['codedChecks']>;
  readonly tunings: readonly Tuning[];
  readonly mistakes: readonly Mistake[];
}

export const formatMistake = ({ file, line, column, message }: Mistake): string =>
  `${file}:${line}:${column}  ${message}`;

export const isShipped = ({ origin }: Pick<Check, 'origin'>): boolean => origin === 'shipped';

export const listEnabledChecks = ({ checks }: CheckSet): readonly Check[] => checks.filter(({ enabled }) => enabled);

export const listInlinePlaybooks = (set: CheckSet): readonly LoadedPlaybook[] =>
  listEnabledChecks(set).flatMap(({ playbook }) => playbook ?? []);

/** A `symptom` spares the polling, unless the condition needs earlier samples or the values of other nodes. */
export const isPolled = ({ symptom, terms }: Check): boolean => symptom === undefined || terms.length > 0;

export const coversNode = ({ roles }: { readonly roles?: readonly string[] }, node: SubjectNode | null): boolean =>
  node === null || (roles?.includes(node.role) ?? true);

export const findVariant = ({ variants }: Source, node: SubjectNode | null): SourceVariant | undefined =>
  variants.find((variant) => coversNode(variant, node));

export function getFormat(variant: SourceVariant): NonNullable<SourceEntry['format']> {
  if (variant.kind === 'prometheus') return 'prometheus';
  return (isRequest(variant) && variant.format) || 'auto';
}

export const isRequest = (variant: SourceVariant): variant is RequestVariant => 'template' in variant;

export const getPlaceholderValues = (node: SubjectNode | null): Readonly<Record<string, string>> =>
  node === null ? {} : { ...node.parameters, node: node.name, role: node.role };
