import { citeFatalError } from '../../../src/domain/drift/recorded.js';
import { type EvidenceId, msBetween } from '../../../src/domain/ids.js';
import type { Assessment, Facts } from '../../../src/subject/diagnosis-rule.js';
import { parseVolumes } from '../../shared/host-diagnostics/volume.js';
import type { NodeFacts } from '../../shared/processes/assess.js';
import { describeCrashLoop, withDownSince } from '../../shared/processes/crash-loop.js';
import { findErrorLine, findLastLine } from '../../shared/processes/log-errors.js';
import { splitNonEmptyLines } from '../../shared/processes/manager.js';
import { describeProcessStatus, type ProcessStatus } from '../../shared/processes/status.js';
import { open, refuted, supported } from '../../shared/verdicts/assessment.js';
import { listDiskQueries, listLogQueries } from '../commands.js';
import { getProcessCommands } from '../processes.js';
import { describeRestarts, isRestarting } from '../state/nodes.js';
import type { ServiceNode, ServiceState } from '../state.js';

/**
 * Describes why starting a node again would not help, or returns `null` if there is no sign that its starts are
 * failing.
 */
export function describeFailingStarts(node: ServiceNode, { host }: NodeFacts): string | null {
  if (!host.value || host.value.stoppedByRequest || host.value.state === 'paused') return null;
  if (host.value.failedToStart) return `${node.name} failed to start`;
  const crash = describeCrashLoop(host.value);
  if (crash !== null) return `${node.name} was ${crash}`;
  return isRestarting(node) ? describeRestarts(node) : describeImmediateExit(node, host.value);
}

const IMMEDIATE_EXIT_MS = 10_000;

/**
 * Describes an error exit right after a start, or returns `null` if there was none. Service managers do not count
 * manual starts, so this is the only sign of a crash loop in a node that is started by hand.
 */
function describeImmediateExit({ name }: ServiceNode, status: ProcessStatus): string | null {
  const { state, signal, exitCode, startedAt, finishedAt, startsAgain } = status;
  if (state !== 'exited' || signal !== null || finishedAt === null || startsAgain) return null;
  return msBetween(startedAt, finishedAt) <= IMMEDIATE_EXIT_MS
    ? `${name} exited with code ${exitCode} right after it started`
    : null;
}

export function assessCrashLoop(facts: Facts<ServiceState>, node: ServiceNode, nodeFacts: NodeFacts): Assessment {
  const { host } = nodeFacts;
  if (!host.value) return open(0.2, host.why);
  const failing = describeFailingStarts(node, nodeFacts);
  if (failing === null)
    return refuted(`the host shows ${node.name} ${describeProcessStatus(host.value)}`, { against: [host.id] });
  return withDownSince(addClues(supported(0.95, failing, { for: [host.id] }), facts, node), host.value);
}

/**
 * Adds clues from the node's logs and disks about why the node exited. Call this only for a cause that the evidence
 * already supports, because the result always has the status `supported`.
 */
export function addClues(assessment: Assessment, facts: Facts<ServiceState>, node: ServiceNode): Assessment {
  const clues = [describeLog(facts, node), ...describeFullDisks(facts, node)];
  return supported(assessment.confidence, [assessment.because, ...clues.map(({ text }) => text)].join('; '), {
    for: [...assessment.for, ...clues.map(({ id }) => id)],
  });
}

interface Clue {
  readonly text: string;
  readonly id: EvidenceId | null;
}

/**
 * Quotes the log line that best explains a node's exit. The journal or container log is searched first, because a log
 * file may end with errors from an earlier run.
 */
function describeLog(facts: Facts<ServiceState>, node: ServiceNode): Clue {
  const logs = [getProcessCommands(facts.state, node.name).log, ...listLogQueries(node)]
    .flatMap((query) => facts.getResponse(query) ?? [])
    .filter(({ evidence }) => evidence.exit === 0);
  for (const [label, find] of [
    ['its log', findErrorLine],
    ['its last log line', findLastLine],
  ] as const)
    for (const { body, evidence } of logs) {
      const line = find(splitNonEmptyLines(body));
      if (line !== null) return { text: `${label}: ${line}`, id: evidence.id };
    }
  return (
    citeFatalError(facts, node.name) ?? {
      text: logs.length > 0 ? 'the node logged nothing' : "the node's log could not be read",
      id: null,
    }
  );
}

const FULL_DISK_FREE_RATIO = 0.01;

const describeFullDisks = (facts: Facts<ServiceState>, node: ServiceNode): readonly Clue[] =>
  listDiskQueries(node)
    .flatMap((query) => facts.getResponse(query) ?? [])
    .flatMap(({ body, evidence }) =>
      parseVolumes(body, node.dataDirs)
        .filter(({ data, free, size }) => data.length > 0 && free < FULL_DISK_FREE_RATIO * size)
        .slice(0, 1)
        .map(({ mount }) => ({ text: `the data disk ${mount} has less than 1% free`, id: evidence.id })),
    );
