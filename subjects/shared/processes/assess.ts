import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { EvidenceId, Instant, Target } from '../../../src/domain/ids.js';
import { getValueOrNull, type Reading } from '../../../src/domain/monitor/reading.js';
import type { Assessment, CandidateOutcome, Facts } from '../../../src/subject/candidate.js';
import { open, refuted, supported, tooEarly } from '../verdicts/assessment.js';
import { getProcessCondition, isFailingToStart, type ProcessCondition } from './condition.js';
import { type Clue, quoteExitReason } from './exit-reason.js';
import type { ProcessCommands, ProcessManager } from './manager.js';
import { getReportedLog, getReportedStatus, type ReportedFact, unanswered } from './reported.js';
import type { ProcessStatus } from './status.js';

/** What a ticket knows about a node that is not serving. */
export interface NodeFacts {
  readonly node: Target;
  readonly host: ReportedFact<ProcessStatus>;
  /** `null` if the host gave no status. */
  readonly condition: ProcessCondition | null;
  readonly doesAnswer: boolean;
  /** ID of the evidence that shows whether the node responds. */
  readonly answerId: EvidenceId;
  /** Quotes the log line that best explains why the process exited. */
  quoteExit(): Clue;
}

/** What a service knows about one of its nodes, from the cluster state. */
export interface NodeObservation {
  readonly node: Target;
  readonly manager: ProcessManager;
  readonly commands: ProcessCommands;
  /** The process status in the cluster state. */
  readonly sampled: Reading<ProcessStatus> | undefined;
  readonly doesAnswer: boolean;
  /** ID of the evidence for `doesAnswer`, if that is not the cluster state. */
  readonly answerId?: EvidenceId | null;
  readonly recentRestarts?: number;
  /** Queries for log files, in addition to the manager's own log. */
  readonly logQueries?: readonly ShellCall[];
}

/** Combines the host's answers to a ticket's queries with the cluster state. */
export function gatherNodeFacts<P extends { readonly at: Instant }>(
  facts: Facts<P>,
  { node, manager, commands, sampled, doesAnswer, answerId, recentRestarts, logQueries = [] }: NodeObservation,
): NodeFacts {
  const reported = getReportedStatus(facts, manager, commands.status);
  const inState = sampled ? getValueOrNull(sampled) : null;
  // The monitor asks systemd for more properties than a ticket's query may, and so sees more kinds of failed start.
  const isSeenOnlyInState =
    inState?.failedToStart &&
    reported.id !== null &&
    (reported.value?.startedAt ?? inState.startedAt) === inState.startedAt;
  const host = isSeenOnlyInState && reported.value?.state !== 'running' ? { ...reported, value: inState } : reported;
  const condition =
    host.value &&
    getProcessCondition(host.value, {
      sampled: { status: inState, at: facts.state.at },
      recentRestarts,
      loggedRestarts: getReportedLog(facts, manager, commands.log).value?.restarts,
      doesAnswer,
    });
  const quoteExit = () => quoteExitReason(facts, node, [commands.log, ...logQueries]);
  return { node, host, condition, doesAnswer, answerId: answerId ?? facts.stateId, quoteExit };
}

const describe = (node: Target, { description }: ProcessCondition): string => `the host shows ${node} ${description}`;

/** Assesses the hypothesis that the process exited unexpectedly and that starting it may help. */
export function assessDead({ node, host, condition, doesAnswer, answerId }: NodeFacts): Assessment {
  if (!condition) return unanswered(0.4, host);
  const message = describe(node, condition);
  if (isFailingToStart(condition)) return refuted(`restarting will not help: ${message}`, { against: [host.id] });
  if (condition.kind === 'restarting') return tooEarly(0.6, message, { for: [host.id] });
  if (condition.kind !== 'dead') return refuted(message, { against: [host.id] });
  if (doesAnswer)
    return open(0.4, `${message}, but the node is responding to Medic`, { for: [host.id], against: [answerId] });
  return supported(0.95, message, { for: [host.id, answerId] });
}

/** Assesses the hypothesis that the process fails to start, or crashes soon after every start. */
export function assessCrashLoop({ node, host, condition, quoteExit }: NodeFacts): Assessment {
  if (!condition || !host.value) return unanswered(0.2, host);
  const message = describe(node, condition);
  const { state, starts, finishedAt, startsAgain } = host.value;
  if (isFailingToStart(condition)) {
    const exitReason = quoteExit();
    return {
      ...supported(0.95, `${message}; ${exitReason.text}`, { for: [host.id, exitReason.id] }),
      ...(state === 'exited' && finishedAt !== null && !startsAgain && { downSince: finishedAt }),
    };
  }
  if (condition.kind === 'starting' && starts !== 1)
    return {
      ...tooEarly(0.3, `${message}, so it may crash again`, { for: [host.id] }),
      decidedBy: `whether ${node} stays up (${quoteExit().text})`,
    };
  return refuted(message, { against: [host.id] });
}

/** Assesses the hypothesis that the process exists but is frozen. */
export function assessFrozen({ node, host, condition, doesAnswer, answerId }: NodeFacts): Assessment {
  if (!condition) return unanswered(0.3, host);
  const message = describe(node, condition);
  if (condition.kind === 'frozen') return supported(0.95, message, { for: [host.id, answerId] });
  if (condition.kind === 'starting') return tooEarly(0.4, message, { for: [host.id] });
  if (condition.kind !== 'running') return refuted(message, { against: [host.id] });
  if (doesAnswer) return refuted(`${message}, and the node is responding to Medic`, { against: [host.id, answerId] });
  return open(0.4, `${message}, but the node is not responding to Medic`, { for: [answerId] });
}

/** Assesses the hypothesis that the process is running but unreachable. */
export function assessUnreachable({ node, host, condition, doesAnswer, answerId }: NodeFacts): Assessment {
  if (doesAnswer) return refuted(`${node} responds to Medic`, { against: [answerId] });
  if (!condition) return unanswered(0.3, host);
  const message = describe(node, condition);
  if (condition.kind === 'starting') return tooEarly(0.4, message, { for: [host.id] });
  if (condition.kind !== 'running') return refuted(message, { against: [host.id] });
  return supported(0.8, `${message}, but the node is not responding to Medic`, { for: [host.id, answerId] });
}

/** Assesses the hypothesis that the process was stopped deliberately. */
export function assessStopped({ node, host, condition }: NodeFacts): Assessment {
  if (!condition) return unanswered(0.2, host);
  const message = describe(node, condition);
  return condition.kind === 'stopped'
    ? supported(0.97, message, { for: [host.id] })
    : refuted(message, { against: [host.id] });
}

/** Builds the outcome of a ticket whose node was stopped deliberately. */
export const buildPlannedStopOutcome = (node: Target): CandidateOutcome => ({
  conclusion: 'expected',
  expectation: 'planned-stop',
  why: `${node} was stopped by request; the operator who stopped it should restart it`,
});
