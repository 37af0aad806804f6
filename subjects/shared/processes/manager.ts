import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Result } from '../../../src/domain/result.js';
import type { CommandClassifier } from '../../../src/policy/classifier.js';
import type { ProcessStatus, Stop } from './status.js';

/**
 * Manages node processes on their hosts, through the lab's `labctl`, systemd or a container engine. The manager returns
 * the shell command for each query or change, and that command is what operators see and approve. The manager also
 * parses the command's output.
 */
export interface ProcessManager {
  commands(node: Target): ProcessCommands | null;
  /** Returns one query per host. Together they cover the status of every node. */
  listStatusQueries(): readonly ShellCall[];
  /**
   * Lists read-only commands, besides the status queries, that a language model can run during an investigation.
   * Placeholders for node and unit names are in capitals.
   */
  listExampleQueries(): readonly string[];
  /** Returns `null` for a query that is not this manager's, or for unrecognised output. */
  parseOutput(question: ShellCall, output: string): ProcessQueryResult | null;
  /** Returns the query that settles a node's status, if this output of the usual query leaves it open. */
  getDetailedQuery?(node: Target, output: string): ShellCall | null;
  getStopsQuery?(node: Target): StopsQuery | null;
  readonly rows: readonly CommandClassifier[];
}

/** What differs between systemd and the container engines. */
export interface Runner {
  commands(service: Service): ProcessCommands;
  /** Builds the status command for all the services on one host. */
  showAll(services: readonly Service[]): string;
  /** @param isAlone - Set if the query was about no other service. */
  parseStatus(output: string, name: string, isAlone?: boolean): Result<ProcessStatus>;
  readonly details?: {
    areNeeded(output: string, name: string): boolean;
    /** @param output - Any answer about the service. It shows whether the service's name is an alias. */
    buildCommand(service: Service, output: string): string;
  };
  getStopsQuery(service: Service): StopsQuery;
  isLogCommand(service: Service, command: string): boolean;
  listExamples(service: Service): readonly string[];
}

/** Asks a node's host when its other services last stopped. */
export interface StopsQuery {
  readonly command: string;
  parse(output: string): readonly Stop[];
}

export interface ProcessCommands {
  readonly status: ShellCall;
  readonly log: ShellCall;
  readonly start: ShellCall;
  readonly resume: ShellCall;
  readonly stop: ShellCall;
}

export type ProcessQueryResult =
  | { readonly kind: 'status'; readonly node: Target; readonly status: Result<ProcessStatus> }
  | { readonly kind: 'statuses'; readonly statuses: ReadonlyMap<Target, Result<ProcessStatus>> }
  | { readonly kind: 'log'; readonly end: LogTail };

export interface LogTail {
  /** Non-empty lines, oldest first. */
  readonly lines: readonly string[];
  readonly restarts: number;
}

/** The systemd unit or container that runs a node. Plain data, because it is stored in the cluster state. */
export interface Service {
  readonly node: Target;
  readonly host: string;
  /** The systemd unit name without its suffix, such as `tikv-20160`, or the container name. */
  readonly name: string;
  /** Whether changes need `sudo`, which must be passwordless. */
  readonly sudo: boolean;
  /** Set if the unit belongs to the login user. If omitted, it is a system unit. */
  readonly systemd?: 'user';
  /** The engine that runs the container. If omitted, the service is a systemd unit. */
  readonly engine?: 'docker' | 'podman';
  /**
   * Set if Medic treats the container itself as the host and runs host commands inside it. `docker` and `podman`
   * commands then run on `machine.host`.
   */
  readonly machine?: { readonly host: string; readonly sudo: boolean };
  /** Path of the process's own log file. Omitted if none is known. */
  readonly logFile?: string;
}

export const splitNonEmptyLines = (output: string): readonly string[] =>
  output.split('\n').filter((line) => line.trim() !== '');

/** Returns the rest of the line that begins with `start`, or `null` if there is no such line or the rest is empty. */
export const findLineSuffix = (output: string, start: string): string | null =>
  output
    .split('\n')
    .find((line) => line.startsWith(start))
    ?.slice(start.length) || null;

export interface HostServices {
  /** The host's level. If it has one, its sudoers rules are checked against that instead. */
  readonly access?: string;
  readonly services: readonly string[];
  readonly sudo: boolean;
  readonly systemd?: 'system' | 'user';
  readonly containers?: 'docker' | 'podman';
  readonly container?: string;
}

export interface HostAccess {
  /** Human-readable findings: the user, the service manager and each service's state. */
  readonly seen: readonly string[];
  /** The change needed for Medic to query and act on the host, or `null` if none is needed. */
  readonly advice: string | null;
}

/** If the manager does not run the node, returns placeholders that show an operator what to run. They cannot run. */
export function getCommands(manager: ProcessManager, node: Target): ProcessCommands {
  const on = (command: string): ShellCall => ({ kind: 'shell', host: 'hosts', command });
  return (
    manager.commands(node) ?? {
      status: on(`inspect ${node}`),
      log: on(`logs ${node} --tail 20`),
      start: on(`start ${node}`),
      resume: on(`unpause ${node}`),
      stop: on(`stop ${node}`),
    }
  );
}
