import type { TlsTexts } from '../config/tls-files.js';
import type { ErrorCode } from '../domain/errors.js';
import type { Reading } from '../domain/monitor/reading.js';
import type { Severity } from '../domain/monitor/violation.js';
import type { SubjectNode } from '../subject/capabilities/nodes.js';
import type { HealthCheck } from '../subject/health-check.js';
import type { Expression } from './expression/scope.js';
import type { ParameterValue } from './expression/translation.js';
import type { SOURCE_KINDS, SourceEntry } from './schema.js';

/** What a subject type offers to checks that are defined in YAML. */
export interface CheckSupport {
  /** The roles that its nodes can have. If omitted, any role is accepted. */
  readonly roles?: readonly string[];
  /**
   * The names of its nodes' `parameters`.
   *
   * @default ['address', 'hostname', 'port', 'host', 'unit']
   */
  readonly placeholders?: readonly string[];
  /** Ready-made sources. A source has several variants if it is read differently for different roles. */
  readonly sources?: Readonly<Record<string, readonly SourceVariant[]>>;
  /** The subject's coded checks, if they depend on its settings. The default is those of the type's `describe()`. */
  readonly codedChecks?: readonly Pick<HealthCheck<unknown>, 'name' | 'title' | 'use'>[];
  /** Absolute paths of the files or folders with its shipped checks. The default is `checks/TYPE` in Medic's package. */
  readonly files?: readonly string[];
}

/** A kind of source that a subject type adds. Its value in a file is a host and a port. */
export interface SourceProtocol {
  /** The key that selects this kind in a source. */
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

/** How a source is read on the nodes of some roles. */
export type SourceVariant = RequestVariant | StateVariant;

export interface RequestVariant
  extends Pick<SourceEntry, 'format' | 'roles' | 'on' | 'readOnly' | 'token' | 'user' | 'password' | 'tlsConfig'> {
  readonly kind: (typeof SOURCE_KINDS)[number] | 'protocol';
  /** Set for the kind `protocol`. */
  readonly protocol?: SourceProtocol;
  /** The URL, address, command or query, with its placeholders. */
  readonly template: string;
  /** The default time between reads, in samples. If omitted, it depends on the kind. */
  readonly everySamples?: number;
}

/** A source that is a part of the cluster state, and so costs no request. */
export interface StateVariant extends Pick<SourceEntry, 'roles'> {
  readonly kind: 'state';
  read(state: unknown, node: SubjectNode): Reading<unknown>;
}

export interface Source {
  readonly name: string;
  readonly scope: 'node' | 'cluster';
  readonly variants: readonly SourceVariant[];
  readonly everyMs?: number;
  readonly timeoutMs?: number;
}

/** A check whose expressions are compiled. */
export interface Check {
  readonly id: string;
  /** The title. Parameters are filled in, and the node's placeholders are not. */
  readonly title: string;
  readonly advice?: string;
  readonly severity: Severity;
  readonly forMs: number;
  readonly scope: 'node' | 'cluster';
  /** If omitted, the check covers every node. */
  readonly roles?: readonly string[];
  readonly params: Readonly<Record<string, ParameterValue>>;
  readonly when: Expression;
  readonly show: readonly Expression[];
  readonly enabled: boolean;
  /** `file:line`, or `shipped`. */
  readonly origin: string;
}

/** A change to one of the subject's coded checks. */
export interface Tuning {
  readonly id: string;
  readonly enabled?: boolean;
  readonly severity?: Severity;
  readonly forMs?: number;
}

/** A mistake in a file. The entry that contains it is skipped. */
export interface Mistake {
  readonly code: ErrorCode;
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly message: string;
}

/** Everything that a subject's files define. */
export interface CheckSet {
  readonly sources: ReadonlyMap<string, Source>;
  /** The valid checks, including those that are disabled. */
  readonly checks: readonly Check[];
  readonly codedChecks: NonNullable<CheckSupport['codedChecks']>;
  readonly tunings: readonly Tuning[];
  readonly mistakes: readonly Mistake[];
}

export const formatMistake = ({ file, line, column, message }: Mistake): string =>
  `${file}:${line}:${column}  ${message}`;

export const listEnabledChecks = ({ checks }: CheckSet): readonly Check[] => checks.filter(({ enabled }) => enabled);

export const coversNode = ({ roles }: { readonly roles?: readonly string[] }, node: SubjectNode | null): boolean =>
  node === null || (roles?.includes(node.role) ?? true);

/** Returns how a source is read on a node, or `undefined` if the node's role does not have the source. */
export const findVariant = ({ variants }: Source, node: SubjectNode | null): SourceVariant | undefined =>
  variants.find((variant) => coversNode(variant, node));

/** Returns how a variant's response is parsed. */
export function getFormat(variant: SourceVariant): NonNullable<SourceEntry['format']> {
  if (variant.kind === 'prometheus') return 'prometheus';
  return variant.kind === 'state' ? 'auto' : (variant.format ?? 'auto');
}

/** Returns the values of a node's placeholders. */
export const getPlaceholderValues = (node: SubjectNode | null): Readonly<Record<string, string>> =>
  node === null ? {} : { ...node.parameters, node: node.name, role: node.role };
