import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import { instant, type Target } from '../../../src/domain/ids.js';
import { gap, known, type Reading } from '../../../src/domain/monitor/reading.js';
import { collect, whyNoExit } from '../../../src/host/collect.js';
import type { Host } from '../../../src/host/host.js';
import type { ProcessAnswer, ProcessManager } from './manager.js';
import type { ProcessStatus } from './status.js';

/** The word of the hosts on each node. */
export type StatusOf = (node: Target) => Reading<ProcessStatus>;

export interface ProcessLook {
  readonly manager: ProcessManager;
  /** By their names. */
  readonly hosts: ReadonlyMap<string, Host>;
  /** Why nothing is known of the process of any other node. */
  readonly otherwise: string;
  readonly clock: () => number;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

/** A host's word on its nodes is small; half a megabyte is far more than it can be. */
const MAX_BYTES = 512 * 1024;

/** Asks each host about all its nodes, all hosts at once. */
export async function lookAtProcesses(look: ProcessLook): Promise<StatusOf> {
  const { manager, otherwise, clock } = look;
  const told = new Map(
    await Promise.all(
      manager.everyNode().map(async (question) => [question.host, await askHost(look, question)] as const),
    ),
  );
  const seen = { at: instant(clock()), source: 'hosts' };
  return (node) => told.get(manager.commands(node)?.status.host ?? '')?.(node) ?? gap(otherwise, seen);
}

/** Some versions of systemd tell what they know and end with 1 all the same, as they do not know all that is asked. */
async function askHost(look: ProcessLook, question: ShellCall): Promise<StatusOf> {
  const { manager, hosts, timeoutMs, signal, clock } = look;
  const { host, command } = question;
  const { outcome, output } = await collect(
    hosts.get(host) as Host,
    { command, timeoutMs, maxBytes: MAX_BYTES },
    signal,
  );
  const seen = { at: instant(clock()), source: host };
  const failure = whyNoExit(outcome);
  if (failure !== null) return () => gap(failure, seen);
  const answer = manager.read(question, output);
  return (node) => {
    const status = statusIn(answer, node);
    if (status !== undefined && typeof status !== 'string') return known(status, seen);
    const ended = `exit ${outcome.exitCode}: ${output.trim().slice(0, 120)}`;
    return gap(outcome.exitCode === 0 ? (status ?? 'the answer of the host is not understood') : ended, seen);
  };
}

/** Of a host with one node the question about that one may be the same. */
function statusIn(answer: ProcessAnswer | null, node: Target): ProcessStatus | string | undefined {
  if (answer?.kind === 'statuses') return answer.statuses.get(node);
  return answer?.kind === 'status' && answer.node === node ? answer.status : undefined;
}
