import type { PolicyDecision } from '../../../src/domain/approval/proposal.js';
import type { ReasonerResult } from '../../../src/domain/diagnosis/next-step.js';
import { fromStoredInput } from '../../../src/domain/stored-keys.js';
import type { Rating } from '../../../src/domain/ticket/rating.js';
import { formatStepKey } from '../../../src/domain/ticket/step-key.js';
import type { EvidenceStore } from '../../../src/evidence/store.js';
import type { RecordedReasonerResult } from '../../../src/reasoner/recorded.js';
import type {
  PolicyEvaluation,
  PolicyEvaluationInput,
  StateObservation,
} from '../../../workflows/activity-contract.js';
import { type RerunTurnsDeps, rerunTurns, type TurnComparison } from '../rerun-turns.js';
import { compareWithRating, type RatedComparison } from './rated-backtest.js';
import { getActivityResult, listCompleted, type RecordedActivity } from './recorded-activities.js';
import { getServiceType, listReasonerCalls, type Recording } from './recording.js';
import { type ReevaluateDeps, reevaluateProposal } from './reevaluate.js';

export interface BacktestRow {
  readonly ticket: string;
  readonly turn: number;
  /** The decision that is compared: a proposal number such as `#1`, or `next step`. */
  readonly what: string;
  readonly recorded: string;
  /** The decision now, or `null` if the archive lacks the data. `reason` then says what is missing. */
  readonly now: string | null;
  readonly differs: boolean;
  readonly reason: string;
  readonly usd: number;
  /** How a prompt or model does on the ticket's rated diagnosis. It is set on the ticket's last row. */
  readonly rated?: RatedComparison;
}

export interface PastTicket {
  readonly recording: Recording;
  readonly rating?: Rating | null;
  readonly evidence: Pick<EvidenceStore, 'get' | 'has'>;
}

/** Re-evaluates every policy decision in a ticket under another policy, using the facts from that time. */
export async function backtestPolicy(past: PastTicket, deps: ReevaluateDeps): Promise<BacktestRow[]> {
  const rows: BacktestRow[] = [];
  for (const judged of listCompleted(past.recording.facts, 'judge'))
    rows.push(await backtestDecision(judged, past, deps));
  return rows;
}

async function backtestDecision(
  judged: RecordedActivity,
  { recording, evidence }: PastTicket,
  deps: ReevaluateDeps,
): Promise<BacktestRow> {
  const input = judged.input as PolicyEvaluationInput;
  const recorded = getActivityResult<PolicyEvaluation>(judged) as PolicyEvaluation;
  const row = {
    ticket: recording.input.filing.id,
    turn: judged.turn,
    what: `#${input.proposal.number}`,
    recorded: recorded.ruling.kind,
    usd: 0,
  };
  const inconclusiveRow = (reason: string): BacktestRow => ({ ...row, now: null, differs: false, reason });
  const state = findPrecedingState(judged, recording);
  if (!state || !(await evidence.has(state.evidence.sha256)))
    return inconclusiveRow('the cluster state that this policy decision was based on is not in the archive');
  const at = Date.parse(state.evidence.at) + state.evidence.durationMs;
  const body = await evidence.get(state.evidence.sha256);
  const { times } = recording.input;
  const request = { input, recorded, stateJson: body, at, times, service: getServiceType(recording.input) };
  const again = await reevaluateProposal(request, deps);
  if (again.kind === 'cannot-tell') return inconclusiveRow(again.why);
  const { ruling } = again.judgement;
  // The result is inconclusive if the decision depends on a rate limit and the action's run history is incomplete.
  if (again.caveat) return inconclusiveRow(`${ruling.kind} ${again.caveat}`);
  return { ...row, now: ruling.kind, differs: ruling.kind !== recorded.ruling.kind, reason: formatReason(ruling) };
}

const formatReason = ({ code, reason }: PolicyDecision): string => (code ? `${code} ${reason}` : reason);

const findPrecedingState = (evaluation: RecordedActivity, { facts }: Recording): StateObservation | undefined => {
  const taken = listCompleted(facts.slice(0, facts.indexOf(evaluation)), 'lookAtPicture').at(-1);
  return taken && getActivityResult<StateObservation>(taken);
};

/** Skips turns that the rules decided or in which reasoning failed, since they have no model result. */
export async function backtestPrompt({ recording, rating }: PastTicket, deps: RerunTurnsDeps): Promise<BacktestRow[]> {
  const { id: ticket } = recording.input.filing;
  const turns = listReasonerCalls(recording).flatMap(({ input: { digest: reasonerInput }, thought }) =>
    thought ? [{ turn: reasonerInput.turn, digest: reasonerInput, thought }] : [],
  );
  const byModel = turns.filter(({ thought }) => thought.model !== null);
  const results = new Map<number, ReasonerResult>();
  const onResult = (turn: number, result: ReasonerResult) => results.set(turn, result);
  const rows = (await rerunTurns(byModel, { ...deps, onResult })).map((row) => ({ ticket, ...promptRow(row) }));
  const others = turns
    .filter(({ thought }) => thought.model === null)
    .map((turn) => ({ ticket, ...nonModelRow(turn) }));
  const all: BacktestRow[] = [...rows, ...others].sort((a, b) => a.turn - b.turn);
  if (!rating) return all;
  const reruns = turns.map(({ turn, digest, thought }) => ({
    input: fromStoredInput(digest),
    recorded: thought,
    now: results.get(turn),
    note: all.find((row) => row.turn === turn)?.reason ?? '',
  }));
  const rated = compareWithRating(rating, reruns, recording.input.admission.causes ?? []);
  return [...all.slice(0, -1), { ...(all.at(-1) ?? untestedRow(ticket, 'the ticket has no recorded turn')), rated }];
}

export const untestedRow = (ticket: string, reason: string): BacktestRow => ({
  ticket,
  turn: 0,
  what: '-',
  recorded: '-',
  now: null,
  differs: false,
  reason,
  usd: 0,
});

const promptRow = ({ turn, recorded, now, differs, note, usd }: TurnComparison): Omit<BacktestRow, 'ticket'> => ({
  turn,
  what: 'next step',
  recorded: formatStepKey(recorded),
  now: now && formatStepKey(now),
  differs: now !== null && differs,
  reason: note,
  usd,
});

const nonModelRow = ({ turn, thought }: RecordedReasonerResult): Omit<BacktestRow, 'ticket'> => ({
  turn,
  what: 'next step',
  recorded: thought.nextStep.kind,
  now: null,
  differs: false,
  reason: `decided by ${thought.reasoner}, which uses no prompt`,
  usd: 0,
});
