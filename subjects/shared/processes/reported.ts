import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { EvidenceId, Target } from '../../../src/domain/ids.js';
import type { Assessment, Facts } from '../../../src/subject/candidate.js';
import { open } from '../verdicts/assessment.js';
import type { LogTail, ProcessManager, ProcessQueryResult } from './manager.js';
import type { ProcessStatus } from './status.js';

/** `value` is `null` if the query was not run or its response lacked the fact. */
export interface ReportedFact<T> {
  readonly value: T | null;
  readonly id: EvidenceId | null;
  readonly why: string;
  readonly isUnavailable?: boolean;
}

/** Leaves a cause open because the host has not reported a fact. */
export const unanswered = (confidence: number, { why, isUnavailable }: ReportedFact<unknown>): Assessment => ({
  ...open(confidence, why),
  ...(isUnavailable && { lacksHostAccess: true }),
});

export function getReportedStatus<P>(
  facts: Facts<P>,
  manager: ProcessManager,
  question: ShellCall,
): ReportedFact<ProcessStatus> {
  const { value, ...asked } = parseHostResponse(facts, manager, question);
  if (value?.kind !== 'status') return { ...asked, value: null };
  const { status } = value;
  if (!status.ok) return { ...asked, value: null, why: `the host returned no status (${status.why})` };
  return { ...asked, value: status.value };
}

/** Returns the process statuses of all nodes, as reported by the single host that runs them. */
export function getReportedStatuses<P>(
  facts: Facts<P>,
  manager: ProcessManager,
  question: ShellCall,
): ReportedFact<ReadonlyMap<Target, ProcessStatus>> {
  const { value, ...asked } = parseHostResponse(facts, manager, question);
  if (value?.kind !== 'statuses') return { ...asked, value: null };
  const known = [...value.statuses].flatMap(([node, status]) => (status.ok ? [[node, status.value] as const] : []));
  return { ...asked, value: new Map(known) };
}

export function getReportedLog<P>(
  facts: Facts<P>,
  manager: ProcessManager,
  question: ShellCall,
): ReportedFact<LogTail> {
  const { value, id } = parseHostResponse(facts, manager, question);
  return value?.kind === 'log'
    ? { value: value.end, id, why: '' }
    : { value: null, id: null, why: 'no log is available' };
}

/**
 * Parses a host's response. A status is accepted even after a non-zero exit, because some systemd versions exit with
 * code 1 if they do not know a requested property, but still print the other properties.
 */
function parseHostResponse<P>(
  facts: Facts<P>,
  manager: ProcessManager,
  question: ShellCall,
): ReportedFact<ProcessQueryResult> {
  const answer = facts.getResponse(question);
  if (!answer) return { value: null, id: null, why: 'the host has not been queried yet' };
  const { id, exit, failure } = answer.evidence;
  const value = exit === null ? null : manager.parseOutput(question, answer.body);
  const isUsable = value !== null && (exit === 0 || value.kind !== 'log');
  if (isUsable) return { value, id, why: '' };
  const why =
    exit === 0 ? "the host's response could not be parsed" : `the host query failed (${failure ?? `exit ${exit}`})`;
  return { value: null, id, why, isUnavailable: answer.evidence.unavailable === true };
}
