import { pickQuote, quoteLines } from '../../domain/diagnosis/quote.js';
import type { Comparison, ReportedError, SpaceUser } from '../../domain/drift/comparison.js';
import { type Holding, type HostProcess, listProcessFindings, nameProcess } from '../../domain/drift/processes.js';
import { findFatalError, listNewErrors } from '../../domain/drift/recorded.js';
import { sortBySeverity, type Violation } from '../../domain/monitor/violation.js';
import { describeSpaceUser } from '../../drift/rules/describe.js';
import { PROCESS_EXITS } from './differences.js';
import type { Hypotheses } from './hypotheses.js';

export interface AdviceInput<P> {
  readonly comparison: Comparison;
  readonly hypotheses: Hypotheses<P>;
  readonly violations: readonly Violation[];
  /** Describes the changes on the node that are neither blamed nor ruled out. */
  readonly changes: string | null;
}

const MAX_PROCESSES = 2;
const DISK = /disk|space|inode|volume|storage/;

/** Healthy hosts have busy processes too, so these count only if the ID of a failing check or cause is about them. */
const TOPICS: Readonly<Partial<Record<Holding['kind'], RegExp>>> = {
  cpu: /cpu|slow|latency/,
  memory: /memory|\boom|swap/,
  connections: /connection|client|descriptor/,
};

/** Puts what was observed on a node before the general advice. Returns `undefined` if the built-in advice says it all. */
export function writeAdvice<P>({ comparison, hypotheses, violations, changes }: AdviceInput<P>): string | undefined {
  const supported = hypotheses
    .filter(({ assessment }) => assessment.status === 'supported')
    .toSorted((a, b) => b.assessment.confidence - a.assessment.confidence)
    .map(({ candidate }) => candidate);
  const cause = supported.find(
    (one) => (!one.isSymptom || one.isFailureMode) && !PROCESS_EXITS.includes(one.cause.class),
  );
  if (cause?.isNeeded) return cause.advice;
  const topic = [...violations.map(({ invariant }) => invariant), ...supported.map((one) => one.cause.class)].join(' ');
  const isUnexplained = !cause && violations.some(({ risk }) => !risk);
  const disk = describeDisk(comparison, DISK.test(topic));
  const ending = cause?.explainsOthers ? undefined : findLastWords(comparison);
  const exit = ending ? [describeExit(comparison, ending)] : [];
  const hasLeads = exit.length > 0 || (isUnexplained && disk.length === 0);
  const further = disk.length > 0 ? [] : supported.filter((one) => one !== cause && one.explainsOthers);
  const observed = [
    ...disk,
    ...exit,
    ...describeProcesses(comparison, topic, isUnexplained),
    ...(hasLeads && exit.length === 0 ? describeNewestError(comparison) : []),
    ...(hasLeads && changes ? [`Changed since ${comparison.node} was healthy: ${changes}.`] : []),
  ];
  const also = further.slice(0, 1).map(({ claim }) => `Medic also found: ${claim}.`);
  if (observed.length + also.length === 0) return cause?.explainsOthers ? cause.advice : undefined;
  // The ticket lists the team's own advice by itself.
  const general =
    ending?.isFatal && !cause?.advice
      ? 'It will not stay up until that error is fixed.'
      : [cause, ...supported, ...sortBySeverity(violations)].find((one) => one?.advice && !one.isOwnAdvice)?.advice;
  if (observed.length === 0 && general) return [general.replace(/\.?$/, '.'), ...also].join(' ');
  return [...observed, ...also, general ?? 'Start there.'].join(' ');
}

/** @param isAboutDisk - Unless the failure is, only a file system that is full matters. */
function describeDisk({ differences, processes, notices = [] }: Comparison, isAboutDisk: boolean): readonly string[] {
  const filled = differences.flatMap(({ name, filledBy }) => (filledBy ? { name, filledBy } : []));
  const [held] = [...(processes?.own ?? []), ...(processes?.others ?? [])]
    .flatMap((process) =>
      (process.holds ?? []).flatMap((one) => (one.kind === 'deleted-file' ? { ...one, process } : [])),
    )
    .filter(({ name }) => (filled.length > 0 ? filled.some(({ filledBy }) => filledBy.path === name) : isAboutDisk))
    .toSorted((a, b) => b.sizeMib - a.sizeMib);
  const isDeleted = held !== undefined || filled.some(({ filledBy }) => filledBy.isDeleted);
  const error = isAboutDisk && notices.find(({ kind }) => kind === 'disk-error');
  return [
    ...filled.map(({ name, filledBy }) => {
      const user: SpaceUser =
        held?.name === filledBy.path ? { ...filledBy, heldBy: nameProcess(held.process) } : filledBy;
      return `The file system ${name} is ${describeSpaceUser(user)}.`;
    }),
    ...(held && filled.length === 0
      ? [`The deleted file ${held.name} takes ${held.sizeMib} MiB, and is held open by ${nameProcess(held.process)}.`]
      : []),
    ...(isDeleted
      ? ['Its space is freed only when the file is closed, so have the program reopen its files first.']
      : []),
    ...(error ? [`The host reports a disk error: "${pickQuote(error.text)}".`] : []),
  ];
}

/** Finds the message with which a process exited. An exit status alone gives a person nothing to fix. */
function findLastWords(comparison: Comparison): ReportedError | undefined {
  if (comparison.process !== 'failing') return undefined;
  const errors = comparison.errors.filter(
    ({ source, text }) => source !== 'exit status' && !text.includes('process exited'),
  );
  return findFatalError({ ...comparison, errors }) ?? errors.findLast(({ kind }) => kind === 'last-output');
}

const describeExit = ({ node }: Comparison, { text, isFatal, context }: ReportedError): string =>
  isFatal
    ? `${node} fails with "${pickQuote(text)}"${context ? `, after "${quoteLines(context)}"` : ''}.`
    : `The last output of ${node} before it exited was "${pickQuote(text)}".`;

function describeNewestError(comparison: Comparison): readonly string[] {
  const [error] = comparison.process === 'running' ? listNewErrors(comparison) : [];
  return error ? [`${comparison.node} logs "${pickQuote(error.text)}".`] : [];
}

function describeProcesses({ node, processes }: Comparison, topic: string, isUnexplained: boolean): readonly string[] {
  if (!processes) return [];
  const isRelevant = ({ kind }: Holding) =>
    TOPICS[kind]?.test(topic) ?? (isUnexplained && kind !== 'deleted-file' && kind !== 'space');
  const select = (all: readonly HostProcess[]) =>
    all
      .map((one) => ({ ...one, holds: (one.holds ?? []).filter(isRelevant) }))
      .filter(({ holds, state }) => holds.length > 0 || (isUnexplained && state !== 'running'));
  const findings = listProcessFindings({
    ...processes,
    own: select(processes.own),
    others: select(processes.others),
    gone: [],
  });
  return findings.length > 0 ? [`On the host of ${node}, ${findings.slice(0, MAX_PROCESSES).join('; ')}.`] : [];
}
