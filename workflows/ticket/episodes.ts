import { CancellationScope, condition, isCancellation, workflowInfo } from '@temporalio/workflow';
import { foldRepeats, getEpisodes, hasInvestigated } from '../../src/domain/episodes/episodes.js';
import { getGapEnd, isBetweenEpisodes } from '../../src/domain/episodes/gaps.js';
import { describeKnownFault, getCauseTestKey, isCauseShown } from '../../src/domain/episodes/known-fault.js';
import { listUndoneSteps } from '../../src/domain/episodes/reopen.js';
import {
  chooseResponse,
  getLookStart,
  getNextCauseTest,
  getNextLook,
  getOutlastTime,
  isWaitingForPerson,
  recordComparison,
} from '../../src/domain/episodes/response.js';
import type { Episodes } from '../../src/domain/episodes/state.js';
import { type Instant, msBetween } from '../../src/domain/ids.js';
import { withoutDetails } from '../../src/domain/monitor/violation.js';
import { listOutlasting, queueSymptoms } from '../../src/domain/ticket/reopening.js';
import { listAllViolations, type Ticket } from '../../src/domain/ticket/ticket.js';
import type { FaultAnswer } from '../activity-contract.js';
import { catchActivityFailure, queryActivities } from '../activity-options.js';
import { getNextChangesRead, readChanges } from './changes.js';
import { measureHistory } from './next-run.js';
import { askAboutRestart, recordRestart } from './restart.js';
import type { TicketRun } from './run.js';

const updateEpisodes = (run: TicketRun, part: Partial<Episodes>): void =>
  run.updateState({ episodes: { ...getEpisodes(run.ticket), ...part } });

interface Duty {
  readonly summary: string;
  readonly getTime: (ticket: Ticket, stabilityMs: number) => Instant | null;
  readonly perform: (run: TicketRun) => unknown;
}

/** A comparison can take minutes, and must not hold up the investigation of a symptom that has lost its explanation. */
const mustGiveWay = (ticket: Ticket, stabilityMs: number): boolean =>
  getOutlastTime(ticket, stabilityMs) !== null && !ticket.episodes?.isUnchecked;

const DUTIES: readonly Duty[] = [
  {
    summary: 'waiting to check that the fault is still the same',
    getTime: (ticket, stabilityMs) => (mustGiveWay(ticket, stabilityMs) ? null : getNextLook(ticket)),
    perform: lookAgain,
  },
  {
    summary: 'waiting to check whether the cause still shows',
    getTime: getNextCauseTest,
    perform: testCause,
  },
  {
    summary: 'waiting to see whether the other symptoms clear too',
    getTime: getOutlastTime,
    perform: (run) => run.updateState(queueSymptoms(run.ticket, listOutlasting(run.ticket))),
  },
  { summary: 'waiting for late reports of changes', getTime: getNextChangesRead, perform: readChanges },
  {
    summary: 'waiting to see whether the symptom comes back',
    getTime: (ticket) => (isBetweenEpisodes(ticket) ? getGapEnd(ticket) : null),
    perform: (run) => updateEpisodes(run, { hasEnded: true }),
  },
];

const findNextDuty = ({ ticket, times }: TicketRun) =>
  DUTIES.flatMap((duty) => {
    const at = duty.getTime(ticket, times.stabilityMs);
    return at ? { ...duty, at } : [];
  }).sort((a, b) => msBetween(b.at, a.at))[0];

/**
 * Follows a ticket's episodes beside its main loop, so that a repeat disturbs neither a pending approval nor the
 * escalation chain. Anything that changes the phase is left to the main loop, in `episodes.due`.
 *
 * @returns A function that stops it.
 */
export function followEpisodes(run: TicketRun): () => void {
  const scope = new CancellationScope();
  const follow = async () => {
    for (;;) {
      run.isOnDuty = false;
      measureHistory(run);
      const next = findNextDuty(run);
      const hasChanged = () => findNextDuty(run)?.at !== next?.at;
      if (!next) await condition(hasChanged);
      else if (next.at > run.now())
        await condition(hasChanged, msBetween(run.now(), next.at), { summary: next.summary });
      else if (run.history.isEnding) await condition(() => !run.history.isEnding);
      else {
        // A look can take minutes, and the next workflow run would simply begin it again.
        run.isOnDuty = next.perform !== lookAgain && next.perform !== testCause;
        await next.perform(run);
      }
    }
  };
  scope.run(follow).catch((error: unknown) => {
    if (!isCancellation(error)) throw error;
  });
  return () => scope.cancel();
}

