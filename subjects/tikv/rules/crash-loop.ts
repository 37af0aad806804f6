import { citeFatalError } from '../../../src/domain/drift/recorded.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause } from '../../../src/subject/diagnosis-rule.js';
import { describeCrashLoop, withDownSince } from '../../shared/processes/crash-loop.js';
import type { ReportedFact } from '../../shared/processes/reported.js';
import { describeProcessStatus } from '../../shared/processes/status.js';
import { open, refuted, supported } from '../../shared/verdicts/assessment.js';
import { getProcessCommands } from '../processes.js';
import type { TikvState } from '../state.js';
import type { TikvFacts } from './responses.js';
import { getHostReport, getNodeLog } from './responses.js';

/** Returns the message of the last error line in a node's log. */
export function findLastLogError(facts: TikvFacts, node: Target): ReportedFact<string> {
  const log = getNodeLog(facts, node);
  if (!log.value) return { ...log, value: null };
  const line = log.value.lines.findLast((text) => /\[(FATAL|ERROR)\]/.test(text));
  const errorText = line === undefined ? undefined : (ERROR_LOG_LINE.exec(line)?.[1] ?? line);
  return errorText === undefined
    ? { value: null, id: log.id, why: "the node's log shows no error" }
    : { value: errorText.slice(0, MAX_MESSAGE_CHARS), id: log.id, why: '' };
}

/**
 * Matches the message in `[time] [LEVEL] [source] ["message"] ...`. PD and TiKV omit the quotes around a single word.
 */
const ERROR_LOG_LINE = /\[(?:FATAL|ERROR)\] \[[^\]]*\] \[("(?:[^"\\]|\\.)*"|[^\]]*)\]/;

const MAX_MESSAGE_CHARS = 200;

/**
 * Candidate cause for a process that crashes after every start. Another start would not help, so an operator has to
 * change whatever makes it crash.
 */
export function buildCrashLoopCandidate(node: Target, state: TikvState): CandidateCause<TikvState> {
  const { status, log } = getProcessCommands(state, node);
  return {
    cause: { class: 'crash-loop', target: node },
    claim: `the ${node} process crashes soon after every start`,
    queries: [status, log],
    assess: (facts) => assessCrashLoop(facts, node),
  };
}

function assessCrashLoop(facts: TikvFacts, node: Target): Assessment {
  const host = getHostReport(facts, node);
  if (!host.value) return open(0.2, host.why);
  const message = `the host shows ${node} ${describeProcessStatus(host.value)}`;
  const starts = host.value.starts ?? 1 + (getNodeLog(facts, node).value?.restarts ?? 0);
  const crash = describeCrashLoop(host.value, starts);
  if (crash === null) return refuted(`${message}, started ${formatOccurrences(starts)}`, { against: [host.id] });
  const fatal = citeFatalError(facts, node);
  if (fatal)
    return withDownSince(
      supported(0.95, `${message}, ${crash}; ${fatal.text}`, { for: [host.id, fatal.id] }),
      host.value,
    );
  const log = findLastLogError(facts, node);
  const logText = log.value === null ? log.why : `last error in the log: ${log.value}`;
  return withDownSince(supported(0.95, `${message}, ${crash}; ${logText}`, { for: [host.id, log.id] }), host.value);
}

const formatOccurrences = (times: number): string => (times === 1 ? 'once' : `${times} times`);
