import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import { instant, type Target } from '../../../src/domain/ids.js';
import { gap, known, type Reading, unavailableGap } from '../../../src/domain/monitor/reading.js';
import { type Result, success } from '../../../src/domain/result.js';
import { explainMissingExitCode, runAndCollect } from '../../../src/host/collect.js';
import type { Host } from '../../../src/host/host.js';
import { pollStatus } from '../../../src/host/polls.js';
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

const MAX_BYTES = 512 * 1024;
/** The units or containers in a status query. */
const NAMES = /(?<= show ).+(?= -p )|(?<=}' ).+$/;

export async function observeProcesses(processQuery: ProcessQuery): Promise<ProcessStatusLookup> {
  const { manager, otherwise, clock } = processQuery;
  const resultsByHost = new Map(
    await Promise.all(
      manager
        .listStatusQueries()
        .map(async (question) => [question.host, await queryHost(processQuery, question)] as const),
    ),
  );
  const seen = { at: instant(clock()), source: 'hosts' };
  return (node) =>
    resultsByHost.get(manager.commands(node)?.status.host ?? '')?.(node) ?? unavailableGap(otherwise, seen);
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
  if (failure !== null) return () => gap(failure, seen);
  const statuses = extractStatuses(manager.parseOutput(question, output));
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
    return gap(outcome.exitCode === 0 ? (status?.why ?? "the host's response could not be parsed") : ended, seen);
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
