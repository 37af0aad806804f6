import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import type { CommandRow } from '../../../src/policy/row.js';
import type { ProcessStatus } from './status.js';

/**
 * What runs the processes of nodes on their hosts: the lab's `labctl`, systemd, an engine of containers. Whoever wants to know or to
 * change something gets the command line to type there, which is what people see and approve; what it printed is read here as well.
 */
export interface ProcessManager {
  /** `null`: it runs no such node. */
  commands(node: Target): ProcessCommands | null;
  /** Questions that together tell how every node is: one for each host. */
  everyNode(): readonly ShellCall[];
  /** What else can be typed to look, for whoever chooses freely; names of nodes and units stand in capitals. */
  looks(): readonly string[];
  /** What the output of one of its questions says; `null`: it is none of them, or not understood. */
  read(question: ShellCall, output: string): ProcessAnswer | null;
  /** What its commands do to the nodes. */
  readonly rows: readonly CommandRow[];
}

/** The command lines for the process of one node. */
export interface ProcessCommands {
  readonly status: ShellCall;
  /** The end of its log. */
  readonly log: ShellCall;
  readonly start: ShellCall;
  /** Lets it go on when it is paused. */
  readonly resume: ShellCall;
  readonly stop: ShellCall;
}

/** In place of a status, a text says why there is none. */
export type ProcessAnswer =
  | { readonly kind: 'status'; readonly node: Target; readonly status: ProcessStatus | string }
  | { readonly kind: 'statuses'; readonly statuses: ReadonlyMap<Target, ProcessStatus | string> }
  | { readonly kind: 'log'; readonly end: LogEnd };

export interface LogEnd {
  /** The oldest first; empty ones are left out. */
  readonly lines: readonly string[];
  /** How often it tells that the process was started again by itself. */
  readonly restarts: number;
}

/** A node's process under the name by which it is managed on a host that can be asked. Plain data: pictures hold it. */
export interface Service {
  readonly node: Target;
  readonly host: string;
  /** Of systemd without its suffix: `tikv-20160`; or of a container. */
  readonly name: string;
  /** Changes need `sudo`, which must not ask for a password. */
  readonly sudo: boolean;
  /** Its unit is one of the user who logs in; absent: of the system. */
  readonly systemd?: 'user';
  /** It is a container of this engine; absent: a unit of systemd. */
  readonly engine?: 'docker' | 'podman';
  /** See `ProcessStatus.logFile`. */
  readonly logFile?: string;
}

/** Several in one: each answers for the nodes that it runs. */
export const together = (managers: readonly ProcessManager[]): ProcessManager => ({
  commands: (node) => firstOf(managers, (manager) => manager.commands(node)),
  everyNode: () => managers.flatMap((manager) => manager.everyNode()),
  looks: () => managers.flatMap((manager) => manager.looks()),
  read: (question, output) => firstOf(managers, (manager) => manager.read(question, output)),
  rows: managers.flatMap(({ rows }) => rows),
});

function firstOf<T>(managers: readonly ProcessManager[], ask: (manager: ProcessManager) => T | null): T | null {
  for (const manager of managers) {
    const answer = ask(manager);
    if (answer !== null) return answer;
  }
  return null;
}

export const linesOf = (output: string): readonly string[] => output.split('\n').filter((line) => line.trim() !== '');

/** The rest of the line that begins with `start`; `null`: there is none, or it is empty. */
export const lineAfter = (output: string, start: string): string | null =>
  output
    .split('\n')
    .find((line) => line.startsWith(start))
    ?.slice(start.length) || null;

/** What runs on one host, and how it is managed there, as medic.yaml has it. */
export interface Services {
  readonly services: readonly string[];
  readonly sudo: boolean;
  readonly systemd?: 'system' | 'user';
  readonly containers?: 'docker' | 'podman';
}

/** What a host lets the user who looks do with its services. */
export interface Access {
  /** In words: as whom, by which manager, how each service is. */
  readonly seen: readonly string[];
  /** What to do so that Medic can look and act there; `null`: nothing. */
  readonly advice: string | null;
}

/** For a node whose host cannot be asked: what would be asked there, of a host that does not exist. */
export function outOfReach(node: Target): ProcessCommands {
  const on = (command: string): ShellCall => ({ kind: 'shell', host: 'hosts', command });
  return {
    status: on(`inspect ${node}`),
    log: on(`logs ${node} --tail 20`),
    start: on(`start ${node}`),
    resume: on(`unpause ${node}`),
    stop: on(`stop ${node}`),
  };
}
