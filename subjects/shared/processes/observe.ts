import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import { instant, type Target } from '../../../src/domain/ids.js';
import { gap, known, type Reading, unavailableGap } from '../../../src/domain/monitor/reading.js';
import { type Result, success } from '../../../src/domain/result.js';
import { explainMissingExitCode, runAndCollect } from '../../../src/host/collect.js';
import type { Host } from '../../../src/host/host.js';
import { pollStatus } from '../../../src/host/polls.js';
import { dropStragglers } from '../../../src/util/stragglers.js';
import type { ProcessManager, ProcessQueryResult } from './manager.js';
import { checkStoppedAlone } from './observe-stops.js';
import type { ProcessStatus } from './status.js';

export type ProcessStatusLookup = (node: Target) => Reading<ProcessStatus>;

export interface ProcessQuery {
  readonly manager: ProcessManager;
  readonly hosts: ReadonlyMap<string, Host>;
  /** The reason to report when a node has no status because this process manager does not run the node. */
  readonly otherwise: string;
  readonly clock: () => number;
  readonly timeoutMs: number;
  /** Set for a routine poll, which shares one command with those of the other services on the host. */
  readonly intervalMs?: number;
  readonly signal?: AbortSignal;
}

/** The least time to allow for a host query, which includes an SSH login. */
export const HOST_QUERY_TIMEOUT_MS = 8_000;

export const LATE_HOST = 'the host had not answered by the time that the others had';

const UNPARSED = "the host's response could not be parsed";
const MAX_BYTES = 512 * 1024;
/** The units or containers in a status query. */
const NAMES = /(?<= show ).+(?= -p )|(?<=}' ).+$/;

/** Why each host's latest status query got no answer. */
const failures = new WeakMap<Host, { readonly why: string; readonly atMs: number }>();
const FAILURE_MEMORY_MS = 30_000;

export function getRecentFailure(host: Host | undefined, nowMs: number): string | null {
  const failure = host && failures.get(host);
  return failure && nowMs - failure.atMs < FAILURE_MEMORY_MS ? failure.why : null;
}

/** A host that has just failed to answer is asked again, but does not hold up a ticket's read of the others. */
export async function observeProcesses(processQuery: ProcessQuery): Promise<ProcessStatusLookup> {
  const { manager, hosts, otherwise, clock, intervalMs } = processQuery;
  const reads = new Map(
    manager.listStatusQueries().map((question) => [question.host, queryHost(processQuery, question)]),
  );
  const getFailure = (host: string) => getRecentFailure(hosts.get(host), clock());
  const resultsByHost = new Map(await dropStragglers(reads, (host) => intervalMs !== undefined || !getFailure(host)));
  const seen = { at: instant(clock()), source: 'hosts' };
  return (node) => {
    const host = manager.commands(node)?.status.host ?? '';
    const lookUp = resultsByHost.get(host);
    if (lookUp === null) return gap(getFailure(host) ?? LATE_HOST, { ...seen, source: host });
    return lookUp?.(node) ?? unavailableGap(otherwise, seen);
  };
}

/**
 * Queries one host. The output is parsed even after a non-zero exit, because some systemd versions exit with code 1 if
 * they do not know a requested property, but still print the other properties.
 */
async function queryHost(processQuery: ProcessQuery, question: ShellCall): Promise<ProcessStatusLookup> {
  const { manager, hosts, timeoutMs, intervalMs, signal, clock } = processQuery;
  const host = hosts.get(question.host) as Host;
  const run = (command: string) =>
    runAndCollect(host, { command, timeoutMs, maxBytes: MAX_BYTES, canShareConnection: true }, signal);
  const nowMs = clock();
  const { outcome, output, atMs } = await pollStatus(host, () => question.command, {
    intervalMs,
    timeoutMs,
    nowMs,
    signal,
    operands: NAMES,
  });
  const seen = { at: instant(intervalMs === undefined ? clock() : atMs), source: question.host };
  const failure = explainMissingExitCode(outcome);
  if (failure === null) failures.delete(host);
  else if (!outcome.canceled) failures.set(host, { why: failure, atMs: clock() });
  if (failure !== null) return () => gap(failure, seen);
  const statuses = extractStatuses(manager.parseOutput(question, output));
  const readDetails = async (node: Target) => {
    const query = manager.getDetailedQuery?.(node, output);
    if (!query) return;
    const answer = await run(query.command);
    const why = explainMissingExitCode(answer.outcome);
    const status = extractStatuses(manager.parseOutput(query, answer.output)).get(node);
    statuses.set(node, why === null && status ? status : { ok: false, why: why ?? UNPARSED });
  };
  await Promise.all([...statuses.keys()].map(readDetails));
  for (const [node, status] of statuses) {
    const listOtherStops = async () => {
      const query = manager.getStopsQuery?.(node);
      if (!query) return [];
      const answer = await run(query.command);
      return answer.outcome.exitCode === null ? null : query.parse(answer.output);
    };
    if (status.ok)
      statuses.set(
        node,
        success(await checkStoppedAlone(status.value, { host, node, nowMs: clock(), listOtherStops })),
      );
  }
  return (node) => {
    const status = statuses.get(node);
    if (status?.ok) return known(status.value, seen);
    const ended = `the status command exited with code ${outcome.exitCode}: ${output.trim().slice(0, 120)}`;
    return gap(outcome.exitCode === 0 ? (status?.why ?? UNPARSED) : ended, seen);
  };
}

/**
 * Extracts the statuses from the result of either a single-node query or an all-nodes query. On a host with only one
 * node, the two queries may be the same command, so its output may be parsed as either kind.
 */
function extractStatuses(answer: ProcessQueryResult | null): Map<Target, Result<ProcessStatus>> {
  if (answer?.kind === 'statuses') return new Map(answer.statuses);
  return new Map(answer?.kind === 'status' ? [[answer.node, answer.status]] : []);
}