/** Reads fresh evidence, and compares it with what the ticket's diagnosis rests on. */
export async function compareFault(run: TicketRun, symptoms = run.ticket.violations): Promise<FaultAnswer> {
  const { ticket } = run;
  const episodes = getEpisodes(ticket);
  const answer = await catchActivityFailure(
    queryActivities.compareFault.executeWithOptions({ summary: 'check whether this is the same fault as before' }, [
      {
        ticket: ticket.id,
        known: describeKnownFault(ticket),
        symptoms: symptoms.map(withoutDetails),
        errorsFrom: getLookStart(episodes, run.now()),
        hasReturned: episodes.isUnchecked === true,
        applied: [...listUndoneSteps(ticket), ...ticket.applied],
        // This spares a run that was never reset a read of its history with each look.
        knownRestart: askAboutRestart(run).knownRestart ?? workflowInfo().originalExecutionRunId,
      },
    ]),
  );
  if (answer.ok) recordRestart(run, answer.value.restart);
  return answer.ok ? answer.value : { likeness: 'unknown', why: `the service could not be read: ${answer.why}` };
}

/** Asks the plan's probe, or the cause's failure mode, whether the cause is still there although its symptoms are gone. */
export async function testCause(run: TicketRun): Promise<void> {
  const [key, wasShown] = [getCauseTestKey(run.ticket) ?? '', isCauseShown(run.ticket)];
  const symptoms = new Map(listAllViolations(run.ticket).map((one) => [one.fingerprint, one]));
  const { isCauseShown: isShown = false } = await compareFault(run, [...symptoms.values()]);
  updateEpisodes(run, { causeTest: { key, isShown, at: run.now() } });
  if (run.openPhase && isCauseShown(run.ticket) !== wasShown) run.publishSymptoms();
}

/** In stability windows. A symptom clears some time after its cause is gone, which must not be taken for a second fault. */
const CLEARING_WINDOWS = 2;

export async function lookAgain(run: TicketRun): Promise<void> {
  const { phase, turn } = run.ticket;
  const before = getEpisodes(run.ticket);
  if (phase === 'investigating' && !hasInvestigated(run.ticket)) return updateEpisodes(run, { isUnchecked: undefined });
  const isOvertaken = () =>
    run.ticket.phase !== phase ||
    run.ticket.turn !== turn ||
    getEpisodes(run.ticket).count !== before.count ||
    (phase === 'remediating' && !isWaitingForPerson(run.ticket));
  let answer = await compareFault(run);
  if (!before.isUnchecked && chooseResponse(run.ticket, answer, run.now()).kind !== 'keep') {
    const isOver = () =>
      isOvertaken() || run.ticket.violations.length === 0 || mustGiveWay(run.ticket, run.times.stabilityMs);
    const summary = 'the evidence has changed: waiting to see whether the symptoms clear';
    if (await condition(isOver, CLEARING_WINDOWS * run.times.stabilityMs, { summary })) return;
    // The first read may have fallen into a gap that was too short for the symptom to clear.
    answer = await compareFault(run);
  }
  if (isOvertaken()) return;
  const comparison = { likeness: answer.likeness, why: answer.why };
  const response = chooseResponse(run.ticket, answer, run.now());
  const limit = 'limit' in response ? response.limit : undefined;
  if (before.isUnchecked || response.kind !== 'keep' || limit !== before.comparison?.limit) {
    run.trimTimeline(foldRepeats);
    run.recordEvent({ type: 'episode', number: before.count, ...comparison, limit });
  }
  run.updateState({ episodes: recordComparison(getEpisodes(run.ticket), { ...comparison, limit, at: run.now() }) });
  if (response.kind !== 'keep')
    updateEpisodes(run, { due: { ...response, errorsFrom: getLookStart(before, run.now()) } });
  else if (before.isUnchecked) run.publishSymptoms();
}
